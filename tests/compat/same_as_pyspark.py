"""Prints what courses' solutions depend on and no documentation promises: orders, partitions, seeded samples.

Arguments: a folder to write files to, and one to read them from, which the other engine may have written.
"""

import inspect
import os
import sys
from operator import add

import pyspark

written, read = sys.argv[1:]
sc = pyspark.SparkContext("local[2]", conf=pyspark.SparkConf().set("spark.ui.enabled", False))
words = sc.parallelize("to be or not to be that is the question whether".split(), 3)
pairs = words.zipWithIndex()
print(words.glom().collect(), sc.parallelize(list(range(5000)), 3).glom().map(len).collect())
print(pairs.reduceByKey(add).glom().collect())
print(pairs.keyBy(lambda pair: (pair, None)).groupByKey(2).mapValues(list).glom().collect())
print(pairs.fullOuterJoin(sc.parallelize([("be", 0), ("bee", 1)], 1)).glom().collect())
print(words.sample(False, 0.5, 7).collect(), words.sample(True, 1.5, 7).collect(), words.sample(True, 30, 7).count())
print(words.randomSplit([1, 2], 7)[0].collect(), sc.range(9).histogram(3), sc.range(4).stats().asDict()["variance"])
if not os.path.exists(written):
    pairs.saveAsPickleFile(f"{written}/pickles", 2)
    pairs.mapValues(lambda n: {n / 2: "é" * 20 * n}).saveAsSequenceFile(f"{written}/sequence")
print(
    sorted(sc.pickleFile(f"{read}/pickles").collect()), sorted(map(str, sc.sequenceFile(f"{read}/sequence").collect()))
)
for kind in (pyspark.RDD, pyspark.SparkContext, pyspark.SparkConf):
    for name, method in inspect.getmembers(kind, inspect.isroutine):
        if not name.startswith("_"):
            print(name, *inspect.signature(method).parameters)
sc.stop()
