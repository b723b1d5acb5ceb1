"""DESCRIBE HISTORY and DESCRIBE DETAIL."""

import json
from collections.abc import Mapping
from typing import Any

from tusk._delta.log import features
from tusk._delta.log.data_files import first_of
from tusk._delta.log.folder import log_of
from tusk._delta.targets import Target, time_of
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.catalog import CATALOG
from tusk._tables.session import Session

# The columns of the history after the version and its time. Each is a field of the action commitInfo.
_OF_COMMIT = {
    "userId": "string",
    "userName": "string",
    "operation": "string",
    "operationParameters": "map<string, string>",
    "job": "struct<jobId: string, jobName: string, jobRunId: string, runId: string, jobOwnerId: string, triggerType: string>",
    "notebook": "struct<notebookId: string>",
    "clusterId": "string",
    "readVersion": "bigint",
    "isolationLevel": "string",
    "isBlindAppend": "boolean",
    "operationMetrics": "map<string, string>",
    "userMetadata": "string",
    "engineInfo": "string",
}
_HISTORY = "version bigint, timestamp timestamp, " + ", ".join(f"{name} {kind}" for name, kind in _OF_COMMIT.items())
_DETAIL = (
    "format string, id string, name string, description string, location string, createdAt timestamp, "
    "lastModified timestamp, partitionColumns array<string>, clusteringColumns array<string>, numFiles bigint, "
    "sizeInBytes bigint, properties map<string, string>, minReaderVersion int, minWriterVersion int, "
    "tableFeatures array<string>"
)


def _as_column(value: Any, kind: str) -> Any:
    """Writers may put any JSON into commitInfo, so a value of another type than the column's becomes null."""
    if kind.startswith(("map", "struct")):
        if not isinstance(value, Mapping):
            return None
        return {key: each if isinstance(each, str) else json.dumps(each) for key, each in value.items()}
    if type(value) is int and value.bit_length() > 63:
        return None
    return value if type(value) is {"string": str, "bigint": int, "boolean": bool}[kind] else None


def history(session: Session, target: Target, most: int | None) -> Frame:
    log = log_of(target.root)
    log.existing()
    rows = []
    for version, time_ms in list(reversed(log.times_ms().items()))[:most]:
        info = first_of(log.required_commit(version), "commitInfo")
        rows.append(
            (version, time_of(time_ms), *(_as_column(info.get(name), kind) for name, kind in _OF_COMMIT.items()))
        )
    return session.local_frame(rows, _HISTORY)


def detail(session: Session, target: Target) -> Frame:
    table = target.existing()
    created_ms = table.metadata.get("createdTime")
    modified_ms = log_of(table.root).times_ms().get(table.version)
    clustering = json.loads(table.domains.get("delta.clustering", {}).get("configuration", "{}"))
    row = (
        "delta",
        table.metadata["id"],
        ".".join(target.qualifier) if target.qualifier[:1] == (CATALOG,) else table.metadata.get("name"),
        table.metadata.get("description"),
        table.name,
        *(time and time_of(time) for time in (created_ms, modified_ms)),
        table.partition_by,
        [".".join(path) for path in clustering.get("clusteringColumns", ())],
        len(table.files),
        sum(file.size for file in table.files.values()),
        table.properties,
        table.protocol["minReaderVersion"],
        table.protocol["minWriterVersion"],
        sorted(features.features_of(table.protocol)),
    )
    return session.local_frame([row], _DETAIL)
