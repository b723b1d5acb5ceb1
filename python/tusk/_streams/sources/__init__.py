"""The sources for lessons and tests. Files and Kafka have packages of their own."""
