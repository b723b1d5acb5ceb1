"""Databases, tables and views: how they are stored, and the statements and calls that change them."""
