"""Many notebooks begin with findspark.init(), which would put a stock PySpark in front of this folder."""

from typing import Any


def init(*args: Any, **kwargs: Any) -> None:
    """Has nothing to find: whoever can import this module can import pyspark."""
