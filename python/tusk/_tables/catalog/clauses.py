"""Reads the clauses that several statements share."""

from __future__ import annotations

from typing import Any

from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.catalog import Catalog
from tusk._tables.syntax.query_parser import QueryParser


class ClauseParser(QueryParser):
    """A statement's method reads up to the end before it changes anything."""

    def __init__(self, session: Any, text: str, parameters: Any = None) -> None:
        super().__init__(text)
        self.session, self.arguments = session, parameters
        self.catalog: Catalog = session.catalog

    def last_name(self) -> tuple[str, ...]:
        parts = self.dotted_name()
        self.end()
        return parts

    def last_query(self) -> Frame:
        query = self.query()
        self.end()
        return self.session.plan_query(query, self.arguments)

    def key(self) -> str:
        return self.string() if self.peek().kind == "string" else ".".join(self.dotted_name())

    def properties(self) -> dict[str, str]:
        def pair() -> tuple[str, str]:
            key = self.key()
            self.accept("=")
            return (
                key,
                self.string() if self.peek().kind == "string" else self.session.constant(self.expression()),
            )

        return dict(self.listed(pair))

    def partition_values(self) -> dict[str, str | None]:
        """Reads PARTITION (a = 1, b), if it comes next. Columns without a value are left out."""
        values = {}

        def column() -> None:
            name = self.identifier()
            if self.accept("="):
                values[name] = self.session.constant(self.expression())

        if self.accept("PARTITION"):
            self.listed(column)
        return values
