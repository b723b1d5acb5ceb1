"""Turns expressions into columns: select, filter, groups and sorts."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from pyspark.sql import types as T

from tusk._tables.analysis.frames import Field, Frame
from tusk._tables.analysis.resolver import LATERAL_ALIAS, Resolver
from tusk._tables.errors import analysis_error, refusal
from tusk._tables.plan import data_types as D
from tusk._tables.plan import nodes
from tusk._tables.plan.expressions import (
    Expr,
    SortKey,
    aggregate,
    call,
    case,
    column_for,
    field_of,
    literal,
    new_column,
    sail_cast,
    test,
    window,
)
from tusk._tables.plan.nodes import Layout, Node
from tusk._tables.syntax.tree import Syntax

_OWN_OPERATOR = {"window", "volatile", "partition", "row_id", "file", "generator"}
_HASHED = (T.IntegralType, T.StringType, T.BooleanType, T.DoubleType, T.DateType, T.TimestampType, T.DecimalType)


class Item(NamedTuple):
    """An element of a select. A generator may have several names."""

    expr: Expr
    names: Sequence[str] = ()
    metadata: dict | None = None


def item_of(resolver: Resolver, item: Syntax) -> Item:
    if item.kind != "alias":
        return Item(resolver.resolve(item))
    return Item(resolver.resolve(item.args[0]), *item.value)


def items_of(resolver: Resolver, items: Sequence[Syntax]) -> list[Item]:
    """An item may use the aliases before it."""
    found: list[Item] = []
    aliases: list[Field] = []
    resolver = resolver.within(resolver.scope.frame, *resolver.scope.levels, aliases)
    for item in resolver.expanded(items):
        found.append(item_of(resolver, item))
        if found[-1].names:
            aliases.append(Field(found[-1].names[0], found[-1].expr, label=LATERAL_ALIAS))
    return found


def name_of(item: Item) -> str:
    expr = item.expr
    return (
        item.names[0] if item.names else getattr(expr, "given_name", "") or getattr(expr, "cast_of", "") or expr.label
    )


def row_number(keys: Sequence[Expr] = ()) -> Expr:
    """Counts from 0 in the order of the rows, which the translation adds."""
    return call(
        "-", D.LONG, sail_cast(window(Expr("ranking", "row_number", (), D.INT, False), keys, ()), D.LONG), literal(1)
    )


def _place(node: Node, kind: str, small: bool) -> Expr:
    partition = node.layout.partition
    if kind == "file":
        scans = [
            each for each in nodes.all_nodes(node) if isinstance(each, nodes.Scan) and each.file.value in node.columns
        ]
        if not scans and any(isinstance(each, nodes.Renumber) for each in nodes.all_nodes(node)):
            raise refusal("input_file_name in this place")
        return scans[0].file if scans else literal("")
    if kind == "partition":
        return partition or (literal(0) if small else Expr("volatile", "spark_partition_id", (), D.INT, False))
    if partition is None or not (small or node.layout.of_input):
        return row_number() if small else Expr("volatile", "monotonically_increasing_id", (), D.LONG, False)
    return call("+", D.LONG, call("*", D.LONG, sail_cast(partition, D.LONG), literal(1 << 33)), row_number([partition]))


def _windowed(layout: Layout, expr: Expr) -> Layout:
    """A window leaves the rows in the order of its keys."""
    shape, keys = expr.value, expr.args[1:]
    order = [
        *map(SortKey, keys[: shape.partition_keys]),
        *(SortKey(k, *d) for k, d in zip(keys[shape.partition_keys :], shape.directions)),
    ]
    if not shape.directions and expr.args[0].kind == "ranking":
        return layout._replace(natural=False)
    return Layout((*order, *layout.order))


class Columns:
    """Adds operators to a node until expressions are plain columns of it."""

    def __init__(self, node: Node, small: bool) -> None:
        self.node, self._small = node, small
        self._known: dict[Expr, Expr] = {}

    def of(self, exprs: Sequence[Expr], always_new: Sequence[bool] = ()) -> list[Expr]:
        exprs = [self.plain(expr) for expr in exprs]
        fresh = [*always_new, *[False] * len(exprs)]
        own = [expr.kind == "column" and expr.value in self.node.columns and not new for expr, new in zip(exprs, fresh)]
        columns = [expr if is_own else column_for(expr) for expr, is_own in zip(exprs, own)]
        if values := [(column, expr) for column, expr in zip(columns, exprs) if column is not expr]:
            self.node = nodes.Compute(self.node, values)
        return columns

    def plain(self, expr: Expr) -> Expr:
        """Moves the parts that need an operator of their own into one."""
        if not expr.kinds & (_OWN_OPERATOR | {"aggregate", "ranking", "grouping"}):
            return expr
        if expr.kind in ("aggregate", "ranking", "grouping"):
            condition = "WINDOW_FUNCTION_WITHOUT_OVER_CLAUSE" if expr.kind == "ranking" else "INVALID_WHERE_CONDITION"
            raise analysis_error(
                condition, f"{expr.label or expr.value} needs a window or a grouping, and has none here."
            )
        if expr.kind not in _OWN_OPERATOR:
            return expr.with_args([self.plain(arg) for arg in expr.args])
        if expr not in self._known:
            self._known[expr] = self._lifted(expr)
        return self._known[expr].but(label=expr.label, nullable=expr.nullable)

    def _lifted(self, expr: Expr) -> Expr:
        if "variable" in expr.kinds and expr.kind != "generator":
            raise refusal(f"{expr.label} inside a lambda")
        if expr.kind == "generator":
            return self.exploded(expr)[1]
        if expr.kind == "window":
            function = expr.args[0]
            function = function.with_args(
                [arg if arg.kind == "literal" else self.of([arg])[0] for arg in function.args]
            )
            expr = expr.with_args([function, *self.of(expr.args[1:])])
            layout = _windowed(self.node.layout, expr)
        elif expr.kind == "volatile":
            expr, layout = expr.with_args([self.plain(arg) for arg in expr.args]), self.node.layout
        else:
            return self.of([_place(self.node, expr.kind, self._small)])[0]
        self.node = nodes.Compute(self.node, [(column := column_for(expr), expr)], layout)
        return column

    def exploded(self, generator: Expr) -> tuple[Expr, Expr]:
        (array,), outer = self.of(generator.args), generator.value.outer
        position, element = (
            new_column(D.INT, outer, "pos"),
            new_column(generator.type, outer or array.type.containsNull, "col"),
        )
        self.node = nodes.Explode(self.node, array, outer, position, element)
        return position, element


def _generated(columns: Columns, item: Item) -> list[Item]:
    (position, element), shape = columns.exploded(item.expr), item.expr.value
    found = (
        [("col", element)]
        if shape.flat
        else [(name, field_of(element, at)) for at, name in enumerate(element.type.names)]
    )
    found = [("pos", position), *found] if shape.numbered else found
    if item.expr.label == "window":
        found = [("window", element.but(nullable=False))]
    if item.names and len(item.names) != len(found):
        raise analysis_error(
            "UDTF_ALIAS_NUMBER_MISMATCH",
            f"{item.expr.label} gives {len(found)} columns, and has {len(item.names)} names.",
        )
    return [Item(expr, [name]) for (_, expr), name in zip(found, item.names or [name for name, _ in found])]


def columns_of(resolver: Resolver, frame: Frame) -> Columns:
    return Columns(frame.node, resolver.session.executor.is_small(frame.node))


def project(resolver: Resolver, frame: Frame, items: Sequence[Item]) -> Frame:
    if any(has_aggregate(item.expr) for item in items):
        groups = Groups(resolver, frame, [])
        items = [
            item._replace(
                expr=groups.after(item.expr), names=item.names or [name_of(item)] * (item.expr.kind != "generator")
            )
            for item in items
        ]
        frame = groups.frame()
    columns = columns_of(resolver, frame)
    items = [
        each for item in items for each in (_generated(columns, item) if item.expr.kind == "generator" else [item])
    ]
    kept = [None if item.names else getattr(item.expr, "field", None) for item in items]
    made = columns.of([item.expr for item in items], [field is None for field in kept])
    fields = []
    for item, field, column in zip(items, kept, made):
        name, source = name_of(item), getattr(item.expr, "field", None)
        metadata = item.metadata if item.metadata is not None else source and source.metadata
        column = Expr("column", column.value, (), column.type, column.nullable, name)
        fields.append(
            field._replace(name=name, column=column)
            if field
            else Field(name, column, (), metadata, label=item.expr.label)
        )
    return frame.showing(fields, columns.node)


def filtered(resolver: Resolver, frame: Frame, condition: Expr) -> Frame:
    columns = columns_of(resolver, frame)
    condition = columns.plain(condition)
    return frame.over(nodes.Filter(columns.node, condition))


def with_layout(frame: Frame, node: Node, layout: Layout) -> Frame:
    return frame.over(nodes.Compute(node, [], layout))


def sort(resolver: Resolver, frame: Frame, keys: Sequence[SortKey], whole: bool = True) -> Frame:
    columns, before = columns_of(resolver, frame), frame.node.layout
    if bad := [key.expr for key in keys if D.contains(key.expr.type, T.MapType)]:
        raise analysis_error(
            "DATATYPE_MISMATCH.INVALID_ORDERING_TYPE", f'"{bad[0].label}" is a map, and maps have no order.'
        )
    order = tuple(key._replace(expr=column) for key, column in zip(keys, columns.of([key.expr for key in keys])))
    if whole:
        return with_layout(frame, columns.node, Layout((*order, *before.order), len(order)))
    first = () if before.partition is None else (SortKey(before.partition),)
    layout = before._replace(
        order=(*first, *order, *before.order), sorted_by=0, of_input=False, natural=False, sorted_within=order
    )
    return with_layout(frame, columns.node, layout)


def partition_of(resolver: Resolver, keys: Sequence[Expr], count: int) -> Expr:
    return resolver.sql(f"pmod($0, {count})", resolver.call("hash", *keys))


def repartition(resolver: Resolver, frame: Frame, count: int | None, keys: Sequence[SortKey | Expr] = ()) -> Frame:
    """Without a count Spark merges small partitions, which leaves one for a small input."""
    columns, wanted = (
        columns_of(resolver, frame),
        count or int(resolver.session.settings["spark.sql.shuffle.partitions"]),
    )
    if not keys:
        partition = resolver.sql(f"(monotonically_increasing_id() % {wanted})::int")
    elif getattr(keys[0], "is_partition", False):
        partition = resolver.sql(f"pmod(coalesce($0, 0), {wanted})::int", keys[0])  # type: ignore[arg-type]
    elif isinstance(keys[0], SortKey):
        rank = window(Expr("ranking", "rank", (), D.INT, False), [], keys)  # type: ignore[arg-type]
        partition = resolver.sql(f"((($0::bigint - 1) * {wanted}) div count(*) OVER ())::int", sail_cast(rank, D.INT))
    else:
        partition = partition_of(resolver, keys, wanted)  # type: ignore[arg-type]
    (column,) = columns.of([partition], [True])
    layout = Layout((SortKey(column), *frame.node.layout.order), partition=column, partitions=wanted, chosen=True)
    if count is None and resolver.session.executor.is_small(frame.node):
        layout = Layout(layout.order)
    return with_layout(frame, columns.node, layout)


def coalesce(resolver: Resolver, frame: Frame, count: int) -> Frame:
    columns, layout = columns_of(resolver, frame), frame.node.layout
    if layout.partition is None and count > 1 or count >= layout.partitions > 1:
        return (
            frame
            if resolver.session.executor.is_small(frame.node) or layout.partition
            else repartition(resolver, frame, count)
        )
    merged = (
        literal(0)
        if count == 1 or layout.partition is None
        else resolver.sql(f"((($0 + 1L) * {count} - 1) div {layout.partitions})::int", layout.partition)
    )
    (column,) = columns.of([merged], [True])
    return with_layout(
        frame, columns.node, layout._replace(partition=column, partitions=min(count, layout.partitions), chosen=True)
    )


def has_aggregate(expr: Expr) -> bool:
    if expr.kind == "window":
        return any(map(has_aggregate, [*expr.args[0].args, *expr.args[1:]]))
    return expr.kind == "aggregate" or "aggregate" in expr.kinds and any(map(has_aggregate, expr.args))


class Groups:
    """A grouping under construction. `after` says what an expression is in its result, and `frame` ends it."""

    def __init__(
        self, resolver: Resolver, frame: Frame, keys: Sequence[Expr], sets: Sequence[Sequence[int]] | None = None
    ):
        self._resolver, self._input, self._columns = resolver, frame, columns_of(resolver, frame)
        self._exprs, self._keys = list(keys), self._columns.of(keys)
        self._aggregates: dict[Expr, Expr] = {}
        self._set: Expr | None = None
        self._extra_keys: list[Expr] = []
        if sets is not None:  # Each row is repeated for each set, with nulls for the keys that the set lacks.
            masks = [sum(1 << len(keys) - 1 - at for at in range(len(keys)) if at not in each) for each in sets]
            array = resolver.call("array", *(literal(mask, D.LONG) for mask in masks))
            position, self._set = self._columns.exploded(resolver.call("explode", array))
            self._keys = self._columns.of(
                [case(test("==", self._lacks(at), literal(0, D.BYTE)), key) for at, key in enumerate(self._keys)]
            )
            self._extra_keys = [self._set, *[position] * (len(set(masks)) < len(masks))]

    def _lacks(self, at: int) -> Expr:
        assert self._set is not None
        return self._resolver.sql(f"(shiftright($0, {len(self._exprs) - 1 - at}) & 1)::tinyint", self._set).but(
            nullable=False
        )

    def after(self, expr: Expr) -> Expr:
        found = self._after(expr)
        return (
            expr
            if found is expr
            else found.but(label=expr.label, **{key: getattr(expr, key, "") for key in ("given_name", "cast_of")})
        )

    def _after(self, expr: Expr) -> Expr:
        if (
            expr in self._exprs
            and not expr.is_constant
            or expr in self._exprs
            and self._set is not None
            and expr.kind != "literal"
        ):
            key = self._keys[self._exprs.index(expr)]
            return key if key == expr else key.but(field=None)
        if expr.kind == "aggregate":
            if any(map(has_aggregate, expr.args)):
                raise analysis_error(
                    "NESTED_AGGREGATE_FUNCTION", f"{expr.label} has an aggregate function in its argument."
                )
            return self._aggregates.setdefault(expr, column_for(expr))
        if expr.kind == "grouping":
            if self._set is None or not set(expr.args) <= set(self._exprs):
                raise analysis_error(
                    "UNSUPPORTED_GROUPING_EXPRESSION", f"{expr.label} needs the keys of a rollup or a cube."
                )
            return self._lacks(self._exprs.index(expr.args[0])) if expr.type == D.BYTE else self._set
        if expr.kind == "column" and expr.value in self._input.node.columns:
            text = f'The non-aggregating expression "{expr.label}" is based on columns which are not participating in the GROUP BY clause.'
            raise analysis_error("MISSING_AGGREGATION" if self._exprs else "MISSING_GROUP_BY", text)
        if expr.kind == "window":
            function = expr.args[0].with_args([self._after(arg) for arg in expr.args[0].args])
            return expr.with_args([function, *map(self._after, expr.args[1:])])
        return expr.with_args([self._after(arg) for arg in expr.args])

    def key(self, at: int) -> Expr:
        return self._keys[at]

    def frame(self) -> Frame:
        # Sail cannot tell two functions apart whose arguments differ only in a cast, so each argument is a column.
        args = list(
            {arg: None for expr in self._aggregates for arg in expr.args if not arg.is_constant or arg.kind == "cast"}
        )
        columns = dict(zip(args, self._columns.of(args)))
        values = [
            (column, expr.with_args([columns.get(arg, arg) for arg in expr.args]))
            for expr, column in self._aggregates.items()
        ]
        keys, node = list(dict.fromkeys([*self._keys, *self._extra_keys])), self._columns.node
        in_python = any(not isinstance(expr.value[0], str) for _, expr in values)  # Sail runs no others beside these.
        if not keys or in_python or not all(isinstance(key.type, _HASHED) for key in keys):
            return Frame(nodes.Aggregate(node, keys, values), [], [self._input])
        # Spark's groups come by the first partition that has them, then by their hash, then by their first row.
        layout = node.layout
        plain = len(layout.order) == 1 and layout.order[0].ascending and not layout.sorted_by
        first = [
            layout.partition or literal(0),
            layout.order[0].expr if plain else row_number() if layout.order else literal(0),
        ]
        firsts = [(column_for(each), aggregate("min", each.type, each)) for each in self._columns.of(first)]
        node = nodes.Aggregate(self._columns.node, keys, [*values, *firsts])
        bucket = partition_of(
            self._resolver, keys, int(self._resolver.session.settings["spark.sql.shuffle.partitions"])
        )
        order = [firsts[0][0], column := column_for(bucket), firsts[1][0]]
        if any(isinstance(expr.type, T.StringType) for _, expr in values):  # These it aggregates by sorting.
            order = keys
        return Frame(nodes.Compute(node, [(column, bucket)], Layout(tuple(map(SortKey, order)))), [], [self._input])


def grouped(
    resolver: Resolver,
    frame: Frame,
    keys: Sequence[Item],
    values: Sequence[Item],
    sets: Sequence[Sequence[int]] | None = None,
) -> Frame:
    groups = Groups(resolver, frame, [key.expr for key in keys], sets)
    items = [
        key._replace(expr=groups.after(key.expr))
        if groups.key(at) == key.expr
        else Item(groups.key(at), [name_of(key)])
        for at, key in enumerate(keys)
    ]
    items += [value._replace(expr=groups.after(value.expr)) for value in values]
    return project(resolver, groups.frame(), items)


def distinct(resolver: Resolver, frame: Frame, keys: Sequence[Field] | None = None) -> Frame:
    """Of the rows with equal keys the first one stays."""
    chosen = [field.column for field in (frame.fields if keys is None else keys)]
    groups = Groups(resolver, frame, chosen)
    columns = [
        groups.after(c if c in chosen else aggregate("first", c.type, c, literal(False), nullable=c.nullable))
        for c in frame.columns
    ]
    fields = (f._replace(column=column, origin=f.identity) for f, column in zip(frame.fields, columns))
    return Frame(groups.frame().node, fields, [frame])
