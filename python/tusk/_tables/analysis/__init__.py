"""Resolves names and types by Spark's rules, and so turns DataFrame calls and SQL into plans."""
