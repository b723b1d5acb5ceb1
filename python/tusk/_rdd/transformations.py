"""Transformations that need no keys."""

from __future__ import annotations

import bisect
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import accumulate, chain, count, zip_longest
from typing import TYPE_CHECKING, Any

from tusk._driver.lineage import Dependency, checked_partitions
from tusk._rdd.core import Core
from tusk._worker import steps
from tusk._worker.pipe import through_program
from tusk._worker.shuffle import write_in_turn
from tusk._worker.spill import hold
from tusk._worker.task import Part

if TYPE_CHECKING:
    from tusk.rdd import RDD


CHANGED = (
    "a partition came out differently when it was computed again, as happens with unseeded random numbers or a changed "
    "input: use a seed, or call checkpoint() and count() first"
)


def _numbered(starts: list[int], index: int, records: Iterable[Any]) -> Iterator[tuple[Any, int]]:
    """`starts` also has the end of the last partition, unless there is only one."""
    numbers = count(starts[index])
    yield from zip(records, numbers)
    if len(starts) > 1 and next(numbers) != starts[index + 1]:
        raise RuntimeError(f"zipWithIndex would repeat or skip numbers: {CHANGED}")


def count_records(records: Iterable[Any]) -> list[int]:
    return [sum(1 for _ in records)]


def union_of(rdds: Sequence[Core]) -> RDD:
    first, nodes = rdds[0], [rdd._node() for rdd in rdds]
    ids = [node.id for node in nodes]
    if first.partitioner and all(rdd.partitioner == first.partitioner for rdd in rdds):

        def side_by_side(part: Part) -> Iterator[Any]:
            return chain.from_iterable(part.task.records(parent, part.number) for parent in ids)

        alike = [Dependency(node, "alike") for node in nodes]
        return first._derive("PartitionerAwareUnionRDD", side_by_side, nodes[0].partitions, alike, first.partitioner)
    starts = [0, *accumulate(node.partitions for node in nodes)]

    def in_turn(part: Part) -> Iterator[Any]:
        side = bisect.bisect_right(starts, part.number) - 1
        return part.task.records(ids[side], part.number - starts[side])

    ranges = [Dependency(node, "range", (start, node.partitions)) for node, start in zip(nodes, starts)]
    return first._derive("UnionRDD", in_turn, starts[-1], ranges)


def _product(left: int, right: int, width: int, part: Part) -> Iterator[Any]:
    others = hold(part.task.records(right, part.number % width))
    return ((record, other) for record in part.task.records(left, part.number // width) for other in others)


def _zipped(left: int, right: int, part: Part) -> Iterator[Any]:
    ended = object()
    for pair in zip_longest(*(part.task.records(side, part.number) for side in (left, right)), fillvalue=ended):
        if pair[0] is ended or pair[1] is ended:
            raise ValueError("Can only zip RDDs with same number of elements in each partition")
        yield pair


class Transformations(Core):
    def map(self, f: Callable, preservesPartitioning: bool = False) -> RDD:
        """Replaces each record by f(record)."""
        return self._then(steps.map_step, f, preservesPartitioning)

    def flatMap(self, f: Callable, preservesPartitioning: bool = False) -> RDD:
        """Replaces each record by the items of f(record)."""
        return self._then(steps.flat_map_step, f, preservesPartitioning)

    def filter(self, f: Callable) -> RDD:
        """Keeps the records for which f(record) is true."""
        return self._then(steps.filter_step, f, True)

    def mapPartitions(self, f: Callable, preservesPartitioning: bool = False) -> RDD:
        """Replaces each partition by the items of f(iterator). An iterator can be read only once."""
        return self.mapPartitionsWithIndex(lambda _, records: f(records), preservesPartitioning)

    def mapPartitionsWithIndex(self, f: Callable, preservesPartitioning: bool = False) -> RDD:
        """Replaces each partition by the items of f(its number, iterator)."""
        return self._then(steps.partition_step, f, preservesPartitioning)

    mapPartitionsWithSplit = mapPartitionsWithIndex

    def glom(self) -> RDD:
        """Makes one list of each partition."""
        return self.mapPartitions(lambda records: iter([list(records)]))

    def keyBy(self, f: Callable) -> RDD:
        """Replaces each record by (f(record), record)."""
        return self.map(lambda record: (f(record), record))

    def pipe(self, command: str, env: dict[str, str] | None = None, checkCode: bool = False) -> RDD:
        """Feeds each partition to a program, a line per record, and gives the lines that it prints."""
        return self.mapPartitions(partial(through_program, command, env or {}, checkCode))

    def union(self, other: RDD) -> RDD:
        """The records of both, with their duplicates."""
        return union_of([self, other])

    def __add__(self, other: RDD) -> RDD:
        return self.union(other) if isinstance(other, Core) else NotImplemented

    def cartesian(self, other: RDD) -> RDD:
        """Each record of this RDD paired with each of the other."""
        left, right = self._node(), other._node()
        width, total = right.partitions, left.partitions * right.partitions
        checked_partitions(total or 1)
        rows = Dependency(left, "groups", [[number // width] for number in range(total)])
        columns = Dependency(right, "groups", [[number % width] for number in range(total)])
        return self._derive("CartesianRDD", partial(_product, left.id, right.id, width), total, [rows, columns])

    def zip(self, other: RDD) -> RDD:
        """Pairs records by position. Both RDDs must have equally many in each partition."""
        left, right = self._node(), other._node()
        if left.partitions != right.partitions:
            raise ValueError("Can only zip with RDD which has the same number of partitions")
        return self._derive(
            "ZippedPartitionsRDD",
            partial(_zipped, left.id, right.id),
            left.partitions,
            [Dependency(left), Dependency(right)],
        )

    def zipWithIndex(self) -> RDD:
        """Pairs each record with its position. That takes a job, which counts the partitions' records."""
        sizes = self.mapPartitions(count_records).collect() if self.getNumPartitions() > 1 else []
        starts = [0, *accumulate(sizes)]
        return self.mapPartitionsWithIndex(partial(_numbered, starts))

    def zipWithUniqueId(self) -> RDD:
        """Pairs each record with a number of its own, without a job. There may be gaps."""
        partitions = self.getNumPartitions()
        return self.mapPartitionsWithIndex(lambda index, records: zip(records, count(index, partitions)))

    def repartition(self, numPartitions: int) -> RDD:
        """Deals the records out by a shuffle, ten at a time as PySpark does."""
        return self.coalesce(numPartitions, shuffle=True)

    def coalesce(self, numPartitions: int, shuffle: bool = False) -> RDD:
        """Joins neighbouring partitions. Without a shuffle they cannot become more."""
        parent, wanted = self._node(), checked_partitions(numPartitions)
        if shuffle:
            dealt = Dependency(parent, "shuffle", partial(write_in_turn, wanted))
            return self._derive("ShuffledRDD", lambda part: part.shuffled(0), wanted, [dealt])
        source, had, wanted = parent.id, parent.partitions, min(wanted, parent.partitions)

        def group(number: int) -> list[int]:
            return list(range(number * had // wanted, (number + 1) * had // wanted))

        def joined(part: Part) -> Iterator[Any]:
            return chain.from_iterable(part.task.records(source, number) for number in group(part.number))

        return self._derive(
            "CoalescedRDD", joined, wanted, [Dependency(parent, "groups", [group(number) for number in range(wanted)])]
        )
