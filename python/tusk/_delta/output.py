"""Writes rows into new files of a table, and describes these files for the log."""

import itertools
import uuid
from collections.abc import Iterator, Mapping, Sequence

from pyspark.sql import types as T

from tusk._delta import schemas, values
from tusk._delta.log import properties, statistics
from tusk._delta.log.data_files import DataFile, logged_path
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.transaction import Transaction
from tusk._fs import commits, overlap, partition_names
from tusk._fs import file_systems as fs
from tusk._fs.staging import below
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.files.writes import FileOutput
from tusk._tables.files.writing import as_write_failure
from tusk._tables.plan import data_types as D
from tusk._tables.syntax.client_expressions import column_name

CHANGE_FOLDER = "_change_data"
_FILE_OPTIONS = ("compression", "maxrecordsperfile")


def _leaves(schema: T.StructType) -> Iterator[statistics.Path]:
    for field in schema:
        inner = _leaves(field.dataType) if isinstance(field.dataType, T.StructType) else [()]
        yield from ((field.name, *path) for path in inner)


def _starts_with(path: statistics.Path, name: Sequence[str]) -> bool:
    return [part.lower() for part in path[: len(name)]] == [part.lower() for part in name]


def _indexed_columns(table: Snapshot) -> dict[statistics.Path, statistics.Path]:
    """Returns the columns that get statistics, and their names in the files. Each field of a struct counts as one."""
    pairs = zip(_leaves(table.schema), _leaves(schemas.physical(table)))
    stored = {shown: path for shown, path in pairs if shown[0] not in table.partition_by}
    if listed := table.properties.get("delta.dataSkippingStatsColumns"):
        wanted = [column_name(name.strip()) for name in listed.split(",")]
        return {shown: path for shown, path in stored.items() if any(_starts_with(shown, name) for name in wanted)}
    return dict(itertools.islice(stored.items(), properties.indexed_columns(table)))


def gets_statistics(table: Snapshot, name: Sequence[str]) -> bool:
    """Returns whether this column or field gets statistics, or a field inside it."""
    return any(_starts_with(shown, name) for shown in _indexed_columns(table))


class FileDescriber:
    """Makes the fields of an `add` action from a file and its path below the table's folder."""

    def __init__(self, table: Snapshot, has_utc_folders: bool) -> None:
        self._indexed = set(_indexed_columns(table).values())
        self._partition_by = schemas.physical_partition_by(table)
        self._in_utc = [has_utc_folders and table.schema[name].dataType == D.TIMESTAMP for name in table.partition_by]

    def _partition_values(self, path: str) -> dict[str, str | None]:
        found = {}
        folders = path.split("/")[-1 - len(self._partition_by) : -1]
        for name, folder, is_in_utc in zip(self._partition_by, folders, self._in_utc):
            _, text = partition_names.split(folder)
            if text and is_in_utc:
                seconds, _, fraction = text.replace(" ", "T").partition(".")
                text = f"{seconds}.{fraction:0<6}Z"
            found[name] = text
        return found

    def __call__(self, entry: fs.Entry, path: str) -> DataFile:
        return DataFile(
            {
                "path": logged_path(path),
                "partitionValues": self._partition_values(path),
                "size": entry.size,
                "modificationTime": entry.modified_ms,
                "stats": statistics.of_footer(statistics.footer_of(entry.uri), self._indexed),
            }
        )


def _move(entry: fs.Entry, target: str) -> None:
    if fs.is_s3(target):
        return fs.copy(entry, target)
    for tries_left in (2, 1, 0):
        try:
            return fs.rename(entry.uri, target)
        except FileNotFoundError:  # The partition's folder is new, or VACUUM has just deleted it for being empty.
            if not tries_left:
                raise
            fs.make_folders(fs.parent(target))


def _physical_rows(change: Transaction, rows: Frame) -> Frame:
    resolver = change.session.resolver.within(rows)
    stored = [*schemas.physical(change.table), *rows.schema[len(change.table.schema) :]]
    items = [
        P.Item(resolver.cast(column, field.dataType).but(type=field.dataType), [field.name], field.metadata)
        for column, field in zip(rows.columns, stored, strict=True)
        if field.dataType != D.NULL
    ]
    return P.project(resolver, rows, items)


def _write(change: Transaction, rows: Frame, folder: str, options: Mapping[str, str]) -> list[DataFile]:
    session, table = change.session, change.table
    options = {**{key: value for key, value in options.items() if key in _FILE_OPTIONS}, "timezone": "UTC"}
    partition_by = schemas.physical_partition_by(table)
    output = FileOutput(session, session.resolver, _physical_rows(change, rows), "parquet", options, partition_by)
    describe = FileDescriber(table, has_utc_folders=True)

    def publish(name: str) -> DataFile | None:
        path = folder + name.replace(commits.UNNUMBERED, "part-00000-")
        if not (entry := fs.status(f"{staged}/{name}")):
            raise FileNotFoundError(f"{name} was deleted during the write")
        file = describe(entry, path)
        if not file.statistics["numRecords"]:
            return None
        change.new_uris.append(below(table.root, path))
        _move(entry, below(table.root, path))
        return file

    with as_write_failure(table.root):
        staged = f"{change.staging_folder()}/{uuid.uuid4().hex}"
        fs.make_folders(staged)
        names = output.stage(staged, table.root)
        apply = overlap.results if fs.is_s3(staged) else map
        return list(filter(None, apply(publish, names)))


def add_rows(change: Transaction, rows: Frame, options: Mapping[str, str] = {}) -> list[DataFile]:
    """Adds rows that have the table's columns, if they meet its constraints."""
    resolver = change.session.resolver
    if change.changes_data:
        rows = values.checked(resolver, rows, list(values.violations(resolver, rows, change.table)))
    files = _write(change, rows, "", options)
    change.added += files
    return files


def add_changes(change: Transaction, rows: Frame) -> None:
    """Adds rows to the change feed. They have the table's columns, followed by _change_type."""
    for file in _write(change, rows, f"{CHANGE_FOLDER}/", {}):
        fields = {key: file.fields[key] for key in ("path", "partitionValues", "size")}
        change.change_files.append(DataFile({**fields, "dataChange": False}))


def output_metrics(files: list[DataFile]) -> dict[str, int]:
    rows = sum(file.statistics["numRecords"] for file in files)
    return {"numFiles": len(files), "numOutputRows": rows, "numOutputBytes": sum(file.size for file in files)}
