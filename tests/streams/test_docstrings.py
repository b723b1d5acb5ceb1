"""Runs the examples in the docstrings of the client's pyspark.sql.streaming. Usage: test_docstrings.py [PATTERN]

Most of them sleep for three seconds while a query runs. Without TUSK_DEEP, they only wait for its first trigger.
"""

import collections
import doctest
import importlib
import os
import re
import sys
import threading
import time
from unittest import mock

from pyspark.sql import SparkSession

REFUSED = {"DataStreamReader.xml": "The data source xml", "DataStreamWriter.clusterBy": "clusterBy"}
spark = SparkSession.builder.getOrCreate()
sleep = time.sleep


def await_first_triggers(seconds):
    if os.environ.get("TUSK_DEEP") or seconds < 1 or threading.current_thread() is not threading.main_thread():
        sleep(seconds)
        return
    while not all(query.lastProgress for query in spark.streams.active):
        sleep(0.01)


def docstrings():
    for name in ("listener", "query", "readwriter"):  # The example of tws_tester needs a class that the client lacks.
        module = importlib.import_module(f"pyspark.sql.streaming.{name}")
        yield from doctest.DocTestFinder().find(module, extraglobs={"spark": spark})


def failure_of(test):
    texts = []
    flags = doctest.ELLIPSIS | doctest.NORMALIZE_WHITESPACE | doctest.FAIL_FAST
    doctest.DocTestRunner(optionflags=flags, verbose=False).run(test, out=texts.append)
    for query in spark.streams.active:
        query.stop()
    if (ended := spark.streams._terminated) and ended.exception():
        texts.append(str(ended.exception()))
        spark.streams.resetTerminated()
    return "".join(texts)


def verdict(name, failure):
    refusal = re.search(r": (.*) is not part of Tusk", failure)
    if refusal and refusal[1] == REFUSED.get(name):
        return "are refused"
    if failure or name in REFUSED:
        print(f"## {name}", refusal[1] if refusal else f"\n{failure or 'is no longer refused'}", flush=True)
        return "fail"
    return "pass"


counts = collections.Counter()
# The examples expect no output from the console sink, because Spark prints that in the JVM.
with mock.patch("time.sleep", await_first_triggers), mock.patch("tusk._streams.sinks.console.print"):
    for test in docstrings():
        if test.examples and "".join(sys.argv[1:]) in test.name:
            counts[verdict(test.name.split(".", 4)[4], failure_of(test))] += 1
print(dict(counts))
sys.exit(counts["fail"] > 0 or not counts["pass"])
