"""OPTIMIZE rewrites small files into large ones, or with ZORDER BY all files."""

import collections
import itertools
from collections.abc import Sequence

from pyspark.sql import types as T

from tusk._delta import optimize_metrics, output, schemas, targets, z_order
from tusk._delta.log import features
from tusk._delta.log.data_files import DataFile, now_ms
from tusk._delta.sources import DeltaFiles, frame_of, inputs_of, partition_of, rows_of
from tusk._delta.targets import Target
from tusk._delta.transaction import SETTINGS, Transaction
from tusk._driver.settings import size
from tusk._pyspark.errors import analysis_error, error, refusal
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.files.listing import File
from tusk._tables.files.locality import Part
from tusk._tables.plan import data_types as D
from tusk._tables.plan import expressions as E
from tusk._tables.session import Session
from tusk._tables.syntax.tree import Syntax

type Bin = list[DataFile]  # Files of one partition, which are rewritten together.


class _BinnedFiles(DeltaFiles):
    """Makes one partition of each bin, so that the write gives one file for each, without a shuffle."""

    def __init__(self, change: Transaction, bins: Sequence[Bin]) -> None:
        self._counts = list(map(len, bins))
        super().__init__(change.session, change.table, inputs_of(change.table, itertools.chain(*bins)))

    def _planned(self, files: Sequence[File]) -> list[Part]:
        splits = ((file.whole(), file.values) for file in files)
        return [list(itertools.islice(splits, count)) for count in self._counts]


def _partitions(change: Transaction) -> dict[tuple, list[DataFile]]:
    """Groups the table's files by the values of their partition columns."""
    values_of = partition_of(change.table, change.session.settings.zone)
    partitions = collections.defaultdict(list)
    for file in change.table.files.values():
        partitions[values_of(file)].append(file)
    return partitions


def _condition_text(change: Transaction, target: Target, condition: Syntax) -> str:
    """Checks the condition against all columns of the table, and returns its text for the history."""
    session, table = change.session, change.table
    rows = rows_of(session, table, []).aliased(*target.qualifier)
    test = targets.resolver_of(session).within(rows).condition(condition)
    if not test.columns <= E.numbers(field.column for field in rows.fields if field.name in table.partition_by):
        text = f"The condition of OPTIMIZE may use only the partition columns {table.partition_by}."
        raise analysis_error("DELTA_NON_PARTITION_COLUMN_REFERENCE", text)
    return test.label


def _matching(change: Transaction, target: Target, condition: Syntax, partitions: Sequence[tuple]) -> list[tuple]:
    """Returns those of the partitions' values that meet the condition."""
    session, table = change.session, change.table
    columns = schemas.visible(table.schema)
    schema = T.StructType([T.StructField("\0index", D.LONG), *(columns[name] for name in table.partition_by)])
    numbered = [(at, *values) for at, values in enumerate(partitions)]
    rows = session.local_frame(numbered, schema).aliased(*target.qualifier)
    resolver = targets.resolver_of(session).within(rows)
    kept = P.filtered(resolver, rows, resolver.condition(condition))
    return [partitions[at] for (at,) in session.rows(kept.showing(kept.fields[:1]))]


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


def _file_size(session: Session, name: str) -> int:
    key = f"{SETTINGS}optimize.{name}"
    if not (found := size(session.settings, key, "1g", "b")):
        raise error("IllegalArgumentException", "", f"{key} must be greater than 0.")
    return found


def optimize(session: Session, target: Target, condition: Syntax | None, order: Sequence[tuple[str, ...]]) -> Frame:
    began_ms = now_ms()
    target.existing()
    least_bytes = _file_size(session, "minFileSize")
    most_bytes = _file_size(session, "maxFileSize")
    with Transaction(session, target.root, "OPTIMIZE") as change:
        if "clustering" in features.features_of(change.table.protocol):
            raise refusal(f"OPTIMIZE of {change.table.name}, a Delta table with the feature clustering,")
        change.changes_data = False
        partitions = _partitions(change)
        predicate = []
        if condition is not None:
            predicate = [_condition_text(change, target, condition)]
            chosen = _matching(change, target, condition, list(partitions))
            partitions = {values: partitions[values] for values in chosen}
        bins_by_partition = [[own] if order else _packed(own, least_bytes, most_bytes) for own in partitions.values()]
        bins = list(itertools.chain(*bins_by_partition))
        _rewrite(change, bins, order, most_bytes)
        names = [".".join(name) for name in order]
        parameters = {"predicate": predicate, "zOrderBy": names, "clusterBy": [], "auto": False}
        change.commit(parameters, optimize_metrics.for_history(change))
    work = optimize_metrics.Work(
        began_ms=began_ms,
        considered_files=sum(map(len, partitions.values())),
        partitions=sum(map(bool, bins_by_partition)),
        bins=len(bins),
        is_z_order=bool(order),
    )
    return optimize_metrics.result(change, work)
