"""S3 for RDDs, sc._jvm, the file shell and distcp. The client is that of tables, in _tables/files."""
