"""OPTIMIZE rewrites small files into large ones, or with ZORDER BY all files."""

import collections
import itertools
from collections.abc import Sequence
from typing import Any

from tusk._delta import output, targets, z_order
from tusk._delta.log.data_files import DataFile, now_ms
from tusk._delta.sources import DeltaFiles, frame_of, inputs_of, partition_of, rows_of, scan_of
from tusk._delta.targets import Target
from tusk._delta.transaction import SETTINGS, Transaction
from tusk._driver.settings import size
from tusk._pyspark.errors import analysis_error
from tusk._tables.analysis.frames import Frame
from tusk._tables.files.listing import File
from tusk._tables.files.locality import Part
from tusk._tables.plan import expressions as E
from tusk._tables.session import Session
from tusk._tables.syntax.tree import Syntax

type Bin = list[DataFile]  # Files of one partition, which are rewritten together.

_SIZES = "struct<min: bigint, max: bigint, avg: double, totalFiles: bigint, totalSize: bigint>"
_RESULT = (
    f"path string, metrics struct<numFilesAdded: bigint, numFilesRemoved: bigint, filesAdded: {_SIZES}, "
    f"filesRemoved: {_SIZES}, partitionsOptimized: bigint, numBatches: bigint, totalConsideredFiles: bigint, "
    "totalFilesSkipped: bigint, startTimeMs: bigint, endTimeMs: bigint>"
)


class _BinnedFiles(DeltaFiles):
    """Makes one partition of each bin, so that the write gives one file for each, without a shuffle."""

    def __init__(self, change: Transaction, bins: Sequence[Bin]) -> None:
        self._counts = list(map(len, bins))
        super().__init__(change.session, change.table, inputs_of(change.table, itertools.chain(*bins)))

    def _planned(self, files: Sequence[File]) -> list[Part]:
        splits = ((file.whole(), file.values) for file in files)
        return [list(itertools.islice(splits, count)) for count in self._counts]


def _chosen_files(change: Transaction, target: Target, condition: Syntax | None) -> tuple[list[DataFile], list[str]]:
    """Also returns the text of the condition, for the history."""
    session, table = change.session, change.table
    if condition is None:
        return list(table.files.values()), []
    rows = rows_of(session, table, table.files.values()).aliased(*target.qualifier)
    test = targets.resolver_of(session).within(rows).condition(condition)
    if not test.columns <= E.numbers(field.column for field in rows.fields if field.name in table.partition_by):
        text = f"The condition of OPTIMIZE may use only the partition columns {table.partition_by}."
        raise analysis_error("DELTA_NON_PARTITION_COLUMN_REFERENCE", text)
    scan = scan_of(rows)
    assert isinstance(scan.source, DeltaFiles)
    return scan.source.matching(scan, [test]), [test.label]


def _packed(files: list[DataFile], least_bytes: int, most_bytes: int) -> list[Bin]:
    bins: list[Bin] = [[]]
    filled = 0
    for file in files:
        if file.size < least_bytes or file.deletion_vector:
            if filled + file.size > most_bytes:
                bins.append([])
                filled = 0
            bins[-1].append(file)
            filled += file.size
    return [each for each in bins if len(each) > 1 or any(file.deletion_vector for file in each)]


def _rewrite(change: Transaction, bins: list[Bin], order: Sequence[tuple[str, ...]], most_bytes: int) -> None:
    if order:
        rows = z_order.ordered_rows(change.session, change.table, bins, order, most_bytes)
    else:
        rows = frame_of(change.session, change.table, _BinnedFiles(change, bins))
    if bins:
        change.remove(list(itertools.chain(*bins)))
        output.add_rows(change, rows)


def _sizes(files: list[DataFile]) -> tuple[Any, ...]:
    sizes = [file.size for file in files]
    return min(sizes, default=None), max(sizes, default=None), sum(sizes) / max(len(sizes), 1), len(sizes), sum(sizes)


def optimize(session: Session, target: Target, condition: Syntax | None, order: Sequence[tuple[str, ...]]) -> Frame:
    began_ms = now_ms()
    target.existing()
    least_bytes, most_bytes = (
        size(session.settings, f"{SETTINGS}optimize.{end}FileSize", "1g", "b") for end in ("min", "max")
    )
    with Transaction(session, target.root, "OPTIMIZE") as change:
        change.changes_data = False
        files, predicate = _chosen_files(change, target, condition)
        values_of = partition_of(change.table, session.settings.zone)
        partitions = collections.defaultdict(list)
        for file in files:
            partitions[values_of(file)].append(file)
        bins_by_partition = [[own] if order else _packed(own, least_bytes, most_bytes) for own in partitions.values()]
        bins = list(itertools.chain(*bins_by_partition))
        _rewrite(change, bins, order, most_bytes)
        added, removed = change.added, change.removed
        metrics = {
            "numRemovedFiles": len(removed),
            "numRemovedBytes": sum(file.size for file in removed),
            "numAddedFiles": len(added),
            "numAddedBytes": sum(file.size for file in added),
        }
        names = [".".join(name) for name in order]
        change.commit({"predicate": predicate, "zOrderBy": names, "clusterBy": [], "auto": False}, metrics)
    counts = sum(map(bool, bins_by_partition)), len(bins), len(files), len(files) - len(removed)
    result = len(added), len(removed), _sizes(added), _sizes(removed), *counts, began_ms, now_ms()
    return session.local_frame([(change.table.name, result)], _RESULT)
