"""Reads the change feed: the rows that each commit has inserted, updated or deleted."""

import sys
from collections.abc import Mapping, Sequence
from typing import Any

from pyspark.sql import types as T

from tusk._delta import schemas, targets
from tusk._delta.log import properties
from tusk._delta.log.data_files import Action, files_of, first_of
from tusk._delta.log.deletion_vectors import RowChoice, vector_of
from tusk._delta.log.folder import Log, log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import EVERY_FILE, DeltaFiles, Input, frame_of, inputs_of
from tusk._properties import is_true
from tusk._pyspark.errors import analysis_error, error, replaced_input
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.store import as_statement_failure
from tusk._tables.plan import data_types as D
from tusk._tables.plan.nodes import Source
from tusk._tables.session import Session

# A change file stores each row's kind of change. For any other file, the kind is one of the constants.
_STORED = [T.StructField(schemas.CHANGE_TYPE, D.STRING)]
_CONSTANT_TYPES = D.STRING, D.LONG, D.TIMESTAMP  # The kind, and the version and time of the commit.


def is_wanted(options: Mapping[str, str]) -> bool:
    return is_true(options.get("readchangefeed", options.get("readchangedata")))


class ChangeFiles(DeltaFiles):
    def __init__(self, session: Session, table: Snapshot, inputs: Sequence[Input]) -> None:
        schemas.check_feed_names_are_free(table)
        super().__init__(session, table, inputs, EVERY_FILE, _STORED, _CONSTANT_TYPES)


def changes_frame(session: Session, table: Snapshot, source: Source) -> Frame:
    """Returns the feed's columns for a source that has those of ChangeFiles."""
    frame = frame_of(session, table, source)
    *own, stored_kind, file_kind, version, time = frame.fields
    kind = session.resolver.call("coalesce", file_kind.column, stored_kind.column)
    items = [P.Item(field.column, [field.name], field.metadata) for field in own]
    items += [P.Item(value, [name]) for value, name in zip((kind, version.column, time.column), schemas.FEED_COLUMNS)]
    return P.project(session.resolver, frame, items)


def check_recorded(table: Snapshot) -> None:
    if not table.is_on(properties.CHANGE_FEED):
        text = (
            f"The changes of version {table.version} of {table.name} were not recorded. Start from a later version in "
            f"which the table property {properties.CHANGE_FEED} is true."
        )
        raise analysis_error("DELTA_MISSING_CHANGE_DATA", text)


def _is_merge_without_effect(actions: list[Action]) -> bool:
    """Spark's MERGE may rewrite files although it changes no row, and it then writes no change files."""
    commit = first_of(actions, "commitInfo")
    metrics = commit.get("operationMetrics")
    if commit.get("operation") != "MERGE" or not isinstance(metrics, dict):
        return False
    return all(metrics.get(f"numTargetRows{kind}") == "0" for kind in ("Inserted", "Updated", "Deleted"))


def replaced_definition(log: Log, actions: list[Action], version: int) -> Snapshot | None:
    """Returns the previous version if this commit redefines the table, and the feed reads files that it removes."""
    removes_rows = any(file.changes_data for file in files_of(actions, "remove"))
    reads_old_files = removes_rows and not files_of(actions, "cdc")
    return log.at(version - 1) if reads_old_files and first_of(actions, "metaData") else None


def changed_rows(table: Snapshot, actions: list[Action], version: int, time_ms: int) -> list[Input]:
    commit = version, targets.time_of(time_ms)
    if change_files := files_of(actions, "cdc"):
        return inputs_of(table, change_files, None, *commit)
    if _is_merge_without_effect(actions):
        return []
    added, removed = (
        {file.key[0]: file for file in files_of(actions, kind) if file.changes_data} for kind in ("add", "remove")
    )
    inputs = []
    for kind, files, others in ("insert", added, removed), ("delete", removed, added):
        for path, file in files.items():
            if path not in others:
                inputs += inputs_of(table, [file], kind, *commit)
            # The file stays, with another deletion vector. The rows that only one of the two marks have changed.
            elif marked := vector_of(table.root, others[path]):
                inputs.append(Input(file, RowChoice(vector_of(table.root, file), marked), (kind, *commit)))
    return inputs


def _bounds(session: Session, table: Snapshot, options: Mapping[str, str]) -> tuple[int, int]:
    """Returns the first and the last version that are wanted. The last one need not exist yet."""
    log = log_of(table.root)
    for end in ("starting", "ending"):
        if f"{end}version" in options and f"{end}timestamp" in options:
            raise analysis_error(
                "DELTA_MULTIPLE_CDC_BOUNDARY", f"Give either {end}Version or {end}Timestamp, not both."
            )
    if "startingtimestamp" in options:
        first = targets.first_version_from(session, log, options["startingtimestamp"])
    elif "startingversion" in options:
        first = targets.parse_version(options["startingversion"])
    else:
        text = "A read of the change feed needs the option startingVersion or startingTimestamp."
        raise analysis_error("DELTA_NO_START_FOR_CDC_READ", text)
    if "endingtimestamp" in options:
        last = targets.version_at(session, log, options["endingtimestamp"], may_be_later=True)
    else:
        last = targets.parse_version(options.get("endingversion", str(sys.maxsize)))
    if first > (end_now := min(last, table.version)):
        condition = "DELTA_CDC_START_VERSION_AFTER_LATEST" if first > table.version else "DELTA_INVALID_CDC_RANGE"
        text = f"The change feed of {table.name} cannot start at version {first} and end at {end_now}. Start earlier."
        raise error("IllegalArgumentException", condition, text)
    return first, last


def _check_columns(table: Snapshot, then: Snapshot) -> None:
    """Checks that the files of the version `then` can be read with the columns of `table`."""
    older, newer = (then, table) if then.version < table.version else (table, then)
    if not schemas.has_only_grown(older, newer):
        text = (
            f"The columns of {table.name} have changed between the versions {older.version} and {newer.version}. "
            "Read the change feed in ranges that do not include that change."
        )
        raise error("UnsupportedOperationException", "DELTA_CHANGE_DATA_FEED_INCOMPATIBLE_SCHEMA_CHANGE", text)


def _inputs(table: Snapshot, versions: range) -> list[Input]:
    log = log_of(table.root)
    times = log.times_ms()
    inputs = []
    for version in versions:
        actions = log.required_commit(version)
        if version == versions.start or first_of(actions, "metaData"):
            then = log.at(version)
            check_recorded(then)
            _check_columns(table, then)
        if before := replaced_definition(log, actions, version):
            _check_columns(table, before)
        inputs += changed_rows(table, actions, version, times[version])
    return inputs


class _LatestChanges(ChangeFiles):
    """Reads those of the wanted versions that exist when a query begins, as a DataFrame does in Spark."""

    # A program may apply the cached changes, and then note their last version as the place to go on from.
    refreshes_caches = False

    def __init__(self, session: Session, table: Snapshot, first: int, last: int) -> None:
        self._last = last
        self._versions = range(first, min(last, table.version) + 1)
        super().__init__(session, table, _inputs(table, self._versions))

    @as_statement_failure()
    def prepare(self, session: Any) -> None:
        latest = log_of(self.table.root).latest()
        if latest.metadata.get("id") != self.table.metadata["id"]:
            raise replaced_input(latest.name)
        versions = range(self._versions.start, min(self._last, latest.version) + 1)
        if versions != self._versions:
            self.inputs = _inputs(self.table, versions)
            self._take(self._listed(must_exist=False).files)
            self._versions = versions

    def has_other_files(self) -> bool:
        """Tells a view whether it must be planned again. New commits do not need that."""
        latest = log_of(self.table.root).latest()
        return latest.layout != self.table.layout or latest.metadata["id"] != self.table.metadata["id"]


def read(session: Session, latest: Snapshot, options: Mapping[str, str]) -> Frame:
    if options.keys() & {"versionasof", "timestampasof"}:
        text = "The change feed cannot be read as of a version or time. Use endingVersion or endingTimestamp."
        raise analysis_error("DELTA_UNSUPPORTED_TIME_TRAVEL_VIEWS", text)
    first, last = _bounds(session, latest, options)
    at_end = log_of(latest.root).at(min(last, latest.version))
    # As in Spark, only a table without column mapping shows the columns that were added after the range.
    shows_latest = not latest.maps_columns and schemas.has_only_grown(at_end, latest)
    table = latest if shows_latest else at_end
    return changes_frame(session, table, _LatestChanges(session, table, first, last))
