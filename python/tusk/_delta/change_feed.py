"""Reads the change feed: the rows that each commit has inserted, updated or deleted."""

from collections.abc import Mapping, Sequence

from pyspark.sql import types as T

from tusk._delta import schemas, targets
from tusk._delta.log import properties
from tusk._delta.log.data_files import Action, files_of, first_of
from tusk._delta.log.deletion_vectors import RowChoice, vector_of
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import EVERY_FILE, DeltaFiles, Input, frame_of, inputs_of
from tusk._properties import is_true
from tusk._pyspark.errors import analysis_error, error
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.plan import data_types as D
from tusk._tables.plan.nodes import Source
from tusk._tables.session import Session

# A change file stores each row's kind of change. For any other file, the kind is one of the constants.
_STORED = [T.StructField(schemas.CHANGE_TYPE, D.STRING)]
_CONSTANT_TYPES = D.STRING, D.LONG, D.TIMESTAMP  # The kind, and the version and time of the commit.


def is_wanted(options: Mapping[str, str]) -> bool:
    return is_true(options.get("readchangefeed", options.get("readchangedata")))


def source_of(session: Session, table: Snapshot, inputs: Sequence[Input]) -> DeltaFiles:
    schemas.check_feed_names_are_free(table)
    return DeltaFiles(session, table, inputs, EVERY_FILE, _STORED, _CONSTANT_TYPES)


def changes_frame(session: Session, table: Snapshot, source: Source) -> Frame:
    """Returns the feed's columns for a source that has those of `source_of`."""
    frame = frame_of(session, table, source)
    *own, stored_kind, file_kind, version, time = frame.fields
    kind = session.resolver.call("coalesce", file_kind.column, stored_kind.column)
    items = [P.Item(field.column, [field.name], field.metadata) for field in own]
    items += [P.Item(value, [name]) for value, name in zip((kind, version.column, time.column), schemas.FEED_COLUMNS)]
    return P.project(session.resolver, frame, items)


def check_recorded(table: Snapshot, version: int) -> None:
    if not table.is_on(properties.CHANGE_FEED):
        text = (
            f"The changes of version {version} of {table.name} were not recorded. Set the table property "
            f"{properties.CHANGE_FEED} to true, and start from that version."
        )
        raise analysis_error("DELTA_MISSING_CHANGE_DATA", text)


def _is_merge_without_effect(actions: list[Action]) -> bool:
    """Spark's MERGE may rewrite files although it changes no row, and it then writes no change files."""
    commit = first_of(actions, "commitInfo")
    metrics = commit.get("operationMetrics")
    if commit.get("operation") != "MERGE" or not isinstance(metrics, dict):
        return False
    return all(metrics.get(f"numTargetRows{kind}") == "0" for kind in ("Inserted", "Updated", "Deleted"))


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


def _versions(session: Session, table: Snapshot, options: Mapping[str, str]) -> range:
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
        last = min(targets.parse_version(options.get("endingversion", str(table.version))), table.version)
    if first > last:
        condition = "DELTA_CDC_START_VERSION_AFTER_LATEST" if first > table.version else "DELTA_INVALID_CDC_RANGE"
        text = f"The change feed of {table.name} cannot start at version {first} and end at {last}. Start earlier."
        raise error("IllegalArgumentException", condition, text)
    return range(first, last + 1)


def read(session: Session, table: Snapshot, options: Mapping[str, str]) -> Frame:
    log = log_of(table.root)
    versions = _versions(session, table, options)
    times = log.times_ms()
    inputs = []
    for version in versions:
        actions = log.required_commit(version)
        if version == versions.start or first_of(actions, "metaData"):
            then = log.at(version)
            check_recorded(then, version)
            if not schemas.has_only_grown(then, table):
                text = f"The columns of {table.name} have changed since version {version}. Start from a later one."
                raise analysis_error("DELTA_CHANGE_DATA_FEED_INCOMPATIBLE_SCHEMA_CHANGE", text)
        inputs += changed_rows(table, actions, version, times[version])
    return changes_frame(session, table, source_of(session, table, inputs))
