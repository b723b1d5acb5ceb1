"""Parses the statements that only Delta tables have. Each function continues where the general parser has stopped."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from pyspark.sql import types as T

from tusk._delta import alterations, convert, optimize, reports, row_statements, targets, vacuum
from tusk._delta import clauses as C
from tusk._delta.clauses import Clause
from tusk._delta.targets import Target
from tusk._delta.transaction import Transaction
from tusk._pyspark.errors import error, refusal
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog import definitions
from tusk._tables.catalog.catalog import Parts
from tusk._tables.catalog.clause_parser import ClauseParser
from tusk._tables.catalog.clauses import Statement, evaluated
from tusk._tables.session import Session
from tusk._tables.syntax import query_tree as Q
from tusk._tables.syntax import tree

type Edit = Callable[[Transaction], None]


class OnTable(Statement):
    parts: Parts
    operation: str
    act: Callable[[Session, Target], Frame | None]
    otherwise: Statement | None = None  # For a table of another format.

    def run(self, session: Session) -> Frame | None:
        if self.otherwise and not targets.find(session, self.parts):
            return self.otherwise.run(session)
        return self.act(session, targets.required(session, self.parts, self.operation))


class Convert(Statement):
    parts: Parts
    partitions: T.StructType

    def run(self, session: Session) -> None:
        convert.convert(session, self.parts, self.partitions)


def _name_or_path(parser: ClauseParser) -> Parts:
    return ("delta", parser.string()) if parser.peek().kind == "string" else parser.dotted_name()


def _condition(parser: ClauseParser, word: str) -> tree.Syntax | None:
    return parser.expression() if parser.accept(word) else None


def _assignments(parser: ClauseParser) -> list[tuple[Parts, tree.Syntax]]:
    return parser.separated(lambda: (parser.before(parser.dotted_name, "="), parser.expression()))


def _update_or_delete(action: str, parser: ClauseParser, explains: bool = False) -> Statement:
    parts = parser.dotted_name()
    alias = "" if parser.sees("SET") else parser.optional_alias()
    assignments = _assignments(parser) if action == C.UPDATE and parser.expect("SET") else []
    condition = _condition(parser, "WHERE")

    def act(session: Session, target: Target) -> Frame:
        resolver = targets.resolver_of(session, parser.arguments)
        clause = Clause(C.MATCHED, action, None, assignments)
        if explains:
            return row_statements.search(session, resolver, target.aliased(alias), None, condition, [clause])
        return row_statements.update_or_delete(session, resolver, target.aliased(alias), condition, clause)

    return OnTable(parts, action.upper(), act)


def _inserted(parser: ClauseParser) -> list[tuple[Parts, tree.Syntax]]:
    names = parser.listed(parser.dotted_name)
    parser.expect("VALUES")
    given = parser.listed(parser.expression)
    if len(names) != len(given):
        text = f"INSERT names {len(names)} columns, but has {len(given)} values."
        raise error("ParseException", "MERGE_INSERT_VALUE_COUNT_MISMATCH", text)
    return list(zip(names, given))


def _when(parser: ClauseParser) -> Clause:
    when = parser.expect(C.NOT_MATCHED_BY_SOURCE, "NOT MATCHED BY TARGET", C.NOT_MATCHED, C.MATCHED)
    when = when.removesuffix(" BY TARGET")
    condition = _condition(parser, "AND")
    parser.expect("THEN")
    if when == C.NOT_MATCHED:
        parser.expect("INSERT")
        return Clause(when, C.INSERT, condition, None if parser.accept("*") else _inserted(parser))
    if parser.expect("UPDATE SET", "DELETE") == "DELETE":
        return Clause(when, C.DELETE, condition)
    return Clause(when, C.UPDATE, condition, None if when == C.MATCHED and parser.accept("*") else _assignments(parser))


def _merge(parser: ClauseParser, tables: Sequence[Q.CommonTable], explains: bool = False) -> Statement:
    evolves = bool(parser.accept("WITH SCHEMA EVOLUTION"))
    parser.expect("INTO")
    parts = parser.dotted_name()
    alias = parser.optional_alias()
    parser.expect("USING")
    source = Q.Query(Q.Select([tree.STAR], parser.table()), tables)
    parser.expect("ON")
    condition = parser.expression()
    clauses = []
    while parser.accept("WHEN"):
        clauses.append(_when(parser))
    C.check_order(clauses, "ParseException")

    def act(session: Session, target: Target) -> Frame:
        rows = session.plan_query(source, parser.arguments)
        resolver = targets.resolver_of(session, parser.arguments)
        run = row_statements.search if explains else row_statements.merge
        return run(session, resolver, target.aliased(alias), rows, condition, clauses, evolves)

    return OnTable(parts, "MERGE", act)


def _vacuum(parser: ClauseParser) -> Statement:
    parts = _name_or_path(parser)
    hours, is_dry_run = None, False
    parser.refuse("VACUUM ...", "USING INVENTORY")
    # LITE would only spare the listing of the folder, and delete fewer unused files.
    while words := parser.accept("RETAIN", "DRY RUN", "FULL", "LITE"):
        is_dry_run |= words == "DRY RUN"
        if words == "RETAIN":
            if not parser.peek().text.replace(".", "", 1).isdecimal():
                raise parser.unexpected()
            hours = float(parser.next().text)
            parser.expect("HOURS")
    return OnTable(parts, "VACUUM", partial(vacuum.vacuum, hours=hours, is_dry_run=is_dry_run))


def _optimize(parser: ClauseParser) -> Statement:
    parts = _name_or_path(parser)
    parser.refuse("OPTIMIZE ...", "FULL")
    condition = _condition(parser, "WHERE")
    order = []
    if parser.accept("ZORDER BY"):
        names = partial(parser.separated, parser.dotted_name)
        order = parser.enclosed(names) if parser.sees("(") else names()
    return OnTable(parts, "OPTIMIZE", partial(optimize.optimize, condition=condition, order=order))


def _restore(parser: ClauseParser) -> Statement:
    parser.accept("TABLE")
    parts = parser.dotted_name()
    parser.accept("TO")
    if not (as_of := parser.time_travel()):
        raise parser.unexpected()

    def act(session: Session, target: Target) -> Frame:
        given = {key: session.constant(value) for key, value in as_of}
        return vacuum.restore(session, target, given.get("versionasof"), given.get("timestampasof"))

    return OnTable(parts, "RESTORE", act)


def _history(parser: ClauseParser) -> Statement:
    parts = _name_or_path(parser)
    return OnTable(
        parts, "DESCRIBE HISTORY", partial(reports.history, most=parser.integer() if parser.accept("LIMIT") else None)
    )


def _convert(parser: ClauseParser) -> Statement:
    parts = parser.dotted_name()
    parser.refuse("CONVERT TO DELTA ...", "NO STATISTICS")
    return Convert(parts, T.StructType(parser.listed(parser.column) if parser.accept("PARTITIONED BY") else []))


def _alteration(parts: Parts, words: str, operation: str, edit: Edit, parameters: Mapping[str, Any] = {}) -> OnTable:
    def act(session: Session, target: Target) -> None:
        with Transaction(session, target.root, operation) as change:
            edit(change)
            change.commit(parameters)

    return OnTable(parts, f"ALTER TABLE ... {words}", act)


def _comment_on_table(parser: ClauseParser) -> Statement:
    parts = parser.before(parser.dotted_name, "IS")
    comment = None if parser.accept("NULL") else parser.string()
    return _alteration(parts, "COMMENT", "SET TBLPROPERTIES", partial(alterations.set_comment, comment=comment))


_RULES: dict[str, Callable[[ClauseParser], Statement]] = {
    "UPDATE": partial(_update_or_delete, C.UPDATE),
    "DELETE FROM": partial(_update_or_delete, C.DELETE),
    "VACUUM": _vacuum,
    "OPTIMIZE": _optimize,
    "RESTORE": _restore,
    "HISTORY": _history,
    "DETAIL": lambda parser: OnTable(_name_or_path(parser), "DESCRIBE DETAIL", reports.detail),
    "CONVERT TO DELTA": _convert,
    "COMMENT ON TABLE": _comment_on_table,
}


def parse_statement(parser: ClauseParser, words: str, tables: Sequence[Q.CommonTable]) -> Statement:
    return _merge(parser, tables) if words == "MERGE" else _RULES[words](parser)


def parse_explained(parser: ClauseParser, words: str, tables: Sequence[Q.CommonTable]) -> Statement:
    if words == "MERGE":
        return _merge(parser, tables, explains=True)
    return _update_or_delete(C.UPDATE if words == "UPDATE" else C.DELETE, parser, explains=True)


def _place(parser: ClauseParser) -> alterations.Place:
    return "" if parser.accept("FIRST") else parser.identifier() if parser.accept("AFTER") else None


def _add_columns(parser: ClauseParser, parts: Parts) -> Statement:
    def column() -> tuple[Parts, T.StructField, alterations.Place]:
        outer = []
        while parser.peek(1).key == ".":
            outer.append(parser.before(parser.identifier, "."))
        return tuple(outer), parser.column(), _place(parser)

    columns = parser.listed(column) if parser.sees("(") else parser.separated(column)
    statement = _alteration(parts, "ADD COLUMNS", "ADD COLUMNS", partial(alterations.add_columns, columns=columns))
    if any(outer or place is not None for outer, _, place in columns):
        return statement
    return OnTable(
        parts, statement.operation, statement.act, definitions.AddColumns(parts, [each[1] for each in columns])
    )


def _change_column(parser: ClauseParser) -> Edit:
    path = parser.dotted_name()
    changes: dict[str, Any] = {}
    parser.refuse("ALTER COLUMN ...", "SET DEFAULT", "DROP DEFAULT", "SYNC IDENTITY")
    if parser.peek().text.strip("`").lower() == path[-1].lower() and parser.peek(1).kind == "word":  # Hive's form.
        field = parser.column()
        changes = {"dataType": field.dataType, **field.metadata}
    elif parser.accept("TYPE"):
        changes["dataType"] = parser.data_type()
    elif parser.accept("COMMENT"):
        changes["comment"] = parser.string()
    elif words := parser.accept("SET NOT NULL", "DROP NOT NULL"):
        changes["nullable"] = words.startswith("DROP")
    place = _place(parser)
    if not changes and place is None:
        raise parser.unexpected()
    return partial(alterations.change_column, path=path, changes=changes, place=place)


def _add_constraint(parser: ClauseParser, parts: Parts) -> Statement:
    name = parser.identifier()
    if not parser.accept("CHECK ("):
        raise refusal("A constraint other than CHECK")
    start = parser.peek().start
    parser.expression()
    sql = parser.text[start : parser.peek().start].strip()
    parser.expect(")")
    edit = partial(alterations.add_constraint, name=name, sql=sql)
    return _alteration(parts, "ADD CONSTRAINT", "ADD CONSTRAINT", edit, {"name": name, "expr": sql})


def parse_alteration(parser: ClauseParser, parts: Parts) -> Statement | None:
    """Parses what follows ALTER TABLE and the name. Returns None, and consumes nothing, if Delta has no such form."""
    if parser.accept("ADD COLUMNS", "ADD COLUMN"):
        return _add_columns(parser, parts)
    if parser.accept("ADD CONSTRAINT"):
        return _add_constraint(parser, parts)
    if words := parser.accept("ALTER COLUMN", "CHANGE COLUMN"):
        return _alteration(parts, words, "CHANGE COLUMN", _change_column(parser))
    edit: Edit
    if words := parser.accept("RENAME COLUMN"):
        path = parser.before(parser.dotted_name, "TO")
        edit = partial(alterations.rename_column, path=path, name=parser.identifier())
    elif words := parser.accept("DROP COLUMNS", "DROP COLUMN"):
        may_be_missing = bool(parser.accept("IF EXISTS"))
        paths = parser.listed(parser.dotted_name) if parser.sees("(") else parser.separated(parser.dotted_name)
        return _alteration(
            parts, words, "DROP COLUMNS", partial(alterations.drop_columns, paths=paths, may_be_missing=may_be_missing)
        )
    elif words := parser.accept("DROP CONSTRAINT"):
        edit = partial(
            alterations.drop_constraint, may_be_missing=bool(parser.accept("IF EXISTS")), name=parser.identifier()
        )
    elif words := parser.accept("SET TBLPROPERTIES"):
        given = parser.properties()
        return _alteration(
            parts, words, words, lambda change: alterations.set_properties(change, evaluated(change.session, given))
        )
    elif words := parser.accept("UNSET TBLPROPERTIES"):
        parser.accept("IF EXISTS")
        edit = partial(alterations.unset_properties, keys=parser.listed(parser.key))
    else:
        return None
    return _alteration(parts, words, words, edit)
