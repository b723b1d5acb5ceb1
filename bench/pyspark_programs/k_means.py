"""Rounds of k-means over points of 10 numbers, with 10 centres: `k_means.py rdd|loop POINTS`.

Both ways use the same functions. Prints the median seconds of a round, and a figure that stands for the result.
"""

import multiprocessing
import random
import statistics
import sys
import time
from collections.abc import Callable, Iterable
from typing import Any

COUNT, ROUNDS = int(sys.argv[2]), 3
Point = list[float]


def make_point(number: int) -> Point:
    generator = random.Random(number)
    return [generator.random() for _ in range(10)]


def nearest(point: Point, centres: list[Point]) -> int:
    distances = [sum((a - b) ** 2 for a, b in zip(point, centre)) for centre in centres]
    return distances.index(min(distances))


def merge(a: tuple[Point, int], b: tuple[Point, int]) -> tuple[Point, int]:
    return [x + y for x, y in zip(a[0], b[0])], a[1] + b[1]


def add_up(pairs: Iterable[Any]) -> dict:
    sums: dict = {}
    for key, value in pairs:
        sums[key] = merge(sums[key], value) if key in sums else value
    return sums


def one_half(half: int, centres: list[Point]) -> dict:
    return add_up((nearest(point, centres), (point, 1)) for point in halves[half])


def iterate(one_round: Callable[[list[Point]], dict]) -> None:
    centres, seconds = [make_point(number) for number in range(10)], []
    for _ in range(ROUNDS):
        began = time.monotonic()
        centres = [[x / count for x in total] for _, (total, count) in sorted(one_round(centres).items())]
        seconds.append(time.monotonic() - began)
    print(statistics.median(seconds), f"{sum(map(sum, centres)):.6f}")


if sys.argv[1] == "rdd":
    from pyspark import SparkContext

    points = SparkContext("local[2]").range(COUNT).map(make_point).cache()
    points.count()
    iterate(lambda centres: points.map(lambda p: (nearest(p, centres), (p, 1))).reduceByKey(merge).collectAsMap())
else:
    halves = [[make_point(number) for number in range(half, COUNT, 2)] for half in (0, 1)]
    with multiprocessing.get_context("fork").Pool(2) as pool:
        iterate(
            lambda centres: add_up(
                pair for sums in pool.starmap(one_half, [(0, centres), (1, centres)]) for pair in sums.items()
            )
        )
