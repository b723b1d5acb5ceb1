"""SQL databases by their JDBC URLs, without a JVM. The manual is docs/databases.md."""
