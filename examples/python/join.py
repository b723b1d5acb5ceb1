"""Joins customers with the sums of their orders, and shows that sides partitioned alike need no third shuffle."""

from operator import add

from pyspark import SparkContext

with SparkContext(appName="join") as sc:
    customers = sc.parallelize([(1, "Ada"), (2, "Edsger"), (3, "Grace")]).partitionBy(2)
    totals = sc.parallelize([(1, 30), (3, 25), (1, 12)]).reduceByKey(add, 2)
    joined = customers.leftOuterJoin(totals)
    for name, total in sorted(joined.values().collect()):
        print(name, total or 0)
    print(joined.toDebugString().decode())
