"""Tusk under the name `pyspark`. It is found only where `tusk submit` or the kernel has put it on the path."""

from __future__ import annotations

import sys
from typing import Any

import tusk
from tusk import *  # noqa: F403
from tusk._aliases import Aliases, stand_in
from tusk.errors import SparkException
from tusk.sql import SQLContext  # noqa: F401

__all__ = tusk.__all__
__version__ = tusk.SparkContext.version

sys.meta_path.insert(0, Aliases())

# type(rdd) then prints what a course's notes show, and a traceback the name by which programs catch it.
tusk.RDD.__module__ = tusk.RDDBarrier.__module__ = "pyspark.core.rdd"
tusk.SparkContext.__module__ = "pyspark.core.context"
tusk.SparkConf.__module__ = "pyspark.conf"
SparkException.__module__, SparkException.__qualname__ = "py4j.protocol", "Py4JJavaError"


def __getattr__(name: str) -> Any:
    return stand_in("pyspark", name)
