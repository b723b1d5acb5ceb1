"""Plans whose names are resolved and whose expressions have Spark's types, and their translation for Sail."""
