"""Turns parsed SQL queries into plans."""

import math
from collections.abc import Mapping, Sequence
from typing import Any

from pyspark.sql import types as T

from tusk._pyspark.errors import analysis_error, error, refusal
from tusk._tables.analysis import projections as P
from tusk._tables.analysis import reshaping
from tusk._tables.analysis.columns import columns_of, row_number
from tusk._tables.analysis.combinations import join, set_operation, union
from tusk._tables.analysis.environment import Environment
from tusk._tables.analysis.frames import Frame
from tusk._tables.analysis.projections import Item
from tusk._tables.analysis.resolver import Resolver
from tusk._tables.analysis.scope import OuterScope, Scope
from tusk._tables.analysis.selects import SelectPlanner, sort_keys, sorted_by_outputs
from tusk._tables.functions.draws import FRESH_SEEDS
from tusk._tables.functions.registry import Call, Function
from tusk._tables.plan import data_types as D
from tusk._tables.plan import expressions as E
from tusk._tables.plan import nodes
from tusk._tables.plan.expressions import SortKey, numbers, struct_of, test
from tusk._tables.sources import Numbers
from tusk._tables.syntax import query_tree as Q
from tusk._tables.syntax import tree
from tusk._tables.syntax.query_tree import CommonTable, Query, Select, SetOperation
from tusk._tables.syntax.tree import Syntax

_BROADCAST_HINTS = ("broadcast", "broadcastjoin", "mapjoin")


def one_row() -> Frame:
    return Frame.of(Numbers(0, 1, 1, 1)).showing([])


def row_count(resolver: Resolver, frame: Frame) -> int:
    ((count,),) = resolver.session.rows(P.project(resolver, frame, [Item(resolver.sql("count(*)"))]))
    return count


def limited(frame: Frame, count: int | None, skip: int = 0) -> Frame:
    if not all(type(each) is int for each in (count or 0, skip)):
        raise analysis_error("INVALID_LIMIT_LIKE_EXPRESSION.DATA_TYPE", "A limit or an offset must be a whole number.")
    if min(count or 0, skip) < 0:
        raise analysis_error("INVALID_LIMIT_LIKE_EXPRESSION.IS_NEGATIVE", "A limit or an offset must not be negative.")
    return frame.over(nodes.Limit(frame.node, count, skip))


def _range(resolver: Resolver, args: Sequence[Syntax]) -> Frame:
    numbers = [resolver.constant(resolver.cast(resolver.resolve(arg), D.LONG)) for arg in args]
    if not 1 <= len(numbers) <= 4 or None in numbers or 0 in numbers[2:]:
        text = (
            "range takes the arguments (end) or (start, end[, step[, numPartitions]]). None may be null, "
            "and the last two may not be 0."
        )
        raise analysis_error("FAILED_FUNCTION_CALL", text)
    if len(numbers) == 1:
        numbers.insert(0, 0)
    defaults = [0, 0, 1, resolver.session.default_parallelism()]
    return Frame.of(Numbers(*numbers, *defaults[len(numbers) :]))


def table_function(resolver: Resolver, call: Syntax) -> Frame:
    resolver = resolver.within(None)
    if isinstance(call, tree.Call) and tree.is_call(call, "range"):
        return _range(resolver, call.args)
    if not isinstance(generator := resolver.resolve(call), E.Generator):
        raise refusal(f"The table function {generator.label}")
    return P.project(resolver, one_row(), [Item(generator)])


def hinted(resolver: Resolver, frame: Frame, name: str, args: Sequence[Syntax]) -> Frame:
    """Applies a hint. Only partitioning and broadcast hints have an effect; other join decisions are based on measured
    sizes."""
    name = name.lower()
    if name in _BROADCAST_HINTS and not args and not frame.node.is_streaming:
        return frame.over(nodes.BroadcastHint(frame.node))
    if name not in ("coalesce", "repartition", "repartition_by_range", "rebalance") or not args:
        return frame
    count = None
    keys = []
    for arg in args:
        value = tree.literal_value(arg)
        if isinstance(value, int):
            count = value
        else:
            keys.append(resolver.within(frame).resolve(tree.name(value) if isinstance(value, str) else arg))
    if name == "coalesce":
        return P.coalesce(resolver, frame, count or 1)
    return P.repartition(resolver, frame, count, [*map(SortKey, keys)] if "range" in name else keys)


def _broadcast_names(hints: Sequence[tree.Call]) -> frozenset[str]:
    tables = (arg for hint in hints if hint.name.lower() in _BROADCAST_HINTS for arg in hint.args)
    return frozenset(table.parts[-1].lower() for table in tables if isinstance(table, tree.Name))


class QueryPlanner:
    _broadcast_names: frozenset[str] = frozenset()  # The tables named in the broadcast hints of the enclosing SELECTs.

    def __init__(
        self,
        session: Environment,
        parameters: Mapping[Any, Syntax] | None,
        tables: Mapping[str, Any] | None = None,
        outer: OuterScope | None = None,
    ):
        """`tables` maps the names defined by WITH clauses to their Frames. These names hide the catalog's tables."""
        self._session, self._parameters, self._tables = session, parameters, dict(tables or {})
        self._resolver = Resolver(
            Scope(session, None, outer=outer), lambda query, scope: self._inside(scope).query(query), parameters
        )

    def _inside(self, outer: OuterScope | None) -> QueryPlanner:
        return QueryPlanner(self._session, self._parameters, self._tables, outer)

    def query(self, query: Query) -> Frame:
        return self._with(query)._ordered(query)

    def _with(self, query: Query) -> QueryPlanner:
        planner = self._inside(self._resolver.scope.outer)
        for table in query.common_tables:
            planner._tables[table.name.lower()] = planner._common_table(table, self._rows_needed(query, table))
        return planner

    def _rows_needed(self, query: Query, table: CommonTable) -> float:
        """Returns how many rows of the recursive `table` are needed: n if the query is `SELECT columns FROM table LIMIT
        n`, and otherwise infinity. Such a limit ends a recursion that would otherwise be endless."""
        items = query.body.items if isinstance(query.body, Select) else []
        plain = Query(Select(items, Q.Table((table.name,)), hints=[]), query.common_tables, limit=query.limit)
        only_columns = all(isinstance(item, (tree.Name, tree.Star)) for item in items)
        count = query.limit and tree.literal_value(query.limit)
        return count if query == plain and only_columns and isinstance(count, int) else math.inf

    def _common_table(self, table: CommonTable, rows_needed: float) -> Frame:
        query = table.query
        name = table.name.lower()
        while isinstance(query.body, Query) and query == Query(query.body):
            query = query.body
        body = query.body
        if not (table.recursive and isinstance(body, SetOperation) and name in Q.table_names(body.right)):
            return self._named(self.query(query), table.columns)
        if body.operator != "union" or not body.keeps_duplicates:
            raise analysis_error("UNION_NOT_SUPPORTED_IN_RECURSIVE_CTE", "A recursive query needs UNION ALL.")
        if query != Query(body, query.common_tables):
            raise refusal("ORDER BY or LIMIT inside a recursive query")
        return self._with(query)._recursion(table, body, rows_needed)

    def _recursion(self, table: CommonTable, body: SetOperation, rows_needed: float) -> Frame:
        settings = self._session.settings
        most_steps = table.most_steps or int(settings["spark.sql.cteRecursionLevelLimit"])
        most_rows = int(settings["spark.sql.cteRecursionRowLimit"])
        steps = [self._stored(self._named(self._body(body.left), table.columns))]
        rows = 0
        while count := row_count(self._resolver, steps[-1].always_parsed()):
            rows += count
            if rows >= rows_needed:
                break
            if len(steps) > most_steps >= 0:
                text = (
                    f"The recursive query {table.name} has not ended after {most_steps} steps: "
                    "increase spark.sql.cteRecursionLevelLimit."
                )
                raise error("SparkException", "RECURSION_LEVEL_LIMIT_EXCEEDED", text)
            if rows > most_rows >= 0:
                text = (
                    f"The recursive query {table.name} has more than {most_rows} rows: "
                    "increase spark.sql.cteRecursionRowLimit."
                )
                raise error("SparkException", "RECURSION_ROW_LIMIT_EXCEEDED", text)
            self._tables[table.name.lower()] = steps[-1]
            steps.append(self._stored(self._named(self._body(body.right), steps[0].names)))
        return union(self._resolver, steps)

    def _stored(self, step: Frame) -> Frame:
        if step.node.outer:
            raise refusal("A recursive query that uses columns of an outer query")
        # Replace the keys that define the row order by one row number, because the join in each step of the recursion
        # would add more keys.
        if len(step.node.layout.order) > 2:
            columns = columns_of(self._resolver, step)
            (rank,) = columns.of([row_number()])
            step = P.with_layout(step, columns.node, nodes.Layout((SortKey(rank),)))
        return self._session.checkpoint(step)

    def _named(self, frame: Frame, names: Sequence[str]) -> Frame:
        if names and len(names) != len(frame.fields):
            raise analysis_error(
                "ASSIGNMENT_ARITY_MISMATCH", f"There are {len(names)} names for {len(frame.fields)} columns."
            )
        return frame.renamed(names) if names else frame

    def _number(self, item: Syntax | None) -> Any:
        return item and self._resolver.constant(self._resolver.resolve(item))

    def _ordered(self, query: Query) -> Frame:
        if isinstance(query.body, Select):
            frame = self._select(query.body, query.order)
        else:
            frame = self._body(query.body)
            frame = sorted_by_outputs(self._resolver, frame, query.order) if query.order else frame
        resolver = self._resolver.within(frame, frame.fields, frame.hidden)
        if query.distribute:
            frame = P.repartition(resolver, frame, None, [*map(resolver.resolve, query.distribute)])
        if query.sort_within:
            frame = P.sort(resolver, frame, sort_keys(resolver, query.sort_within, frame.columns), whole=False)
        if query.limit or query.offset:
            frame = limited(frame, self._number(query.limit), self._number(query.offset) or 0)
        return Frame(frame.node, frame.fields, [frame], frame.hidden)

    def _body(self, body: Q.Body) -> Frame:
        if isinstance(body, SetOperation):
            return set_operation(
                self._resolver, body.operator, self._body(body.left), self._body(body.right), body.keeps_duplicates
            )
        return self.query(body) if isinstance(body, Query) else self._select(body, ())

    def _select(self, select: Select, order: Sequence[tree.SortOrder]) -> Frame:
        outer_names = self._broadcast_names
        self._broadcast_names = outer_names | _broadcast_names(select.hints)
        source = one_row() if select.source is None else self._relation(select.source)
        self._broadcast_names = outer_names
        frame = SelectPlanner(self._resolver, source, select).plan(order)
        for hint in select.hints:
            frame = hinted(self._resolver, frame, hint.name, hint.args)
        return frame

    def _relation(self, relation: Q.Relation) -> Frame:
        match relation:
            case Q.Table():
                return self._with_hint(self._table(relation), relation.parts[-1])
            case Q.DerivedTable():
                frame = self.query(relation.query)
                return frame if relation.keeps_qualifiers else frame.aliased()
            case Q.Values():
                return self._values(relation.rows)
            case Q.TableFunction():
                return table_function(self._resolver, relation.call)
            case Q.Aliased():
                frame = self._named(self._relation(relation.input), relation.columns)
                return self._with_hint(frame, relation.name).aliased(relation.name)
            case Q.Join():
                return self._join(relation)
            case Q.LateralView():
                return self._lateral_view(relation)
            case Q.Pivot():
                return self._pivot(relation)
            case Q.Unpivot():
                return self._unpivot(relation)
            case Q.Extension():
                frame = self._relation(relation.input)
                return relation.plan(self._resolver.within(frame), frame)
        assert isinstance(relation, Q.Sample)
        return self._sample(relation)

    def _with_hint(self, frame: Frame, name: str) -> Frame:
        return hinted(self._resolver, frame, "broadcast", ()) if name.lower() in self._broadcast_names else frame

    def _reader_option(self, key: str, value: Syntax) -> tuple[str, str]:
        text = self._number(tree.Cast(value, D.STRING))
        if key in Q.FEED_BOUNDS:
            if text is None:
                message = f"The {key} version or time of table_changes is NULL. Give it a value."
                raise error("IllegalArgumentException", "DELTA_CDC_READ_NULL_RANGE_BOUNDARY", message)
            kind = self._resolver.resolve(value).type
            key += "version" if isinstance(kind, T.IntegralType) else "timestamp"
        return key, str(text)

    def _table(self, table: Q.Table) -> Frame:
        parts = table.parts
        options = dict(self._reader_option(key, value) for key, value in table.options)
        known = self._tables.get(parts[0].lower()) if len(parts) == 1 and not options else None
        frame = known or self._session.table(parts, options)
        if outer := self._resolver.scope.outer:
            if len(outer.values(frame.node.outer)) < len(frame.node.outer):
                raise refusal("A correlated WITH query inside a nested subquery")
            frame = frame.renumbered()
        defaults = "spark_catalog", self._session.current_database()
        return frame.aliased(*defaults[: max(3 - len(parts), 0)], *parts)

    def _values(self, rows: Sequence[Sequence[Syntax]]) -> Frame:
        resolver = self._resolver.within(None)
        if len({len(row) for row in rows}) > 1:
            text = "The rows of VALUES have different lengths."
            raise analysis_error("INVALID_INLINE_TABLE.NUM_COLUMNS_MISMATCH", text)
        names = [item.names[0] if isinstance(item, tree.Alias) else f"col{at}" for at, item in enumerate(rows[0], 1)]
        columns = [[resolver.resolve(item) for item in column] for column in zip(*rows)]
        columns = [Call(resolver, Function("values"), column).widened(column) for column in columns]
        structs = [struct_of(names, row) for row in zip(*columns)]
        return P.project(resolver, one_row(), [Item(resolver.call("inline", resolver.call("array", *structs)))])

    def _join(self, clause: Q.Join) -> Frame:
        named = clause.right if isinstance(clause.right, Q.Aliased) else Q.Aliased(clause.right, "")
        if clause.lateral and clause.on is None and clause.how == "inner":
            if isinstance(named.input, Q.TableFunction) and not tree.is_call(named.input.call, "range"):
                return self._lateral_view(
                    Q.LateralView(clause.left, named.input.call, False, named.name, named.columns)
                )
        left = self._relation(clause.left)
        outer = OuterScope(self._resolver.within(left).scope) if clause.lateral else None
        planner = self._inside(outer) if outer else self
        right = planner._relation(clause.right)
        on = clause.on
        if clause.natural:
            fold = self._session.settings.fold
            on = [name for name in left.names if fold(name) in map(fold, right.names)]
        return join(self._resolver, left, right, clause.how, on, outer)

    def _lateral_view(self, view: Q.LateralView) -> Frame:
        frame = self._relation(view.input)
        generator = self._resolver.within(frame).resolve(view.call)
        if not isinstance(generator, E.Generator):
            raise analysis_error(
                "UNSUPPORTED_GENERATOR.NOT_GENERATOR",
                f"{generator.label} is not a generator function, such as explode.",
            )
        generator = E.Generator(generator.array, view.outer or generator.outer, generator.numbered, generator.flat)
        made = P.project(self._resolver, frame, [Item(generator, view.columns)]).aliased(view.name)
        return Frame(made.node, [*frame.fields, *made.fields], [frame])

    def _pivot(self, pivot: Q.Pivot) -> Frame:
        frame = self._relation(pivot.input)
        resolver = self._resolver.within(frame)
        aggregates = P.items_of(resolver, pivot.aggregates)
        column = P.item_of(resolver, pivot.column)
        keys = _other_columns(frame, [*aggregates, column])
        return reshaping.pivot(resolver, frame, keys, column.expr, P.items_of(resolver, pivot.values), aggregates)

    def _unpivot(self, unpivot: Q.Unpivot) -> Frame:
        frame = self._relation(unpivot.input)
        resolver = self._resolver.within(frame)
        values = P.items_of(resolver, unpivot.columns)
        names = [unpivot.variable_name, unpivot.value_name]
        frame = reshaping.unpivot(resolver, frame, _other_columns(frame, values), values, names)
        return frame if unpivot.keeps_nulls else P.filtered(resolver, frame, test("isnotnull", frame.columns[-1]))

    def _sample(self, sample: Q.Sample) -> Frame:
        frame = self._relation(sample.input)
        if not sample.in_percent:
            return limited(frame, self._number(sample.amount))
        fraction = (self._number(tree.Cast(sample.amount, D.DOUBLE)) or 0.0) / 100
        seed = FRESH_SEEDS.take() if sample.seed is None else sample.seed
        return reshaping.sample(self._resolver, frame, 0.0, fraction, seed, False, False)


def _other_columns(frame: Frame, used: Sequence[Item]) -> list[Item]:
    taken = numbers(item.expr for item in used)
    return [Item(field.column, [field.name]) for field in frame.fields if field.column.number not in taken]
