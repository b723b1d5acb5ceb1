"""Counts words: tusk submit word_count.py IN [OUT]. Without OUT it prints the ten most frequent ones."""

import sys

from pyspark import SparkContext

sc = SparkContext(appName="word count")
words = sc.textFile(sys.argv[1]).flatMap(lambda line: line.split())
counts = words.map(lambda word: (word, 1)).reduceByKey(lambda a, b: a + b)
if len(sys.argv) > 2:
    counts.map(lambda pair: f"{pair[0]}\t{pair[1]}").saveAsTextFile(sys.argv[2])
else:
    for word, count in counts.takeOrdered(10, key=lambda pair: (-pair[1], pair[0])):
        print(word, count)
sc.stop()
