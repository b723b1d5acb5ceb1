"""The syntax tree of a SQL query: its clauses and the relations in FROM."""

import dataclasses
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

from tusk._tables.syntax.tree import Call, SortOrder, Syntax, Window


class Grouping(NamedTuple):
    keys: Sequence[Syntax]
    sets: Sequence[Sequence[int]] | None = None  # For ROLLUP, CUBE and GROUPING SETS: positions in `keys`.
    by_all: bool = False


def rollup_sets(count: int) -> list[list[int]]:
    return [list(range(size)) for size in range(count, -1, -1)]


def cube_sets(count: int) -> list[list[int]]:
    return [[at for at in range(count) if not left_out >> (count - 1 - at) & 1] for left_out in range(1 << count)]


class Relation:
    """A part of a FROM clause."""


# These options of a Table become startingVersion or startingTimestamp, and so on, once their types are known.
FEED_BOUNDS = "starting", "ending"


@dataclasses.dataclass(frozen=True)
class Table(Relation):
    parts: tuple[str, ...]
    options: tuple[tuple[str, Syntax], ...] = ()  # Those of spark.read that say the same, as for VERSION AS OF.


@dataclasses.dataclass(frozen=True)
class DerivedTable(Relation):
    query: Query
    # Whether table names from inside the query stay usable as qualifiers, as they do after most pipe operators (|>).
    keeps_qualifiers: bool = False


@dataclasses.dataclass(frozen=True)
class Values(Relation):
    rows: Sequence[Sequence[Syntax]]


@dataclasses.dataclass(frozen=True)
class TableFunction(Relation):
    call: Syntax


@dataclasses.dataclass(frozen=True)
class Aliased(Relation):
    input: Relation
    name: str
    columns: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Join(Relation):
    left: Relation
    right: Relation
    how: str = "inner"
    on: Syntax | Sequence[str] | None = None  # A condition, or the names after USING.
    natural: bool = False
    lateral: bool = False


@dataclasses.dataclass(frozen=True)
class LateralView(Relation):
    input: Relation
    call: Syntax
    outer: bool
    name: str
    columns: Sequence[str]


@dataclasses.dataclass(frozen=True)
class Pivot(Relation):
    input: Relation
    aggregates: Sequence[Syntax]
    column: Syntax
    values: Sequence[Syntax]


@dataclasses.dataclass(frozen=True)
class Unpivot(Relation):
    input: Relation
    value_name: str
    variable_name: str
    columns: Sequence[Syntax]
    keeps_nulls: bool


@dataclasses.dataclass(frozen=True)
class Sample(Relation):
    input: Relation
    amount: Syntax
    in_percent: bool  # Otherwise the amount is a number of rows.
    seed: int | None


@dataclasses.dataclass(frozen=True)
class Extension(Relation):
    """An operator that exists only in another SQL dialect.

    `plan` is a function that takes a Resolver and the analyzed input (a Frame), and returns the analyzed result.
    """

    input: Relation
    plan: Callable[[Any, Any], Any]


@dataclasses.dataclass
class Select:
    items: Sequence[Syntax]
    source: Relation | None
    distinct: bool = False
    where: Syntax | None = None
    grouping: Grouping | None = None
    having: Syntax | None = None
    qualify: Syntax | None = None
    windows: dict[str, Window] = dataclasses.field(default_factory=dict)
    hints: Sequence[Call] = ()


class SetOperation(NamedTuple):
    operator: str  # union, intersect or except
    keeps_duplicates: bool
    left: Body
    right: Body


class CommonTable(NamedTuple):
    name: str
    columns: Sequence[str]
    query: Query
    recursive: bool
    most_steps: int | None = None


@dataclasses.dataclass
class Query:
    body: Body
    common_tables: Sequence[CommonTable] = ()
    order: Sequence[SortOrder] = ()
    distribute: Sequence[Syntax] = ()
    sort_within: Sequence[SortOrder] = ()
    limit: Syntax | None = None
    offset: Syntax | None = None


Body = Select | SetOperation | Query


def table_names(part: Any) -> Iterator[str]:
    """Yields the lowercase names of all tables that a query, or a part of one, reads."""
    if isinstance(part, Table):
        yield ".".join(part.parts).lower()
    elif dataclasses.is_dataclass(part):
        yield from table_names(list(vars(part).values()))
    elif isinstance(part, (list, tuple)):
        for each in part:
            yield from table_names(each)
