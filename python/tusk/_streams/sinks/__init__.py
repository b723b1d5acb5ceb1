"""The sinks that store nothing themselves. A repeated batch reaches them again, with the same number."""
