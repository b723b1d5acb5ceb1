"""Parses Spark SQL queries into the nodes of query_tree.py."""

import itertools
from collections.abc import Callable
from typing import Any

from tusk._pyspark.errors import analysis_error, refusal
from tusk._tables.syntax import query_tree as Q
from tusk._tables.syntax import tree
from tusk._tables.syntax.expression_parser import ExpressionParser
from tusk._tables.syntax.query_tree import Body, CommonTable, Grouping, Query, Relation, Select, SetOperation
from tusk._tables.syntax.tree import Syntax

_JOINS = {
    **{words: "inner" for words in ("JOIN", "INNER JOIN", "CROSS JOIN")},
    **{f"{side}{outer} JOIN": side.lower() for side in ("LEFT", "RIGHT", "FULL") for outer in ("", " OUTER")},
    **{f"{left}{kind} JOIN": kind.lower() for left in ("", "LEFT ") for kind in ("SEMI", "ANTI")},
}
_TIME_TRAVEL = {
    **dict.fromkeys(("VERSION", "SYSTEM_VERSION"), "versionasof"),
    **dict.fromkeys(("TIMESTAMP", "SYSTEM_TIME"), "timestampasof"),
}


def _change_feed(call: Any) -> Q.Table:
    """Turns table_changes('name', first, last) into a read of that table with the options for its change feed."""
    name = tree.literal_value(call.args[0]) if len(call.args) in (2, 3) else None
    if not isinstance(name, str):
        text = f"{call.name} takes a table's name as a string, a first version or time, and optionally a last one."
        raise analysis_error("INCORRECT_NUMBER_OF_ARGUMENTS", text)
    options = ("readchangefeed", tree.constant(True)), *zip(Q.FEED_BOUNDS, call.args[1:])
    return Q.Table(("delta", name) if call.name.lower().endswith("path") else parse_name(name), options)


class QueryParser(ExpressionParser):
    def query(self) -> Query:
        tables = self.common_tables()
        query = self._ordered(self._set_operations())
        while self.accept("|>"):
            query = self._pipe_operator(query)
        query.common_tables = tables
        return query

    def _ordered(self, body: Body) -> Query:
        query = Query(body)
        if self.accept("ORDER BY"):
            query.order = self.separated(self.sort_key)
        if word := self.accept("DISTRIBUTE BY", "CLUSTER BY"):
            query.distribute = self.separated(self.expression)
            query.sort_within = [tree.SortOrder(key) for key in query.distribute if word == "CLUSTER BY"]
        if self.accept("SORT BY"):
            query.sort_within = self.separated(self.sort_key)
        if isinstance(query.body, Select):
            self._windows(query.body)
        if self.accept("LIMIT") and not self.accept("ALL"):
            query.limit = self.expression()
        if self.accept("OFFSET"):
            query.offset = self.expression()
        return query

    def _pipe_operator(self, before: Query) -> Query:
        """Parses the pipe operator after |> into an ordinary query over `before`."""
        source: Relation = Q.DerivedTable(before, keeps_qualifiers=True)
        if self.sees("SELECT"):
            return self._ordered(self._select(source))
        if self.accept("AGGREGATE"):
            return self._pipe_aggregate(source)
        if self.peek().key in ("UNION", "INTERSECT", "EXCEPT", "MINUS"):
            return self._ordered(self._set_operation(before, self._term))
        select = Select([tree.STAR], source)
        if self.accept("EXTEND"):
            select.items = [tree.STAR, *self.separated(self.named_expression)]
        elif self.accept("WHERE"):
            select.where = self.expression()
        elif word := self.accept("SET", "DROP"):
            for star in self.separated(self._assignment if word == "SET" else self._dropped):
                select.source = Q.DerivedTable(Query(Select([star], select.source)))
        elif self.peek().key in ("AS", "TABLESAMPLE"):
            select.source = self._aliased(self._sampled(source))
        else:
            select.source = self._joins(source)
        return self._ordered(select)

    def _assignment(self) -> Syntax:
        column = self.before(self.identifier, "=")
        return tree.Star(tree.name(), replacing=tree.alias(self.expression(), column))

    def _dropped(self) -> Syntax:
        return tree.Star(tree.name(), without=(tree.Name(self.dotted_name()),))

    def _pipe_aggregate(self, source: Relation) -> Query:
        values = [] if self.sees("GROUP BY") else self.separated(self.named_expression)
        keys = self.separated(self.named_expression) if self.accept("GROUP BY") else []
        if any(type(tree.literal_value(key)) is int for key in keys):
            raise refusal("Grouping by column position in the pipe operator AGGREGATE")
        positions = [tree.constant(at + 1) for at in range(len(keys))]
        return self._ordered(Select([*keys, *values], source, grouping=Grouping(positions)))

    def common_tables(self) -> list[CommonTable]:
        def table() -> CommonTable:
            name = self.identifier()
            columns = self.listed(self.identifier) if self.sees("(") and not self.sees_query(1) else []
            most_steps = self.integer() if self.accept("MAX RECURSION LEVEL") else None
            self.accept("AS")
            return CommonTable(name, columns, self.enclosed(self.query), word == "WITH RECURSIVE", most_steps)

        word = self.accept("WITH RECURSIVE", "WITH")
        return self.separated(table) if word else []

    def _set_operations(self) -> Body:
        left = self._intersections()
        while self.peek().key in ("UNION", "EXCEPT", "MINUS"):
            left = self._set_operation(left, self._intersections)
        return left

    def _intersections(self) -> Body:
        left = self._term()
        while self.sees("INTERSECT"):
            left = self._set_operation(left, self._term)
        return left

    def _set_operation(self, left: Body, right: Callable[[], Body]) -> Body:
        operator = self.next().key.lower().replace("minus", "except")
        keeps_duplicates = self.accept("ALL", "DISTINCT") == "ALL"
        return SetOperation(operator, keeps_duplicates, left, right())

    def _term(self) -> Body:
        if self.sees("("):
            return self.enclosed(self.query)
        if self.accept("TABLE") or self.sees("VALUES"):
            return Select([tree.STAR], self.table())
        source = self._from() if self.accept("FROM") else None
        if source is not None and not self._sees_select():
            return Select([tree.STAR], source)
        return self._select(source)

    def _sees_select(self) -> bool:
        return self.sees("SELECT")

    def _select(self, source: Relation | None) -> Select:
        self.expect("SELECT")
        hints = []
        while self.accept("/*+"):
            while not self.accept("* /"):
                hint = self.identifier()
                hints.append(tree.call(hint, *(self.listed(self.expression) if self.sees("(") else ())))
                self.accept(",")
        if self.sees("TRANSFORM (") and any(token.key == "USING" for token in self.tokens[self.at :]):
            raise refusal("SELECT TRANSFORM ... USING")
        distinct = self.peek(1).key not in (",", "FROM") and self.accept("DISTINCT", "ALL") == "DISTINCT"
        items = self.separated(self.named_expression)
        return self._select_clauses(Select(items, source, distinct, hints=hints))

    def _select_clauses(self, select: Select) -> Select:
        if select.source is None and self.accept("FROM"):
            select.source = self._from()
        if self.sees("LATERAL VIEW"):
            select.source = self._lateral_views(select.source or Q.DerivedTable(Query(Select([], None))))
        if self.accept("WHERE"):
            select.where = self.expression()
        if self.accept("GROUP BY"):
            select.grouping = self._grouping()
        if self.accept("HAVING"):
            select.having = self.expression()
        self._windows(select)
        if self.accept("QUALIFY"):
            select.qualify = self.expression()
        return select

    def _windows(self, select: Select) -> None:
        def definition() -> None:
            name = self.before(self.identifier, "AS")
            window = self.window()
            if isinstance(window, str) and window.lower() not in select.windows:
                raise analysis_error("MISSING_WINDOW_SPECIFICATION", f"The window {window} is not defined.")
            select.windows[name.lower()] = select.windows[window.lower()] if isinstance(window, str) else window

        if self.accept("WINDOW"):
            self.separated(definition)

    def _grouping(self) -> Grouping:
        if self.peek(1).key not in (",", ".") and self.accept("ALL"):
            return Grouping([], by_all=True)
        keys: list[Syntax] = []

        def positions(items: list[Syntax]) -> list[int]:
            keys.extend(item for item in items if item not in keys)
            return [keys.index(item) for item in items]

        def group() -> list[int]:
            if self.accept("( )"):
                return []
            item = self.expression()
            return positions(list(tree.row_values(item)) if tree.is_call(item, "struct-literal") else [item])

        def element() -> list[list[int]]:
            if self.accept("GROUPING SETS"):
                return [each for sets in self.listed(element) for each in sets]
            if self.peek(1).key == "(" and (word := self.accept("ROLLUP", "CUBE")):
                groups = self.listed(group)
                sets = (Q.rollup_sets if word == "ROLLUP" else Q.cube_sets)(len(groups))
                return [[key for at in chosen for key in groups[at]] for chosen in sets]
            return [group()]

        start, elements = self.at, self.separated(element)
        if word := self.accept("WITH ROLLUP", "WITH CUBE"):
            return Grouping(keys, (Q.rollup_sets if word == "WITH ROLLUP" else Q.cube_sets)(len(keys)))
        if self.sees("GROUPING SETS"):
            return Grouping(keys, element())
        plain = not any(token.key in ("SETS", "ROLLUP", "CUBE") for token in self.tokens[start : self.at])
        return Grouping(keys, None if plain else [sum(chosen, []) for chosen in itertools.product(*elements)])

    def _from(self) -> Relation:
        self.accept("LATERAL")
        relation = self._joins(self.table())
        while self.accept(","):
            lateral = bool(self.accept("LATERAL"))
            relation = self._joins(Q.Join(relation, self.table(), lateral=lateral))
        return self._lateral_views(relation)

    def _lateral_views(self, relation: Relation) -> Relation:
        while self.accept("LATERAL VIEW"):
            outer = bool(self.accept("OUTER"))
            function = self.expression()
            table = "" if self.sees("AS") else self.optional_alias()
            columns = [first] if (first := self.optional_alias()) else []
            if columns and self.accept(","):
                columns += self.separated(self.identifier)
            relation = Q.LateralView(relation, function, outer, table, columns)
        return relation

    def _joins(self, relation: Relation) -> Relation:
        while True:
            if self.accept("NATURAL"):
                relation = self._join(relation, self.expect(*_JOINS), natural=True)
            elif words := self.accept(*_JOINS):
                relation = self._join(relation, words, natural=False)
            elif self.accept("ASOF", "LEFT ASOF", "INNER ASOF", "LEFT OUTER ASOF"):
                raise refusal("An ASOF join")
            elif self.accept("PIVOT"):
                relation = self._aliased(self._pivot(relation))
            elif self.accept("UNPIVOT"):
                relation = self._aliased(self._unpivot(relation))
            else:
                return relation

    def _join(self, left: Relation, words: str, natural: bool) -> Relation:
        lateral = bool(self.accept("LATERAL"))
        right = self.table()
        on: Syntax | list[str] | None = None
        if self.accept("ON"):
            on = self.expression()
        elif self.accept("USING"):
            on = self.listed(self.identifier)
        elif word := self.accept("MATCH_CONDITION", "APPROX NEAREST", "EXACT NEAREST"):
            raise refusal(f"A join with {word}")
        return Q.Join(left, right, _JOINS[words], on, natural, lateral)

    def _pivot(self, relation: Relation) -> Relation:
        self.expect("(")
        aggregates = self.separated(self.named_expression)
        self.expect("FOR")
        columns = self.listed(self.expression) if self.sees("(") else [tree.Name(self.dotted_name())]
        column = tree.call("struct", *columns) if len(columns) > 1 else columns[0]
        self.expect("IN")
        values = self.listed(self.named_expression)
        self.expect(")")
        return Q.Pivot(relation, aggregates, column, values)

    def _unpivot(self, relation: Relation) -> Relation:
        keeps_nulls = self.accept("INCLUDE NULLS", "EXCLUDE NULLS") == "INCLUDE NULLS"
        self.expect("(")
        if self.sees("("):
            raise refusal("UNPIVOT into several columns")
        value = self.before(self.identifier, "FOR")
        variable = self.before(self.identifier, "IN")
        columns = self.listed(self.named_expression)
        self.expect(")")
        return Q.Unpivot(relation, value, variable, columns, keeps_nulls)

    def table(self) -> Relation:
        relation: Relation
        if query := self.subquery():
            relation = Q.DerivedTable(query)
        elif self.sees("("):
            relation = self.enclosed(self._from)
        elif self.accept("VALUES"):
            relation = Q.Values([tree.row_values(row) for row in self.separated(self.expression)])
        elif self.peek(1).key == "(":
            call = self.expression()
            is_feed = tree.is_call(call, "table_changes", "table_changes_by_path")
            relation = _change_feed(call) if is_feed else Q.TableFunction(call)
        else:
            relation = Q.Table(self.dotted_name(), self.time_travel())
        return self._aliased(self._sampled(relation))

    def time_travel(self) -> tuple[tuple[str, Syntax], ...]:
        """Reads VERSION AS OF or TIMESTAMP AS OF, if one comes next, and returns it as a reader's option."""
        for word, option in _TIME_TRAVEL.items():
            if self.accept(f"{word} AS OF", f"FOR {word} AS OF"):
                return ((option, self.expression()),)
        return ()

    def _sampled(self, relation: Relation) -> Relation:
        if not self.accept("TABLESAMPLE ("):
            return relation
        if self.sees("BUCKET"):
            raise refusal("TABLESAMPLE by buckets")
        amount = self.expression()
        in_percent = self.expect("ROWS", "PERCENT") == "PERCENT"
        self.expect(")")
        seed = self.enclosed(self.integer) if self.accept("REPEATABLE") else None
        return Q.Sample(relation, amount, in_percent, seed)

    def _aliased(self, relation: Relation) -> Relation:
        # In `t AS (a, b)`, Spark takes the word AS itself as the alias.
        name = self.next().text if self.sees("AS (") else self.optional_alias()
        if not name:
            return relation
        return Q.Aliased(relation, name, self.listed(self.identifier) if self.sees("(") else [])


def parse_expression(text: str) -> Syntax:
    parser = QueryParser(text)
    item = parser.named_expression()
    parser.end()
    return item


def parse_name(text: str) -> tuple[str, ...]:
    """Parses a table name, which may contain dots and backticks, into its parts."""
    parser = QueryParser(text)
    parts = parser.dotted_name()
    parser.end()
    return parts
