"""Finds three clusters, first without and then with a cache: tusk submit [--mode disk] k_means.py [POINTS]."""

import math
import random
import sys
import time

from pyspark import RDD, SparkContext

Point = tuple[float, float]


def make_point(number: int) -> Point:
    noise, (x, y) = random.Random(number), [(0, 0), (0, 9), (9, 0)][number % 3]
    return noise.gauss(x, 1), noise.gauss(y, 1)


def k_means(points: RDD, rounds: int) -> list[Point]:
    centres = points.take(3)
    for _ in range(rounds):
        nearest = points.map(lambda p: (min(centres, key=lambda centre: math.dist(p, centre)), (*p, 1)))
        sums = nearest.reduceByKey(lambda a, b: (a[0] + b[0], a[1] + b[1], a[2] + b[2]))
        centres = [(x / count, y / count) for x, y, count in sums.values().collect()]
    return centres


with SparkContext(appName="k-means") as sc:
    numbers = sc.range(int(sys.argv[1]) if len(sys.argv) > 1 else 200_000)
    for way, points in ("without a cache", numbers.map(make_point)), ("with a cache", numbers.map(make_point).cache()):
        began = time.monotonic()
        found = sorted((round(x), round(y)) for x, y in k_means(points, rounds=5))
        print(f"{way}: {found} after {time.monotonic() - began:.1f} s")
