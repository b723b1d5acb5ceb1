"""Random samples. A partition that is computed again draws the same records.

With the same seed and partitions, sample, sampleByKey and randomSplit draw what PySpark draws, so that the numbers
in a course's solutions stay right. That fixes how generators are seeded and how many numbers each record takes.
"""

from __future__ import annotations

import bisect
import math
import random
import sys
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import accumulate, repeat
from typing import TYPE_CHECKING, Any

from tusk._rdd.statistics import Statistics
from tusk._rdd.transformations import count_records

if TYPE_CHECKING:
    from tusk.rdd import RDD

MAX_SAMPLE = (1 << 31) - 1


def _seed(given: int | None) -> int:
    return random.randrange(sys.maxsize) if given is None else given


def _generator(seed: int, partition: int) -> random.Random:
    generator = random.Random(seed ^ partition)
    for _ in range(10):
        generator.randrange(2)
    return generator


def _poisson(generator: random.Random, mean: float) -> int:
    """Counts the arrivals in one unit of time."""
    arrivals, clock = -1, 0.0
    while clock <= mean:
        uniform = generator.random()
        clock -= math.log((uniform if mean < 20 else 1 - uniform) or sys.float_info.min)
        arrivals += 1
    return arrivals


def _draw(replace: bool, fraction_of: Callable, seed: int, index: int, records: Iterator[Any]) -> Iterator[Any]:
    generator = _generator(seed, index)
    for record in records:
        if replace:
            yield from repeat(record, _poisson(generator, fraction_of(record)))
        elif generator.random() < fraction_of(record):
            yield record


def _draw_between(low: float, high: float, seed: int, index: int, records: Iterator[Any]) -> Iterator[Any]:
    uniform = _generator(seed, index).random
    return (record for record in records if low <= uniform() < high)


def _reservoir(size: int, index: int, records: Iterator[Any]) -> list[tuple[Any, float]]:
    """Returns up to `size` records, each with the number of records that it stands for."""
    uniform = random.Random(index).random
    kept: list[Any] = []
    for seen, record in enumerate(records, 1):
        if seen <= size:
            kept.append(record)
        elif (place := uniform() * seen) < size:
            kept[int(place)] = record
    return [(record, seen / len(kept)) for record in kept]


class Sampling(Statistics):
    def sample(self, withReplacement: bool, fraction: float, seed: int | None = None) -> RDD:
        """Takes each record with the probability `fraction`; with replacement, that often on average."""
        if not fraction >= 0:
            raise ValueError("Fraction must be nonnegative.")
        return self.mapPartitionsWithIndex(partial(_draw, withReplacement, lambda _: fraction, _seed(seed)), True)

    def sampleByKey(self, withReplacement: bool, fractions: dict[Any, float], seed: int | None = None) -> RDD:
        """As sample, with a fraction for each key."""
        if not all(fraction >= 0 for fraction in fractions.values()):
            raise ValueError("Fractions must be nonnegative.")
        return self.mapPartitionsWithIndex(
            partial(_draw, withReplacement, lambda pair: fractions[pair[0]], _seed(seed)), True
        )

    def randomSplit(self, weights: Sequence[float], seed: int | None = None) -> list[RDD]:
        """Gives each record to exactly one of the RDDs that it returns."""
        if any(weight < 0 for weight in weights):
            raise ValueError("Weights must be nonnegative")
        if not (total := sum(weights)) > 0:
            raise ValueError("Sum of weights must be positive")
        edges, seed = [0.0, *(part / total for part in accumulate(weights))], _seed(seed)
        return [
            self.mapPartitionsWithIndex(partial(_draw_between, low, high, seed), True)
            for low, high in zip(edges, edges[1:])
        ]

    def takeSample(self, withReplacement: bool, num: int, seed: int | None = None) -> list[Any]:
        """Returns `num` records in random order. One job counts the records, and another fetches those drawn."""
        if num < 0:
            raise ValueError("Sample size cannot be negative.")
        if num > MAX_SAMPLE:
            raise ValueError(f"Sample size cannot be greater than {MAX_SAMPLE}.")
        starts = [0, *accumulate(self.mapPartitions(count_records).collect())]
        positions, generator = range(starts[-1]), random.Random(seed)
        if withReplacement and positions:
            drawn = Counter(generator.choices(positions, k=num))
        else:
            drawn = Counter(generator.sample(positions, min(num, len(positions))))
        shared = self.ctx.broadcast(drawn)

        def fetch(index: int, records: Iterator[Any]) -> Iterator[Any]:
            times = shared.value
            for position, record in enumerate(records, starts[index]):
                if position in times:
                    yield from repeat(record, times[position])

        sample = self.mapPartitionsWithIndex(fetch).collect()
        generator.shuffle(sample)
        return sample

    def _quantiles(self, parts: int) -> list[Any]:
        """Estimates in one job the values that cut the sorted records into `parts` ranges of equal size."""
        each = min(200 * parts, 200_000) // max(1, self.getNumPartitions()) + 20
        sample = sorted(self.mapPartitionsWithIndex(partial(_reservoir, each)).collect(), key=lambda item: item[0])
        ranks = list(accumulate(weight for _, weight in sample))
        return [sample[bisect.bisect_right(ranks, ranks[-1] * cut / parts)][0] for cut in range(1, parts) if sample]
