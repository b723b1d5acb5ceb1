"""ZORDER BY brings rows with similar values in several columns into the same file.

All partitions are sorted together, one after the other. A window for each partition would be simpler, but it would give
all rows of an unpartitioned table to one task.
"""

import itertools
import math
from collections.abc import Sequence

from pyspark.sql import types as T

from tusk._delta import output, schemas
from tusk._delta.log import statistics
from tusk._delta.log.data_files import DataFile
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import DeltaFiles, Input, frame_of, inputs_of
from tusk._delta.transaction import SETTINGS
from tusk._properties import is_true
from tusk._pyspark.errors import analysis_error, error, quoted
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.analysis.resolver import Resolver
from tusk._tables.plan import data_types as D
from tusk._tables.plan import expressions as E
from tusk._tables.plan.expressions import Expr, SortKey, literal
from tusk._tables.session import Session
from tusk._tables.syntax.tree import Name

_MOST_RANK_BITS = 10
_KEY_BITS = 60
# Each row knows its partition's first row and number of rows, and its first new file and number of new files.
_CONSTANTS = [D.LONG] * 4
_STATISTICS_CHECK = f"{SETTINGS}optimize.zorder.checkStatsCollection.enabled"


def _order_column(session: Session, table: Snapshot, resolver: Resolver, name: tuple[str, ...]) -> Expr:
    shown = quoted(*name)
    field = schemas.find(table.schema, name[0])
    if not field:
        text = f"The column {shown} of ZORDER BY does not exist in {table.name}. Choose from {table.schema.names}."
        raise error("IllegalArgumentException", "DELTA_ZORDERING_COLUMN_DOES_NOT_EXIST", text)
    if field.name in table.partition_by:
        text = f"{shown} is a partition column of {table.name}, so each file has one value of it. Remove it from ZORDER BY."
        raise error("IllegalArgumentException", "DELTA_ZORDERING_ON_PARTITION_COLUMN", text)
    column = resolver.resolve(Name(name))
    if D.contains(column.type, T.MapType):
        text = f"The column {shown} contains a map, and maps have no order. Remove it from ZORDER BY."
        raise analysis_error("DATATYPE_MISMATCH.INVALID_ORDERING_TYPE", text)
    if is_true(session.settings.get(_STATISTICS_CHECK, "true")) and not output.gets_statistics(table, name):
        text = (
            f"ZORDER BY {shown} would not help queries, because {table.name} keeps no statistics for it. Add it to "
            f"the table property delta.dataSkippingStatsColumns, or set {_STATISTICS_CHECK} to false."
        )
        raise analysis_error("DELTA_ZORDERING_ON_COLUMN_WITHOUT_STATS", text)
    return column


def _inputs(table: Snapshot, partitions: Sequence[list[DataFile]], most_bytes: int) -> tuple[list[Input], int]:
    """Also returns the number of new files."""
    inputs = []
    first_row = first_file = 0
    for files in partitions:
        rows = sum(statistics.live_rows(table.root, file) for file in files)
        new_files = math.ceil(sum(file.size for file in files) / most_bytes)
        inputs += inputs_of(table, files, first_row, rows, first_file, new_files)
        first_row += rows
        first_file += new_files
    return inputs, first_file


def _tile(resolver: Resolver, rows: Frame, order: Sequence[Expr], tiles: Expr) -> Expr:
    """Cuts each sorted partition into `tiles` equal parts, and returns the number of a row's part, from 0."""
    first_row, count, _, _ = rows.columns[-len(_CONSTANTS) :]
    number = E.Over(E.WindowCall("row_number", (), D.LONG, False), [], [*map(SortKey, [first_row, *order])])
    return resolver.sql("(($0 - 1 - $1) * $2) div greatest($3, 1)", number, first_row, tiles, count)


def _key(resolver: Resolver, rows: Frame, columns: list[Expr]) -> Expr:
    """Returns a key in which the bits of the columns' ranks alternate."""
    if len(columns) == 1:
        return columns[0]
    bits = min(_MOST_RANK_BITS, _KEY_BITS // len(columns))
    # The other columns order equal values, so that the bits of a column with few values are not wasted.
    orders = (columns[at:] + columns[:at] for at in range(len(columns)))
    ranks = [_tile(resolver, rows, order, literal(1 << bits)) for order in orders]
    places = itertools.product(range(bits), range(len(ranks)))
    terms = [f"shiftleft(shiftright(${at}, {bit}) & 1, {place})" for place, (bit, at) in enumerate(places)]
    return resolver.sql(" | ".join(terms), *ranks)


def ordered_rows(
    session: Session,
    table: Snapshot,
    partitions: Sequence[list[DataFile]],
    names: Sequence[tuple[str, ...]],
    most_bytes: int,
) -> Frame:
    """Returns the rows of the partitions' files, divided so that a write gives files of at most about `most_bytes`."""
    inputs, new_files = _inputs(table, partitions, most_bytes)
    rows = frame_of(session, table, DeltaFiles(session, table, inputs, constant_types=_CONSTANTS))
    resolver = session.resolver.within(rows)
    columns = [_order_column(session, table, resolver, name) for name in names][:_KEY_BITS]
    kept = [P.Item(field.column, [field.name]) for field in rows.fields]
    keyed = P.project(resolver, rows, [P.Item(_key(resolver, rows, columns), ["key"]), *kept])
    key, *_, first_file, files = keyed.columns
    file: Expr = first_file
    if new_files > len(partitions):
        file = resolver.call("+", first_file, _tile(resolver, keyed, [key], files))
    divided = P.repartition(resolver, keyed, max(new_files, 1), [file], by_id=True)
    return P.sort(resolver, divided, [SortKey(key)], whole=False).showing(keyed.fields[1 : -len(_CONSTANTS)])
