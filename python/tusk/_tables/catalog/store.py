"""Stores the catalog as one JSON file for each database, table and view. docs/formats/catalog.md describes the
files."""

import contextlib
import dataclasses
import json
import re
import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from typing import Any, TypedDict

from pyspark.sql.types import StructField, StructType

from tusk._pyspark.errors import analysis_error, error, quoted, refusal
from tusk._fs import commits, file_systems, staging
from tusk._properties import is_true
from tusk._tables.catalog.partition_registry import PartitionRegistry
from tusk._tables.formats import WITH_COLUMN_NAMES, udts

VERSION = 1
PURGE = "external.table.purge"
_STATISTICS = "statistics"
_PARTITIONS = "partitions"
# Stored as a property rather than a field, so that earlier releases can still read the file.
_FILE_SYSTEM = "tusk.fileSystem"
_NAME = re.compile(r"[A-Za-z0-9_]+")


@dataclass
class Database:
    name: str
    comment: str = ""
    location: str | None = None
    properties: dict[str, str] = field(default_factory=dict)


class Link(TypedDict):
    """A partition that has its own LOCATION."""

    values: dict[str, str | None]
    location: str


@dataclass
class Table:
    """A table or a stored view. A table without a location is managed, and is stored in its database's folder."""

    database: str
    name: str
    schema: StructType = field(default_factory=StructType)
    format: str = ""
    is_hive: bool = False
    options: dict[str, str] = field(default_factory=dict)
    location: str | None = None
    partition_by: list[str] = field(default_factory=list)
    buckets: Any = None  # [number of buckets, bucket columns, sort columns], or None.
    comment: str | None = None
    properties: dict[str, str] = field(default_factory=dict)
    query: str | None = None
    query_database: str | None = None
    query_columns: list[str] = field(default_factory=list)
    # Whether the view's function calls were checked by Spark's rules; see functions/old_views.py.
    is_strict: bool = False
    created_ms: int = field(default_factory=lambda: time.time_ns() // 1_000_000)
    # Whether the location was given as a relative path. Spark would resolve such a path inside the warehouse folder.
    # Tusk does not, so the folder may hold unrelated files, which an overwrite must not delete.
    is_relative: bool = False
    links: list[Link] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)  # The folders of dropped partitions whose files were kept.
    is_managed: bool = False  # Whether the table is managed even though it has a location.
    is_purged: bool = False  # Whether external.table.purge was set by a release of Tusk that honors it.

    @property
    def partition_columns(self) -> list[StructField]:
        return [self.schema[name] for name in self.partition_by]

    @property
    def is_delta(self) -> bool:
        return self.format == "delta"

    @property
    def kind(self) -> str:
        return "VIEW" if self.query else "EXTERNAL" if self.location and not self.is_managed else "MANAGED"

    @property
    def owns_files(self) -> bool:
        """Whether dropping the table or its partitions deletes their files."""
        return self.kind == "MANAGED" or self.is_purged

    def has_property(self, key: str) -> bool:
        return is_true(self.properties.get(key))

    @property
    def parts(self) -> tuple[str, ...]:
        return "spark_catalog", self.database, self.name

    def reads_files_of(self, other: Table) -> bool:
        """Returns whether this table's columns can all be read from the files of `other`."""
        if (self.format, self.options, self.partition_by) != (other.format, other.options, other.partition_by):
            return False
        own = [column.simpleString() for column in self.schema]
        stored = [column.simpleString() for column in other.schema]
        return set(own) <= set(stored) if self.format in WITH_COLUMN_NAMES else own == stored[: len(own)]


def check_name(name: str) -> None:
    if not _NAME.fullmatch(name):
        text = "is not a valid name for tables/schemas. Valid names only contain alphabet characters, numbers and _."
        raise analysis_error("INVALID_SCHEMA_OR_RELATION_NAME", f"{quoted(name)} {text}")


@contextlib.contextmanager
def as_statement_failure() -> Iterator[None]:
    """Converts a file system error in the `with` block to a SparkException."""
    try:
        yield
    except OSError as failure:
        why = " ".join(str(failure).split()).rstrip(".")
        raise error("SparkException", "", f"The file system has refused the statement: {why}.") from None


def _keep_permission(old: str, new: str) -> None:
    """Copies the permissions of the user's old definition file to the new one, so that a different umask does not
    change who can see the table."""
    before = file_systems.status(old)
    if before and before.owner == file_systems.user(new):
        file_systems.copy_access(old, new)


def _holders_of_locations(fields: dict[str, Any]) -> list[dict[str, Any]]:
    """Returns the dicts that have a location, among the `fields` of a database or table and its linked partitions."""
    return [holder for holder in (fields, *fields.get("links", ())) if holder.get("location")]


def _with_file_system(fields: dict[str, Any], system: str) -> dict[str, Any]:
    """Records the address of the catalog's own DFS if a location is in it, so that readers can distinguish it from
    other clusters."""
    if system and any(holder["location"].startswith(system) for holder in _holders_of_locations(fields)):
        return {**fields, "properties": {**fields["properties"], _FILE_SYSTEM: system}}
    return fields


def _follow_file_system(fields: dict[str, Any], system: str) -> None:
    """Updates locations in the catalog's own DFS to its current address, `system`."""
    earlier = fields.get("properties", {}).pop(_FILE_SYSTEM, "")
    if not earlier or not system:
        return
    for holder in _holders_of_locations(fields):
        if holder["location"].startswith(earlier):
            holder["location"] = system + holder["location"].removeprefix(earlier)


class Store:
    """Reads and writes the catalog's files. Names are in lower case. Adding something that exists raises
    FileExistsError."""

    def __init__(self, warehouse: str, catalog_folder: str = "", problem: str = "") -> None:
        """If `problem` is not empty, every catalog lookup fails with that message."""
        self._problem = problem
        self.warehouse = warehouse.rstrip("/")
        self._catalog_folder = catalog_folder.rstrip("/") or self.warehouse
        in_dfs = re.match("hdfs://[^/]+/", self._uri())
        self._file_system = in_dfs[0] if in_dfs else ""

    def database(self, name: str) -> Database | None:
        if name == "default":
            return Database(name, "default database", self.warehouse)
        found = self._read(name)
        return None if found is None else Database(name, **found)

    def table(self, database: str, name: str) -> Table | None:
        found = self._read(database, name)
        if found is None:
            return None
        if not udts.are_all_known(found["schema"]):
            raise refusal(f"A column of a user-defined type, as in {quoted(database, name)},")
        return Table(database, name, **{**found, "schema": StructType.fromJson(found["schema"])})

    def database_names(self) -> list[str]:
        return sorted({"default", *self._names()})

    def tables(self, database: str) -> list[Table]:
        return [table for name in self._names(database) if (table := self.table(database, name))]

    def visible_tables(self, database: str) -> list[Table]:
        """Returns the database's tables, except those whose definitions the user may not read."""
        found = []
        for name in self._names(database):
            with contextlib.suppress(PermissionError):
                found.append(self.table(database, name))
        return list(filter(None, found))

    def folder(self, database: Database) -> str:
        return database.location or f"{self.warehouse}/{database.name}.db"

    def add_database(self, database: Database, replace: bool = False) -> None:
        with self._draft((database.name,), dataclasses.asdict(database), replace) as definition:
            commits.decide(*definition)

    def definition(self, table: Table, replace: bool) -> contextlib.AbstractContextManager[commits.Definition]:
        fields = {**vars(table), "schema": table.schema.jsonValue()}
        for optional in ("is_relative", "is_strict", "links", "dropped", "is_managed", "is_purged"):
            if not fields[optional]:
                del fields[optional]
        return self._draft((table.database, table.name), fields, replace)

    def add_table(self, table: Table, replace: bool = False) -> None:
        with self.definition(table, replace) as definition:
            commits.decide(*definition)

    def registry(self, table: Table) -> PartitionRegistry:
        return PartitionRegistry(self._uri(table.database, _PARTITIONS, f"{table.name}-{table.created_ms}"))

    def create_registry(self, table: Table) -> None:
        self._make_folders((table.database, _PARTITIONS))
        self.registry(table).create()

    def register_partitions(self, table: Table, paths: Collection[str]) -> None:
        """Registers these folders as partitions, even if they were dropped before."""
        if table.partition_by and paths:
            self.registry(table).add(paths)
        if set(table.dropped).isdisjoint(paths):
            return
        table.dropped = [path for path in table.dropped if path not in paths]
        self.add_table(table, replace=True)

    def statistics(self, table: Table) -> dict[str, Any] | None:
        with contextlib.suppress(PermissionError):
            return self._read(table.database, _STATISTICS, table.name)
        return None

    def set_statistics(self, table: Table, statistics: dict[str, Any]) -> None:
        with self._draft((table.database, _STATISTICS, table.name), statistics, True) as definition:
            commits.decide(*definition)

    def rename(self, table: Table, name: str) -> None:
        """If this raises OSError, the table still has its old name."""
        old_registry = self.registry(table)
        new_registry = self.registry(dataclasses.replace(table, name=name))
        if table.partition_by:
            new_registry.delete()  # A failed rename may have left it.
            old_registry.copy_to(new_registry)
        commits.decide(self._uri(table.database, table.name) + ".json", self._uri(table.database, name) + ".json")
        if table.partition_by:
            with contextlib.suppress(OSError):
                old_registry.copy_to(new_registry)  # A writer may have added partitions meanwhile.
                old_registry.delete()
        folder = self._uri(table.database, _STATISTICS)
        with contextlib.suppress(OSError):
            file_systems.rename(f"{folder}/{table.name}.json", f"{folder}/{name}.json", replace=True)

    def remove_table(self, table: Table) -> None:
        self._remove(table.database, table.name)
        if table.partition_by:
            self.registry(table).delete()
        with contextlib.suppress(OSError):
            self._remove(table.database, _STATISTICS, table.name)

    def _remove(self, *names: str) -> None:
        trash = self._uri(*names[:-1], staging.new_name())
        commits.decide(self._uri(*names) + ".json", trash)
        with contextlib.suppress(OSError):
            file_systems.delete(trash)

    def remove_database(self, name: str) -> None:
        """Removes a database. All its tables are removed in one atomic step."""
        if not file_systems.status(self._uri(name)):
            self._remove(name)
            return
        trash = self._uri(staging.new_name())
        commits.decide(self._uri(name), trash)
        try:
            self._remove(name)
        except OSError:
            commits.decide(trash, self._uri(name))
            raise
        with contextlib.suppress(OSError):
            file_systems.delete(trash)

    def check_outside(self, folder: str) -> None:
        """Raises an error if emptying `folder` would delete the catalog."""
        holds_it = self._uri().startswith(folder.removesuffix("/") + "/") and file_systems.status(self._uri())
        if holds_it or folder == self._uri():
            text = f"{file_systems.shown(folder)} holds the catalog of all tables. Choose another folder."
            raise analysis_error("LOCATION_ALREADY_EXISTS", text)

    def _uri(self, *names: str) -> str:
        return "/".join([self._catalog_folder, "_catalog", *names])

    def check_usable(self) -> None:
        if self._problem:
            raise analysis_error("AMBIGUOUS_PATH", self._problem)

    def _names(self, *names: str) -> list[str]:
        self.check_usable()
        files = (entry.name for entry in file_systems.children(self._uri(*names)))
        return sorted(name[:-5] for name in files if name.endswith(".json") and _NAME.fullmatch(name[:-5]))

    def _read(self, *names: str) -> dict[str, Any] | None:
        if not all(map(_NAME.fullmatch, names)):
            return None
        self.check_usable()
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
                f"{uri} has format version {version}, but this release of Tusk reads only version {VERSION}. "
                "Upgrade Tusk.",
            )
        _follow_file_system(found, self._file_system)
        return found

    def _make_folders(self, names: tuple[str, ...]) -> None:
        """Creates catalog folders. Shared folders inherit their parent's permissions regardless of the umask, so that
        all users of the warehouse can use them."""
        folder = self._uri(*names)
        if file_systems.status(folder):
            return
        if names:
            self._make_folders(names[:-1])
        file_systems.make_folders(folder)
        is_of_own_database = len(names) == 1 and names != ("default",)
        if not is_of_own_database:
            with contextlib.suppress(PermissionError):  # Another user has just created the folder.
                file_systems.copy_access(file_systems.parent(folder), folder)

    @contextlib.contextmanager
    def _draft(self, names: tuple[str, ...], fields: dict[str, Any], replace: bool) -> Iterator[commits.Definition]:
        for name in names:
            check_name(name)
        folder = self._uri(*names[:-1])
        draft = f"{folder}/{staging.new_name()}"
        target = self._uri(*names) + ".json"
        kept = {key: value for key, value in fields.items() if key not in ("name", "database")}
        kept = _with_file_system(kept, self._file_system)
        self._make_folders(names[:-1])
        try:
            file_systems.write_bytes(draft, json.dumps({"version": VERSION, **kept}).encode() + b"\n")
            if replace:
                _keep_permission(target, draft)
            yield commits.Definition(draft, target, replace)
        finally:
            with contextlib.suppress(OSError):
                file_systems.delete(draft)
