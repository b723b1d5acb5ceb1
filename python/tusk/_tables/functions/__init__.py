"""Spark's functions, made of Sail's. A function that is not defined here is passed on after Spark's implicit casts."""

from tusk._tables.functions import aggregates, collections, numbers, operators, strings, times  # noqa: F401
