"""There is no JVM to talk to. This is here for programs that catch the exception of a failed job."""
