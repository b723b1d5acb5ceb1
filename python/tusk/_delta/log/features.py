"""The features that a table's protocol demands of readers and writers, and which of them Tusk has."""

from collections.abc import Iterable
from typing import Any

from tusk._delta.log.snapshot import Snapshot
from tusk._pyspark.errors import refusal

# What each of the writer versions 1 to 6 adds to the one before it. Version 7 lists its features by name.
_BY_WRITER_VERSION = (
    (),
    ("appendOnly", "invariants"),
    ("checkConstraints",),
    ("changeDataFeed", "generatedColumns"),
    ("columnMapping",),
    ("identityColumns",),
)
_NAMED_READER, _NAMED_WRITER = 3, 7
# A column of the type VARIANT is refused when it is read, but some writers declare the feature for all tables.
_READABLE = {"columnMapping", "deletionVectors", "timestampNtz", "v2Checkpoint", "vacuumProtocolCheck", "variantType"}
_WRITABLE = _READABLE.union(*_BY_WRITER_VERSION, ("clustering", "domainMetadata"))
_BY_LOWER_NAME = {name.lower(): name for name in _WRITABLE}
DEFAULT_PROTOCOL = {"minReaderVersion": 1, "minWriterVersion": 2}


def _of_version(writer: int) -> set[str]:
    return set().union(*_BY_WRITER_VERSION[:writer])


def features_of(protocol: dict[str, Any]) -> set[str]:
    writer = protocol["minWriterVersion"]
    return set(protocol.get("writerFeatures") or ()) if writer >= _NAMED_WRITER else _of_version(writer)


def _check(snapshot: Snapshot, action: str, role: str, most: int, supported: set[str]) -> None:
    if (version := snapshot.protocol[f"min{role.title()}Version"]) > most:
        raise refusal(f"{action} {snapshot.name}, a Delta table of {role} version {version},")
    if missing := sorted(set(snapshot.protocol.get(f"{role}Features") or ()) - supported):
        raise refusal(f"{action} {snapshot.name}, a Delta table with the feature {', '.join(missing)},")


def check_readable(snapshot: Snapshot) -> None:
    if None in features_of(snapshot.protocol):
        raise ValueError("a feature has no name")
    _check(snapshot, "Reading", "reader", _NAMED_READER, _READABLE)


def check_writable(snapshot: Snapshot) -> None:
    _check(snapshot, "Changing", "writer", _NAMED_WRITER, _WRITABLE)
    if any(key.startswith("delta.identity.") for field in snapshot.schema for key in field.metadata):
        raise refusal(f"Changing {snapshot.name}, a Delta table with the feature identityColumns,")
    if snapshot.is_on("delta.compatibility.symlinkFormatManifest.enabled"):
        raise refusal(
            f"Changing {snapshot.name}, a Delta table with delta.compatibility.symlinkFormatManifest.enabled,"
        )


def spelled(name: str) -> str:
    if name.lower() not in _BY_LOWER_NAME:
        raise refusal(f"The feature {name} of Delta tables")
    return _BY_LOWER_NAME[name.lower()]


def upgraded(protocol: dict[str, Any], needed: Iterable[str], reader: int = 1, writer: int = 1) -> dict[str, Any]:
    """Returns the lowest protocol that has the features of `protocol`, the `needed` ones, and those of the versions."""
    had = features_of(protocol)
    names = had.union(needed, _of_version(writer) if writer < _NAMED_WRITER else ())
    if reader == 2:
        names.add("columnMapping")
    if names == had:
        return protocol
    of_readers = names & _READABLE
    reader = _NAMED_READER if of_readers - {"columnMapping"} else 2 if of_readers else 1
    numbered = (version for version in range(1, _NAMED_WRITER) if _of_version(version) == names)
    writer = next(numbered, _NAMED_WRITER)
    result: dict[str, Any] = {"minReaderVersion": reader, "minWriterVersion": writer}
    if reader == _NAMED_READER:
        result["readerFeatures"] = sorted(of_readers)
    if writer == _NAMED_WRITER:
        result["writerFeatures"] = sorted(names)
    return result
