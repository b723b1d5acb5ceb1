"""Reads and writes checkpoints: Parquet files with all actions that are still in force, which spare a reader the
earlier commits."""

import json
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq

from tusk._delta.log.data_files import Action, decoded, uri_of
from tusk._delta.log.snapshot import Snapshot
from tusk._fs import file_systems as fs
from tusk._fs.staging import below

_TEXT, _INT, _LONG, _FLAG = pa.string(), pa.int32(), pa.int64(), pa.bool_()
_TEXTS, _PAIRS = pa.list_(_TEXT), pa.map_(_TEXT, _TEXT)


def _struct(**fields: pa.DataType) -> pa.DataType:
    return pa.struct(fields)


_VECTOR = _struct(storageType=_TEXT, pathOrInlineDv=_TEXT, offset=_INT, sizeInBytes=_INT, cardinality=_LONG)
_OF_FILE = dict(path=_TEXT, partitionValues=_PAIRS, size=_LONG, dataChange=_FLAG, tags=_PAIRS, deletionVector=_VECTOR)
_ACTIONS = {
    "protocol": _struct(minReaderVersion=_INT, minWriterVersion=_INT, readerFeatures=_TEXTS, writerFeatures=_TEXTS),
    "metaData": _struct(
        id=_TEXT,
        name=_TEXT,
        description=_TEXT,
        format=_struct(provider=_TEXT, options=_PAIRS),
        schemaString=_TEXT,
        partitionColumns=_TEXTS,
        configuration=_PAIRS,
        createdTime=_LONG,
    ),
    "txn": _struct(appId=_TEXT, version=_LONG, lastUpdated=_LONG),
    "domainMetadata": _struct(domain=_TEXT, configuration=_TEXT, removed=_FLAG),
    "remove": _struct(**_OF_FILE, deletionTimestamp=_LONG, extendedFileMetadata=_FLAG),
    "add": _struct(**_OF_FILE, modificationTime=_LONG, stats=_TEXT, clusteringProvider=_TEXT),
    # The second version of checkpoints has these too. Its file actions may stand in further files, the sidecars.
    "checkpointMetadata": _struct(version=_LONG, tags=_PAIRS),
    "sidecar": _struct(path=_TEXT, sizeInBytes=_LONG, modificationTime=_LONG, tags=_PAIRS),
}
_ANY_ACTION = _struct(**_ACTIONS, cdc=_struct(**_OF_FILE))
_FILE_FIELDS = {"path": str, "partitionValues": dict, "size": int}
_REQUIRED_FIELDS: dict[str, dict[str, type]] = {
    "add": _FILE_FIELDS,
    "cdc": _FILE_FIELDS,
    "remove": {"path": str},
    "protocol": {"minReaderVersion": int, "minWriterVersion": int},
}


def parse_lines(data: bytes) -> list[Action]:
    """Raises an error unless the actions have the protocol's fields and types."""
    actions = [json.loads(line) for line in data.splitlines() if line.strip()]
    for action in actions:
        for kind, fields in action.items():
            for name, wanted in _REQUIRED_FIELDS.get(kind, {}).items():
                if type(fields.get(name)) is not wanted:
                    raise ValueError(f"{kind} has no valid {name}")
    pa.array(actions, _ANY_ACTION)  # Checks the types of the other fields.
    return actions


def _parquet_actions(data: bytes) -> dict[str, pa.StructArray]:
    """Returns the actions of each kind that the file has, with only the fields that Tusk knows."""
    table = pq.ParquetFile(pa.BufferReader(data)).read(use_threads=False)
    found = {}
    for kind in _ACTIONS:
        if kind in table.schema.names and table[kind].null_count < len(table):
            actions = table[kind].drop_null().combine_chunks()
            known = [name for name in _ACTIONS[kind].names if name in actions.type.names]
            found[kind] = pa.StructArray.from_arrays([actions.field(name) for name in known], known)
    return found


def read(uri: str) -> tuple[list[Action], list[pa.StructArray]]:
    """Returns the actions, and apart from them the `remove` actions in Parquet, which a query need not decode."""
    data = fs.read_bytes(uri)
    tombstones = []
    if uri.endswith(".json"):
        actions = parse_lines(data)
    else:
        by_kind = _parquet_actions(data)
        if "remove" in by_kind:
            tombstones.append(by_kind.pop("remove"))
        actions = [{kind: fields} for kind, column in by_kind.items() for fields in decoded(column)]
    if any(each.field("path").null_count for each in tombstones):
        raise ValueError("a removed file has no path")
    for sidecar in [action["sidecar"] for action in actions if "sidecar" in action]:
        more_actions, more_tombstones = read(uri_of(below(fs.parent(uri), "_sidecars"), sidecar["path"]))
        actions += more_actions
        tombstones += more_tombstones
    return actions, tombstones


def actions_of(snapshot: Snapshot, removed_since_ms: int) -> list[Action]:
    removed = (file.fields for file in snapshot.removed())
    actions: list[Any] = [
        {"protocol": snapshot.protocol},
        {"metaData": snapshot.metadata},
        *({"txn": fields} for fields in snapshot.transactions.values()),
        *({"domainMetadata": fields} for fields in snapshot.domains.values() if not fields.get("removed")),
        *({"remove": fields} for fields in removed if (fields.get("deletionTimestamp") or 0) >= removed_since_ms),
        *(file.added(changes_data=False) for file in snapshot.files.values()),
    ]
    if "v2Checkpoint" in (snapshot.protocol.get("writerFeatures") or ()):
        actions.append({"checkpointMetadata": {"version": snapshot.version}})
    return actions


def encoded(actions: list[Action]) -> bytes:
    kinds = dict(_ACTIONS)
    if "checkpointMetadata" not in actions[-1]:
        del kinds["checkpointMetadata"], kinds["sidecar"]
    sink = pa.BufferOutputStream()
    pq.write_table(pa.Table.from_pylist(actions, pa.schema(kinds)), sink, store_schema=False)
    return sink.getvalue().to_pybytes()
