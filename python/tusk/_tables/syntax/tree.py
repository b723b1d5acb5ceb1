"""The trees of expressions and queries."""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Any, NamedTuple, Union

from tusk._tables.plan.expressions import Expr


class Syntax(NamedTuple):
    """| kind       | value                                                   | args
    | resolved   | an Expr; literals are that from the start               |
    | name       | a Name                                                  |
    | star       | a Name, which may have no parts                         | the names after EXCEPT
    | regex      | a pattern for the names of columns                      |
    | call       | a Function; operators are functions too                 | its arguments
    | python     | a CommonInlineUserDefinedFunction                       | its arguments
    | keyword    | the name of an argument                                 | the argument
    | cast       | the type, and whether it is try_cast                    | what is cast
    | alias      | the names, and the metadata or None                     | what is named
    | sort       | `ascending` and `nulls_first`                           | the key
    | window     | a Window, or the name of one                            | the function
    | lambda     | the names of its variables                              | its body
    | extract    |                                                         | an array, map or struct; the key
    | update     | the path of a struct's field                            | the struct; the new value, unless it is dropped
    | subquery   | "scalar", "exists", "in" or "table"; a Query or a plan of the client | what IN looks for
    | parameter  | its name, or its position                               |
    """

    kind: str
    value: Any = None
    args: Sequence[Syntax] = ()


class Name(NamedTuple):
    parts: tuple[str, ...]
    frame: Any = None  # The Frame from which the program took the column, as in df.age.


class Function(NamedTuple):
    name: str
    distinct: bool = False
    where: Syntax | None = None
    ignore_nulls: bool = False
    within_group: Sequence[Syntax] = ()


class Window(NamedTuple):
    keys: Sequence[Syntax]
    order: Sequence[Syntax]
    # Whether it counts rows, and its ends: None for no bound, 0 for the current row, or a distance with its sign.
    frame: tuple[bool, Any, Any] | None


def call(name: str, *args: Syntax) -> Syntax:
    return Syntax("call", Function(name), args)


def name(*parts: str) -> Syntax:
    return Syntax("name", Name(parts))


def resolved(expr: Expr) -> Syntax:
    return Syntax("resolved", expr)


def alias(item: Syntax, *names: str) -> Syntax:
    return Syntax("alias", (names, None), [item])


def as_sort_key(item: Syntax) -> Syntax:
    return item if item.kind == "sort" else Syntax("sort", (True, True), [item])


STAR = Syntax("star", Name(()))


class Grouping(NamedTuple):
    keys: Sequence[Syntax]
    sets: Sequence[Sequence[int]] | None = None  # For ROLLUP, CUBE and GROUPING SETS: positions in `keys`.
    by_all: bool = False


def rollup_sets(count: int) -> list[list[int]]:
    return [list(range(size)) for size in range(count, -1, -1)]


def cube_sets(count: int) -> list[list[int]]:
    return [[at for at in range(count) if not left_out >> (count - 1 - at) & 1] for left_out in range(1 << count)]


class Relation(NamedTuple):
    """A part of a FROM clause.

    | kind     | value                                                    | inputs
    | table    | the parts of its name                                    |
    | query    | a Query                                                  |
    | values   | rows of expressions                                      |
    | function | a call                                                   |
    | alias    | the name, and names for the columns                      | one
    | join     | its kind; a condition, a list of names or "natural"; whether it is lateral | two
    | view     | LATERAL VIEW's call, whether it is OUTER, the name, the columns' names | one
    | pivot    | the aggregates, the column, the values                   | one
    | unpivot  | the value's name, the variable's name, the columns, whether nulls stay | one
    | sample   | "rows" or "percent", the amount, the seed                | one
    """

    kind: str
    value: Any
    inputs: Sequence[Relation] = ()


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
    hints: Sequence[Syntax] = ()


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


@dataclasses.dataclass
class Query:
    body: Body
    common_tables: Sequence[CommonTable] = ()
    order: Sequence[Syntax] = ()
    distribute: Sequence[Syntax] = ()
    sort_within: Sequence[Syntax] = ()
    limit: Syntax | None = None
    offset: Syntax | None = None


Body = Union[Select, SetOperation, Query]
