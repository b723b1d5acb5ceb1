"""Runs one statement of HiveQL, and gives the lines that Hive prints for it."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pyspark.sql import types as T

from tusk._tables.analysis.frames import Field, Frame
from tusk._tables.catalog import partitions
from tusk._tables.catalog.statements import Statements
from tusk._tables.catalog.store import as_statement_failure
from tusk._tables.formats.invalid_bytes import replaced_text
from tusk._tables.hive import reports
from tusk._tables.hive.alterations import Alterations
from tusk._tables.hive.indexes import Indexes
from tusk._tables.hive.patterns import Patterns
from tusk._tables.hive.session import HiveSession
from tusk._tables.hive.values import cells_of, line_of
from tusk._tables.hive.writes import Writes
from tusk._tables.syntax import query_tree as Q
from tusk._tables.syntax import tree

_DESCRIPTION = ["col_name", "data_type", "comment"]
_DATABASE = ["db_name", "comment", "location", "owner_name", "owner_type", "parameters"]
_USES = {  # As unsupported_settings.py names them.
    "sorting in hive": re.compile(r"\b(ORDER|SORT|CLUSTER)\s+BY\b", re.IGNORECASE),
    "quoted names in hive": re.compile("`"),
}


class Result(NamedTuple):
    header: Sequence[str] = ()
    lines: Iterable[str] = ()  # A query runs while they are read.
    rows: Iterable[Sequence[str | None]] | None = None  # A query's values, to be read instead of its lines.


@as_statement_failure()
def run_statement(session: HiveSession, text: str) -> Result:
    session.catalog.forget_listings()
    session.settings.require_for_sql(text)
    session.settings.require(*(use for use, pattern in _USES.items() if pattern.search(text)))
    return _HiveStatements(session, text).result() or Result()


class _HiveStatements(Patterns, Alterations, Writes, Indexes, Statements):
    def result(self) -> Result | None:
        methods = {
            "CREATE INDEX": self.create_index,
            "ALTER INDEX": self.alter_index,
            "DROP INDEX": self.drop_index,
            "CREATE TEMPORARY MACRO": self.create_macro,
            "DROP TEMPORARY MACRO": self.drop_macro,
            "DELETE FROM": self.delete,
            "UPDATE": self.update,
            "DESCRIBE": self._description,
            "DESC": self._description,
            "SHOW": self._listing,
            "MSCK TABLE": self._repair,
            "TRUNCATE TABLE": self._truncate,
            "TRUNCATE": self._truncate,
        }
        if words := self.accept(*methods):
            return methods[words]()
        self.refuse("The statement", "CACHE")
        if self._is_insert():
            self.inserts()
            return None
        if self.sees_query():
            return self._query_result()
        frame = self.run()
        return self._result_of(frame, frame.names) if frame else None

    def _is_insert(self) -> bool:
        pairs = {(first.key, second.key) for first, second in itertools.pairwise(self.tokens)}
        has_insert = bool(pairs & {("INSERT", "INTO"), ("INSERT", "OVERWRITE")})
        return has_insert and self.peek().key in ("INSERT", "FROM", "WITH")

    def _result_of(self, frame: Frame, header: Sequence[str]) -> Result:
        zone = self.session.settings.zone
        rows = self.session.each_row(frame)
        lines = (line_of(row, frame.schema, zone) for row in rows)
        cells = ([cell and replaced_text(cell) for cell in cells_of(row, frame.schema, zone)] for row in rows)
        return Result(header, map(replaced_text, lines), cells)

    def _query_result(self) -> Result:
        query = self.query()
        self.end()
        frame = self.session.plan_query(query)
        frame.text = self.text
        items = query.body.items if isinstance(query.body, Q.Select) else []
        unqualified = {item.parts[0].lower() for item in items if isinstance(item, tree.Name) and len(item.parts) == 1}
        qualifies = self.session.hive_conf.is_on("hive.resultset.use.unique.column.names")

        def heading(field: Field) -> str:
            table = field.qualifier[-1:] if qualifies and field.name.lower() not in unqualified else ()
            return ".".join([*table, field.name]).lower()

        return self._result_of(frame, [heading(field) for field in frame.fields])

    def _pattern(self) -> str | None:
        """Takes the wildcards of all versions: *, .* and %."""
        is_unquoted = self.peek(1).kind == "word" and self.accept("LIKE")
        pattern = ".".join(self.last_name()) if is_unquoted else super()._pattern()
        return pattern and pattern.replace(".*", "*").replace("%", "*")

    def _listing(self) -> Result:
        if words := self.accept("INDEX ON", "INDEXES ON", "FORMATTED INDEX ON", "FORMATTED INDEXES ON"):
            return Result((), self.show_indexes("FORMATTED" in words))
        if self.accept("CREATE TABLE"):
            clauses = reports.create_clauses(self.catalog, self.catalog.described(self.last_name()))
            return Result(["createtab_stmt"], "\n".join(clauses).splitlines())
        subject = self.peek().key
        frame = self.show()
        if subject in ("TABLES", "VIEWS"):
            return Result(["tab_name"], sorted(name for _, name, _ in self.session.rows(frame)))
        return self._result_of(frame, ["database_name"] if subject in ("DATABASES", "SCHEMAS") else frame.names)

    def _description(self) -> Result:
        if self.accept("FUNCTION EXTENDED", "FUNCTION"):
            return self._result_of(self._describe_function(), ["tab_name"])
        if self.accept("DATABASE", "SCHEMA"):
            is_extended = bool(self.accept("EXTENDED"))
            database = self.catalog.database(*self.last_name())
            return Result(_DATABASE, [reports.database_line(self.catalog, database, is_extended)])
        detail = self.accept("FORMATTED", "EXTENDED")
        parts = self.dotted_name()
        values = self.partition_values()
        column = self.dotted_name() if self.peek().kind != "end" else ()
        self.end()
        if len(parts) == 2 and not column and not self.catalog.find(parts) and self.catalog.find(parts[:1]):
            column = parts[1:]
            parts = parts[:1]
        table = self.catalog.described(parts)
        if column and detail == "FORMATTED":
            return self._result_of(self._describe_column(table, column, is_extended=True), _DESCRIPTION[:2])
        if column:
            (name,) = self.catalog.column_names(table, [".".join(column)])
            field = table.schema[name]
            fields = field.dataType if isinstance(field.dataType, T.StructType) else [field]
            return Result(_DESCRIPTION, reports.column_lines(fields, "from deserializer"))
        if values:
            partitions.check_exists(self.catalog, table, partitions.typed(self.catalog, table, values))
        if not detail or not table.database:
            return Result(_DESCRIPTION, reports.plain(table))
        folder = self._partition_folder(table, values) if values else self.catalog.location(table)
        report = reports.formatted if detail == "FORMATTED" else reports.extended
        return Result(_DESCRIPTION, list(report(self.catalog, table, folder)))
