"""DataFrames and SQL: the layer between PySpark's Connect client and Sail. docs/design/tables.md is its map."""
