"""Keeps one JSON file for each database, table and view. docs/formats/catalog.md describes them."""

from __future__ import annotations

import dataclasses
import json
import re
import time
import uuid
from dataclasses import dataclass, field
from typing import Any

from pyspark.sql.types import StructType

from tusk._tables.errors import analysis_error, quoted
from tusk._tables.files import file_systems

VERSION = 1
_NAME = re.compile(r"[A-Za-z0-9_]+")


@dataclass
class Database:
    name: str
    comment: str = ""
    location: str | None = None
    properties: dict[str, str] = field(default_factory=dict)


@dataclass
class Table:
    """A table or a stored view. A table without a location is managed, and lies in its database's folder."""

    database: str
    name: str
    schema: StructType = field(default_factory=StructType)
    format: str = ""
    is_hive: bool = False
    options: dict[str, str] = field(default_factory=dict)
    location: str | None = None
    partition_by: list[str] = field(default_factory=list)
    buckets: Any = None  # The count, the columns and the sort columns.
    comment: str | None = None
    properties: dict[str, str] = field(default_factory=dict)
    query: str | None = None
    query_database: str | None = None
    query_columns: list[str] = field(default_factory=list)
    created_ms: int = field(default_factory=lambda: time.time_ns() // 1_000_000)

    @property
    def kind(self) -> str:
        return "VIEW" if self.query else "EXTERNAL" if self.location else "MANAGED"

    @property
    def parts(self) -> tuple[str, ...]:
        return "spark_catalog", self.database, self.name


def check_name(name: str) -> None:
    if not _NAME.fullmatch(name):
        text = "is not a valid name for tables/schemas. Valid names only contain alphabet characters, numbers and _."
        raise analysis_error("INVALID_SCHEMA_OR_RELATION_NAME", f"{quoted(name)} {text}")


class Store:
    """Names are in lower case. Adding what exists is a FileExistsError."""

    def __init__(self, warehouse: str) -> None:
        self.warehouse = warehouse.rstrip("/")

    def database(self, name: str) -> Database | None:
        if name == "default":
            return Database(name, "default database", self.warehouse)
        found = self._read(name)
        return None if found is None else Database(name, **found)

    def table(self, database: str, name: str) -> Table | None:
        found = self._read(database, name)
        if found is None:
            return None
        return Table(database, name, **{**found, "schema": StructType.fromJson(found["schema"])})

    def database_names(self) -> list[str]:
        return sorted({"default", *self._names()})

    def tables(self, database: str) -> list[Table]:
        return [table for name in self._names(database) if (table := self.table(database, name))]

    def folder(self, database: Database) -> str:
        return database.location or f"{self.warehouse}/{database.name}.db"

    def add_database(self, database: Database) -> None:
        self._write((database.name,), dataclasses.asdict(database), False)

    def add_table(self, table: Table, replace: bool = False) -> None:
        self._write(
            (table.database, table.name),
            {**vars(table), "schema": table.schema.jsonValue()},
            replace,
        )

    def remove(self, *names: str) -> None:
        file_systems.delete(self._uri(*names) + ".json")

    def _uri(self, *names: str) -> str:
        return "/".join([self.warehouse, "_catalog", *names])

    def _names(self, *names: str) -> list[str]:
        files = (entry.name for entry in file_systems.children(self._uri(*names)))
        return sorted(name[:-5] for name in files if name.endswith(".json") and _NAME.fullmatch(name[:-5]))

    def _read(self, *names: str) -> dict[str, Any] | None:
        if not all(map(_NAME.fullmatch, names)):
            return None
        uri = self._uri(*names) + ".json"
        try:
            found = json.loads(file_systems.read_bytes(uri))
            version = found.pop("version")
        except (FileNotFoundError, NotADirectoryError):
            return None
        except (ValueError, KeyError, TypeError, AttributeError):
            raise analysis_error("", f"The catalog's file {uri} is damaged. Restore it or delete it.") from None
        if version != VERSION:
            raise analysis_error(
                "",
                f"{uri} has version {version}, and this Tusk reads {VERSION}. Use a later Tusk.",
            )
        return found

    def _write(self, names: tuple[str, ...], fields: dict[str, Any], replace: bool) -> None:
        for name in names:
            check_name(name)
        folder = self._uri(*names[:-1])
        hidden = f"{folder}/.{uuid.uuid4().hex}"
        kept = {key: value for key, value in fields.items() if key not in ("name", "database")}
        file_systems.make_folders(folder)
        try:
            file_systems.write_bytes(hidden, json.dumps({"version": VERSION, **kept}).encode() + b"\n")
            file_systems.rename(hidden, self._uri(*names) + ".json", replace)
        finally:
            file_systems.delete(hidden)
