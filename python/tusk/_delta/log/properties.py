"""The table properties that begin with `delta.`: their spelling, valid values and defaults."""

import re
from collections.abc import Mapping

from tusk._delta.log import features
from tusk._delta.log.snapshot import Snapshot
from tusk._properties import is_true
from tusk._pyspark.errors import analysis_error, error, refusal

APPEND_ONLY = "delta.appendOnly"
CHANGE_FEED = "delta.enableChangeDataFeed"
MAPPING_MODE = "delta.columnMapping.mode"
LAST_COLUMN_ID = "delta.columnMapping.maxColumnId"
READER_VERSION, WRITER_VERSION = "delta.minReaderVersion", "delta.minWriterVersion"
CONSTRAINT, FEATURE = "delta.constraints.", "delta.feature."

_UNIT_MS = {
    "millisecond": 1,
    "second": 1000,
    "minute": 60_000,
    "hour": 3_600_000,
    "day": 86_400_000,
    "week": 604_800_000,
}
_AMOUNT = rf"(\d+)\s+({'|'.join(_UNIT_MS)})s?"
_LARGEST_NUMBER = 2**31 - 1  # Spark reads the numbers as 32-bit integers.
_FLAG = "true|false", "true or false"
_COUNT = r"[1-9]\d{0,9}", "a positive number"
_INTERVAL = rf"(interval\s+)?({_AMOUNT}\s*)+", "a time such as 'interval 7 days'"
# The pattern of each property's values, and how a message describes them.
_VALUES = {
    APPEND_ONLY: _FLAG,
    CHANGE_FEED: _FLAG,
    MAPPING_MODE: ("none|name|id", "none, name or id"),
    LAST_COLUMN_ID: (r"\d+", "a number"),
    READER_VERSION: ("[1-3]", "1, 2 or 3"),
    WRITER_VERSION: ("[1-7]", "a number from 1 to 7"),
    "delta.checkpointInterval": _COUNT,
    "delta.checkpointPolicy": ("classic|v2", "classic or v2"),
    "delta.dataSkippingNumIndexedCols": (r"-1|\d{1,10}", "a number"),
    "delta.dataSkippingStatsColumns": (".*", "a list of columns"),
    "delta.deletedFileRetentionDuration": _INTERVAL,
    "delta.enableDeletionVectors": _FLAG,
    "delta.enableExpiredLogCleanup": _FLAG,
    "delta.isolationLevel": ("serializable", "Serializable"),
    "delta.logRetentionDuration": _INTERVAL,
    # These are kept for other writers. They change the layout of files, but no rows.
    "delta.autoOptimize.autoCompact": _FLAG,
    "delta.autoOptimize.optimizeWrite": _FLAG,
    "delta.checkpoint.writeStatsAsJson": _FLAG,
    "delta.checkpoint.writeStatsAsStruct": _FLAG,
    "delta.checkpointRetentionDuration": _INTERVAL,
    "delta.randomizeFilePrefixes": _FLAG,
    "delta.randomPrefixLength": _COUNT,
    "delta.setTransactionRetentionDuration": _INTERVAL,
}
_REFUSED = (
    "compatibility.symlinkFormatManifest.enabled enableIcebergCompatV1 enableIcebergCompatV2 enableInCommitTimestamps "
    "enableRowTracking enableTypeWidening universalFormat.enabledFormats"
)
_REFUSED_KEYS = {f"delta.{name}".lower(): f"delta.{name}" for name in _REFUSED.split()}
_BY_LOWER_KEY = {key.lower(): key for key in _VALUES}


def spelled(key: str) -> str:
    return _BY_LOWER_KEY.get(key.lower(), key)


def _checked(key: str, value: str) -> tuple[str, str]:
    lower = key.lower()
    if lower.startswith(FEATURE):
        if value.lower() not in ("supported", "enabled"):
            raise error("IllegalArgumentException", "", f"The table property {key} must be 'supported', not {value}.")
        return FEATURE + features.spelled(key[len(FEATURE) :]), value
    if lower.startswith(CONSTRAINT):
        return lower, value
    if not lower.startswith("delta."):
        return key, value
    if lower in _REFUSED_KEYS:
        if value.lower() not in ("", "false"):
            raise refusal(f"The table property {_REFUSED_KEYS[lower]}")
        return _REFUSED_KEYS[lower], value
    if lower not in _BY_LOWER_KEY:
        text = f"{key} is not a property of Delta tables. Check its spelling, or remove it."
        raise analysis_error("DELTA_UNKNOWN_CONFIGURATION", text)
    pattern, wanted = _VALUES[spelled(key)]
    if not re.fullmatch(pattern, value.strip(), re.IGNORECASE):
        raise error("IllegalArgumentException", "", f"The table property {spelled(key)} must be {wanted}, not {value}.")
    if value.strip().isdecimal() and int(value) > _LARGEST_NUMBER:
        text = f"The table property {spelled(key)} must be at most {_LARGEST_NUMBER}, not {value}."
        raise error("IllegalArgumentException", "", text)
    return spelled(key), value


def checked(given: Mapping[str, str]) -> dict[str, str]:
    """Returns the properties that a program sets, with their keys spelled as in the log."""
    return dict(_checked(key, str(value)) for key, value in given.items())


def needed_features(properties: Mapping[str, str]) -> set[str]:
    uses = {
        "appendOnly": is_true(properties.get(APPEND_ONLY)),
        "changeDataFeed": is_true(properties.get(CHANGE_FEED)),
        "checkConstraints": any(key.startswith(CONSTRAINT) for key in properties),
        "columnMapping": properties.get(MAPPING_MODE, "none").lower() != "none",
        "deletionVectors": is_true(properties.get("delta.enableDeletionVectors")),
        "v2Checkpoint": properties.get("delta.checkpointPolicy", "").lower() == "v2",
    }
    named = {key.removeprefix(FEATURE) for key in properties if key.startswith(FEATURE)}
    return named.union(name for name, is_used in uses.items() if is_used)


def _stored(snapshot: Snapshot, key: str, default: str) -> str:
    """Checks the value again, because another program may have written it."""
    _, text = _checked(key, str(snapshot.properties.get(key, default)))
    return text


def number(snapshot: Snapshot, key: str, default: int) -> int:
    return int(_stored(snapshot, key, str(default)))


def _interval_ms(snapshot: Snapshot, key: str, default: str) -> int:
    text = _stored(snapshot, key, default)
    return sum(int(count) * _UNIT_MS[unit] for count, unit in re.findall(_AMOUNT, text.lower()))


def file_retention_ms(snapshot: Snapshot) -> int:
    return _interval_ms(snapshot, "delta.deletedFileRetentionDuration", "1 week")


def log_retention_ms(snapshot: Snapshot) -> int:
    return _interval_ms(snapshot, "delta.logRetentionDuration", "30 days")


def checkpoint_interval(snapshot: Snapshot) -> int:
    return number(snapshot, "delta.checkpointInterval", 10)


def deletes_expired_log(snapshot: Snapshot) -> bool:
    return is_true(snapshot.properties.get("delta.enableExpiredLogCleanup", "true"))


def indexed_columns(table: Snapshot) -> int | None:
    """Returns how many of the first columns get statistics, or None if all do."""
    count = number(table, "delta.dataSkippingNumIndexedCols", 32)
    return None if count < 0 else count
