"""Streams from and into a table."""

import itertools
import sys
from collections.abc import Iterator, Mapping
from typing import NamedTuple

from pyspark.sql import types as T

from tusk._delta import change_feed, definitions, reading, saving, schemas, targets
from tusk._delta.log import statistics
from tusk._delta.log.data_files import Action, files_of, first_of
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.saving import Write
from tusk._delta.sources import DeltaFiles, Input, frame_of, inputs_of
from tusk._delta.transaction import Transaction
from tusk._driver.settings import size
from tusk._fs import file_systems as fs
from tusk._fs.s3 import access as s3_access
from tusk._pyspark.errors import analysis_error, error, refusal
from tusk._streams.files.options import required_path
from tusk._streams.interfaces import Destination, Offset, QueryContext, Sink, Stream, StreamReader
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.store import as_statement_failure
from tusk._tables.formats.options import Options, bad_option
from tusk._tables.plan.nodes import Source
from tusk._tables.session import Session
from tusk._tables.syntax.query_parser import parse_name

_REFUSED_OPTIONS = ("excludeRegex", "schemaTrackingLocation", "timestampAsOf", "versionAsOf")


class _Position(NamedTuple):
    """A place between two files of a stream."""

    version: int
    files_before: int  # Of this version.
    is_snapshot: bool  # Whether all files of this version are read, as at a stream's start, or only those that it adds.


def _position(offset: Offset) -> _Position:
    return _Position(offset["reservoirVersion"], offset["index"], offset["isStartingVersion"])


class DeltaStream(Stream):
    kind = "delta"

    def __init__(self, session: Session, table: Snapshot, options: Mapping[str, str]) -> None:
        self.table = table
        self.options = options
        self.has_changes = change_feed.is_wanted(options)
        self.schema = self.source_of(session, []).schema

    def source_of(self, session: Session, inputs: list[Input]) -> DeltaFiles:
        return (change_feed.ChangeFiles if self.has_changes else DeltaFiles)(session, self.table, inputs)

    def describe(self) -> str:
        return f"DeltaSource[{self.table.name}]"

    def open(self, query: QueryContext, folder: str) -> StreamReader:
        return DeltaStreamReader(self, query.session)


@as_statement_failure()
def stream_of(session: Session, options: Mapping[str, str], schema: T.StructType | None) -> Frame:
    root = session.uri(required_path(options))
    options = s3_access.take_options([root], options)
    if refused := [name for name in _REFUSED_OPTIONS if name.lower() in options]:
        raise refusal(f"The option {refused[0]} of a stream from a Delta table")
    if "startingversion" in options and "startingtimestamp" in options:
        raise bad_option("Give either startingVersion or startingTimestamp, not both.")
    table = reading.readable_table(root, schema)
    stream = DeltaStream(session, table, options)
    return (change_feed.changes_frame if stream.has_changes else frame_of)(session, table, stream)


class DeltaStreamReader(StreamReader):
    def __init__(self, stream: DeltaStream, session: Session) -> None:
        self._stream = stream
        self._session = session
        self._table = stream.table
        self._log = log_of(stream.table.root)
        self._options = options = Options(stream.options, {})
        self._most_bytes = size(stream.options, "maxbytespertrigger", str(sys.maxsize), "b")
        has_byte_limit = "maxbytespertrigger" in stream.options
        self._most_files = int(options.number("maxFilesPerTrigger", sys.maxsize if has_byte_limit else 1000))
        if self._most_files < 1:
            raise bad_option("The option maxFilesPerTrigger must be a positive number.")
        self._last_version = sys.maxsize
        self._first: _Position | None = None
        self._is_definition_checked = False  # A query may resume at a version that had other columns.
        self._snapshot: tuple[int, list[Input]] = -1, []

    def fix_end(self) -> None:
        self._last_version = self._log.existing().version

    def _start(self, latest: Snapshot) -> _Position:
        options = self._stream.options
        if "startingtimestamp" in options:
            return _Position(
                targets.first_version_from(self._session, self._log, options["startingtimestamp"]), 0, False
            )
        if "startingversion" not in options:
            return _Position(min(latest.version, self._last_version), 0, True)
        text = options["startingversion"]
        version = latest.version + 1 if text.lower() == "latest" else targets.parse_version(text)
        return _Position(version, 0, False)

    def _check_definition(self, then: Snapshot) -> None:
        if self._stream.has_changes:
            change_feed.check_recorded(then)
        self._check_columns(then)
        self._is_definition_checked = True

    def _check_columns(self, then: Snapshot) -> None:
        """Checks that the stream's columns, which it has taken from one version, can hold the rows of another."""
        fits = schemas.has_only_grown(then, self._table)
        if then.version > self._table.version:
            fits = fits and schemas.has_only_grown(self._table, then)
            text = (
                f"The columns of {then.name} have changed in version {then.version}. Create the stream again with "
                "readStream, and restart the query."
            )
        else:
            text = (
                f"The stream needs rows of version {then.version} of {then.name}, whose columns have changed since. To "
                "lose no rows, start again with an empty sink, a new checkpoint, and no starting version or time."
            )
        if not fits:
            raise error("SparkException", "DELTA_SCHEMA_CHANGED", text)

    def _snapshot_inputs(self, version: int) -> list[Input]:
        if self._snapshot[0] != version:
            then = self._log.at(version)
            self._check_definition(then)
            files = sorted(then.files.values(), key=lambda file: (file.fields.get("modificationTime", 0), file.key[0]))
            constants = (
                ("insert", version, targets.time_of(self._log.time_ms(version))) if self._stream.has_changes else ()
            )
            self._snapshot = version, inputs_of(then, files, *constants)
        return self._snapshot[1]

    def _added_inputs(self, version: int, actions: list[Action]) -> list[Input]:
        added, removed = ([file for file in files_of(actions, kind) if file.changes_data] for kind in ("add", "remove"))
        flag = self._options.flag
        if removed and flag("skipChangeCommits"):
            return []
        if removed and not (flag("ignoreChanges") or flag("ignoreDeletes") and not added):
            operation = first_of(actions, "commitInfo").get("operation", "change")
            text = (
                f"The {operation} in version {version} of {self._table.name} has changed or deleted rows, which a stream "
                "cannot take back. Set the option skipChangeCommits to leave it out, or use readChangeFeed."
            )
            raise error("UnsupportedOperationException", "DELTA_SOURCE_TABLE_IGNORE_CHANGES", text)
        return inputs_of(self._table, added)

    def _inputs(self, version: int, is_snapshot: bool) -> list[Input]:
        if is_snapshot:
            return self._snapshot_inputs(version)
        actions = self._log.required_commit(version)
        if first_of(actions, "metaData") or first_of(actions, "protocol"):
            self._is_definition_checked = False
        # An earlier definition does not matter if no rows were written under it.
        has_rows = any(file.changes_data for kind in ("add", "remove") for file in files_of(actions, kind))
        if not self._is_definition_checked and (has_rows or version > self._table.version):
            self._check_definition(self._log.at(version))
        if self._stream.has_changes:
            if before := change_feed.replaced_definition(self._log, actions, version):
                self._check_columns(before)
            return change_feed.changed_rows(self._table, actions, version, self._log.time_ms(version))
        return self._added_inputs(version, actions)

    def _steps(self, start: _Position, last_version: int) -> Iterator[tuple[list[Input], _Position]]:
        """Yields the files that a batch takes all or none of, with the position after them."""
        for version in range(start.version, last_version + 1):
            is_snapshot = start.is_snapshot and version == start.version
            inputs = self._inputs(version, is_snapshot)
            done = start.files_before if version == start.version else 0
            # An update's old and new rows belong into the same batch.
            if is_snapshot or not self._stream.has_changes:
                for index in range(done, len(inputs) - 1):
                    yield [inputs[index]], _Position(version, index + 1, is_snapshot)
                    done = index + 1
            yield inputs[done:], _Position(version + 1, 0, False)

    @as_statement_failure()
    def latest_offset(self, start: Offset, is_limited: bool) -> Offset:
        latest = self._log.existing()
        table_id = latest.metadata["id"]
        if table_id != self._table.metadata["id"] or start and start["reservoirId"] != table_id:
            text = f"{latest.name} is another table than the one that the stream has read so far. Use a new checkpoint."
            raise error("SparkException", "DIFFERENT_DELTA_TABLE_READ_BY_STREAMING_SOURCE", text)
        if start is None:
            self._first = self._first or self._start(latest)
        begin = end = _position(start) if start else self._first
        assert begin
        count = total = 0
        for inputs, after in self._steps(begin, min(latest.version, self._last_version)):
            count += len(inputs)
            total += sum(given.file.size for given in inputs)
            end = after
            if is_limited and (count >= self._most_files or total >= self._most_bytes):
                break
        # The first offset is always recorded, since "latest" would mean a later version after a restart.
        if start and end == begin:
            return start
        assert end
        offset = {
            "reservoirId": table_id,
            "reservoirVersion": end.version,
            "index": end.files_before,
            "isStartingVersion": end.is_snapshot,
        }
        return offset if start else {**offset, "first": list(begin)}

    @as_statement_failure()
    def rows(self, start: Offset, end: Offset) -> Source:
        begin, last = _position(start) if start else _Position(*end["first"]), _position(end)
        steps = self._steps(begin, last.version if last.files_before else last.version - 1)
        taken = itertools.takewhile(lambda step: step[1][:2] <= last[:2], steps)
        return self._stream.source_of(self._session, [given for inputs, _ in taken for given in inputs])

    def count(self, session: Session, rows: Source) -> int:
        assert isinstance(rows, DeltaFiles)
        if self._stream.has_changes:
            return super().count(session, rows)
        return sum(statistics.live_rows(self._table.root, given.file) for given in rows.inputs)


class DeltaSink(Sink):
    """Commits each batch together with its number, so that a batch that is repeated after a failure is skipped."""

    @as_statement_failure()
    def __init__(self, query: QueryContext, destination: Destination) -> None:
        if query.output_mode == "update":
            text = "A Delta table takes the output modes append and complete. To update rows, merge in foreachBatch."
            raise analysis_error("DELTA_UNSUPPORTED_OUTPUT_MODE", text)
        self._query = query
        self._destination = destination
        session = query.session
        self._root = (
            self._table_folder() if destination.table else session.appended_uri(required_path(destination.options))
        )
        self._options = s3_access.take_options([self._root], destination.options)

    def _table_folder(self) -> str:
        session, destination = self._query.session, self._destination
        parts = parse_name(destination.table)
        if not targets.find(session, parts):
            table = session.catalog.new_table(parts)
            table.schema = schemas.of_data(destination.schema)
            table.partition_by = list(destination.partition_by)
            table.options = saving.properties_in(destination.options)
            if path := destination.options.get("path"):
                session.catalog.place(table, path)
            definitions.create_table(session, table, None, "ignore")
        return targets.required(session, parts, "toTable").root

    def describe(self) -> str:
        return f"DeltaSink[{fs.shown(self._root)}]"

    @as_statement_failure()
    def add_batch(self, batch_id: int, output: Frame) -> int:
        query = self._query
        options = {
            **self._options,
            "txnappid": query.id,
            "txnversion": str(batch_id),
            "partitionoverwritemode": "static",
        }
        with Transaction(query.session, self._root, "STREAMING UPDATE", options) as change:
            if self._destination.table:
                change.log.existing()
            if not change.is_repeated:
                write = Write(output, query.output_mode == "complete", options, self._destination.partition_by)
                metrics = saving.write_rows(change, write)
                change.commit(
                    {"outputMode": query.output_mode.title(), "queryId": query.id, "epochId": batch_id}, metrics
                )
        return -1
