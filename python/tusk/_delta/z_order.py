"""ZORDER BY brings rows with similar values in several columns into the same file.

All partitions are sorted together, one after the other. A window for each partition would be simpler, but it would give
all rows of an unpartitioned table to one task.
"""

import itertools
import math
from collections.abc import Sequence

from pyspark.sql import types as T

from tusk._delta import schemas
from tusk._delta.log import statistics
from tusk._delta.log.data_files import DataFile
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import DeltaFiles, Input, frame_of, inputs_of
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
# Each row knows where its partition lies among all rows, and among all new files.
_CONSTANTS = [T.StructField(f"_z_order_{name}", D.LONG) for name in ("first_row", "rows", "first_file", "files")]


def _order_columns(table: Snapshot, resolver: Resolver, names: Sequence[tuple[str, ...]]) -> list[Expr]:
    columns = []
    for name in names:
        field = schemas.find(table.schema, name[0])
        if not field or field.name in table.partition_by:
            condition = "DELTA_ZORDERING_ON_PARTITION_COLUMN" if field else "DELTA_ZORDERING_COLUMN_DOES_NOT_EXIST"
            text = f"ZORDER BY needs columns of {table.name} other than its partition columns, and {quoted(*name)} is none."
            raise error("IllegalArgumentException", condition, text)
        columns.append(resolver.resolve(Name(name)))
        if isinstance(columns[-1].type, (T.ArrayType, T.MapType, T.StructType)):
            raise analysis_error(
                "DELTA_ZORDERING_ON_COLUMN_WITHOUT_STATS", f"{quoted(*name)} has no statistics to order by."
            )
    return columns


def _inputs(table: Snapshot, partitions: Sequence[list[DataFile]], most_bytes: int) -> tuple[list[Input], int]:
    """Also returns the number of new files."""
    inputs = []
    first_row = first_file = 0
    for files in partitions:
        rows = sum(statistics.live_rows(table.root, file) for file in files)
        new_files = math.ceil(sum(file.size for file in files) / max(most_bytes, 1))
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
    rows = frame_of(session, table, DeltaFiles(session, table, inputs, constant=_CONSTANTS))
    resolver = session.resolver.within(rows)
    columns = _order_columns(table, resolver, names)[:_KEY_BITS]
    kept = [P.Item(field.column, [field.name]) for field in rows.fields]
    keyed = P.project(resolver, rows, [P.Item(_key(resolver, rows, columns), ["key"]), *kept])
    key, *_, first_file, files = keyed.columns
    file: Expr = first_file
    if new_files > len(partitions):
        file = resolver.call("+", first_file, _tile(resolver, keyed, [key], files))
    divided = P.repartition(resolver, keyed, max(new_files, 1), [file], by_id=True)
    return P.sort(resolver, divided, [SortKey(key)], whole=False).showing(keyed.fields[1 : -len(_CONSTANTS)])
