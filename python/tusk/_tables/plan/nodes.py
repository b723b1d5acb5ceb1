"""The operators of a plan. Each has all the columns of its inputs, unless it says otherwise; unused ones cost nothing.

Sorting and partitioning are no operators. They are a node's Layout, and Sail is asked to sort only where somebody
depends on the order: at a limit, at the result, before first() and collect_list().
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from tusk._tables.plan.expressions import Expr, PythonFunction, SortKey

if TYPE_CHECKING:
    from tusk._tables.plan.sources import Source


class Layout(NamedTuple):
    """The order and the partitions in which Spark would have the rows, as columns that the program does not see."""

    order: tuple[SortKey, ...] = ()
    sorted_by: int = 0  # So many of the first keys are the program's own. The others decide ties.
    # The order is that of the input. It holds at any size; one that is neither this nor sorted, only for small inputs.
    of_input: bool = False
    natural: bool = False  # One thread of Sail gives the rows in this order without a sort.
    partition: Expr | None = None  # Without it the rows are in one partition, or in as many as Sail has tasks.
    partitions: int = 1
    chosen: bool = False  # The program has asked for these partitions.
    sorted_within: tuple[SortKey, ...] = ()

    def keys(self, small: bool) -> tuple[SortKey, ...]:
        return self.order if small or self.of_input else self.order[: self.sorted_by]

    def columns(self, small: bool = True) -> list[Expr]:
        partition = [self.partition] if self.partition is not None and (small or self.chosen or self.of_input) else []
        return [*(key.expr for key in (*self.keys(small), *self.sorted_within)), *partition]


class Node:
    def __init__(
        self, children: Sequence[Node], layout: Layout, made: Iterable[Expr], uses: Iterable[Expr], keeps: bool = True
    ) -> None:
        self.children, self.layout, self.uses = tuple(children), layout, list(uses)
        below = frozenset().union(*(child.columns for child in children))
        self.columns: frozenset[int] = (below if keeps else frozenset()).union(column.value for column in made)
        # A subquery uses these columns of the query around it.
        used = frozenset().union(*(expr.columns for expr in self.uses), *(child.outer for child in children))
        self.outer: frozenset[int] = used - below
        self.caches: list[Any] = []  # The Caches that hold columns of this node.

    def inputs(self) -> Iterator[Node]:
        """Gives the children, and the plans of subqueries."""
        yield from self.children
        yield from (part.value[1] for expr in self.uses for part in expr.parts("subquery"))


class Scan(Node):
    def __init__(self, source: Source, outputs: Sequence[Expr], position: Expr, partition: Expr, file: Expr) -> None:
        self.source, self.outputs, self.position, self.partition, self.file = source, outputs, position, partition, file
        layout = Layout((SortKey(position),), 0, True, True, partition, source.partitions())
        super().__init__((), layout, [*outputs, position, partition, file], ())


class Compute(Node):
    """Adds columns. A window or a volatile function is always a whole expression here, and never part of one."""

    def __init__(self, child: Node, values: Sequence[tuple[Expr, Expr]], layout: Layout | None = None) -> None:
        self.values = list(values)
        super().__init__([child], layout or child.layout, (pair[0] for pair in values), (pair[1] for pair in values))


class Renumber(Node):
    """Has the input's columns under new numbers only, so that a table can be joined with itself."""

    def __init__(self, child: Node, values: Sequence[tuple[Expr, Expr]], layout: Layout) -> None:
        self.values = list(values)
        super().__init__([child], layout, (pair[0] for pair in values), (), keeps=False)


class Filter(Node):
    def __init__(self, child: Node, condition: Expr) -> None:
        self.condition = condition
        super().__init__([child], child.layout, (), [condition])


class Limit(Node):
    def __init__(self, child: Node, count: int | None, skip: int = 0) -> None:
        self.count, self.skip = count, skip
        layout = child.layout
        super().__init__([child], Layout(layout.order, layout.sorted_by, layout.of_input, natural=True), (), ())


class Explode(Node):
    """Makes a row of each element of an array."""

    def __init__(self, child: Node, array: Expr, outer: bool, position: Expr, element: Expr) -> None:
        self.array, self.keeps_empty, self.position, self.element = array, outer, position, element
        layout = child.layout
        order = (*layout.order, SortKey(position)) if layout.order else ()
        super().__init__([child], layout._replace(order=order), [position, element], [array])


class Join(Node):
    """`how` is inner, left, right, full, semi or anti."""

    def __init__(self, left: Node, right: Node, how: str, condition: Expr | None, layout: Layout) -> None:
        self.how, self.condition = how, condition
        super().__init__([left, right], layout, (), [] if condition is None else [condition])
        self.lateral = bool(right.outer & left.columns)
        if how in ("semi", "anti"):
            self.columns = left.columns


class Aggregate(Node):
    """Has its keys, which are columns of the input, and a column for each aggregate function."""

    def __init__(self, child: Node, keys: Sequence[Expr], values: Sequence[tuple[Expr, Expr]]) -> None:
        self.keys, self.values = list(keys), list(values)
        made = [*keys, *(pair[0] for pair in values)]
        super().__init__([child], Layout(), made, (pair[1] for pair in values), keeps=False)


class Union(Node):
    """`sides` has, for each input, its columns in the order of `outputs`."""

    def __init__(
        self, children: Sequence[Node], sides: Sequence[Sequence[Expr]], outputs: Sequence[Expr], layout: Layout
    ) -> None:
        self.sides, self.outputs = sides, outputs
        super().__init__(children, layout, outputs, (), keeps=False)


class PythonInput(NamedTuple):
    node: Node
    columns: Sequence[Expr]
    names: Sequence[str]  # The function sees the columns under these.
    keys: Sequence[Expr] = ()


class Python(Node):
    """A Python function over "partitions", "groups", or "cogroups" of two inputs."""

    def __init__(self, over: str, function: PythonFunction, sides: Sequence[PythonInput], outputs: Sequence[Expr]):
        self.over, self.function, self.sides, self.outputs = over, function, sides, outputs
        super().__init__([side.node for side in sides], Layout(natural=True), outputs, (), keeps=False)


def all_nodes(root: Node, enter: Any = lambda node: True) -> Iterator[Node]:
    """Gives each node once, and goes below those for which `enter` is true."""
    seen, left = {id(root)}, [root]
    while left:
        yield (node := left.pop())
        for below in node.inputs() if enter(node) else ():
            if id(below) not in seen:
                seen.add(id(below))
                left.append(below)
