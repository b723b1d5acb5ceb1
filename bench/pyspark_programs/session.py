"""Starts a session, prints its first answer, and then stays idle until its input ends."""

import sys

from pyspark import SparkContext

with SparkContext("local[2]") as sc:
    print(sc.parallelize(range(101)).sum(), flush=True)
    sys.stdin.read()
