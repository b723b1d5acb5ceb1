"""A Parquet file of a table, as an `add`, `remove` or `cdc` action of the log describes it."""

import decimal
import functools
import json
import re
import time
from typing import Any
from urllib.parse import quote, unquote

import pyarrow as pa

from tusk._fs import file_systems as fs
from tusk._fs.staging import below

type Action = dict[str, Any]  # One line of a commit: a single key, such as "add", with that action's fields.

_ABSOLUTE = re.compile(r"(?:([a-zA-Z][\w+.-]*):)?(?://([^/]*))?(/.*)", re.DOTALL)
_EXACT_JSON = json.JSONDecoder(parse_float=decimal.Decimal)


def now_ms() -> int:
    return time.time_ns() // 1_000_000


def logged_path(relative: str) -> str:
    return quote(relative, safe="/=", errors="surrogateescape")


def uri_of(root: str, logged: str) -> str:
    """Returns the URI for a path in the log. That is escaped, and usually relative to the table's folder `root`."""
    path = unquote(logged, errors="surrogateescape")
    if not (absolute := _ABSOLUTE.fullmatch(path)):
        return below(root, path)
    scheme, authority, rest = absolute.groups()
    system = f"{scheme}://{authority or ''}" if scheme == "file" or authority else fs.split_uri(root)[0]
    return system + rest


class DataFile:
    def __init__(self, fields: dict[str, Any]) -> None:
        self.fields = fields
        self.deletion_vector: dict[str, Any] | None = fields.get("deletionVector")
        vector = self.deletion_vector or {}
        # A file whose deletion vector changes counts as removed, and as added again under a new key.
        self.key = unquote(fields["path"]), vector.get("pathOrInlineDv"), vector.get("offset")

    def uri(self, root: str) -> str:
        return uri_of(root, self.fields["path"])

    @property
    def size(self) -> int:
        return self.fields["size"]

    @property
    def changes_data(self) -> bool:
        """False if the action has only moved rows between files, as OPTIMIZE does."""
        return self.fields.get("dataChange", True)

    @property
    def partition(self) -> tuple[tuple[str, str | None], ...]:
        """The name and the value's text of each partition column. An empty text means null."""
        return tuple(sorted((name, text or None) for name, text in self.fields["partitionValues"].items()))

    @functools.cached_property
    def statistics(self) -> dict[str, Any]:
        try:
            return _EXACT_JSON.decode(self.fields.get("stats") or "{}") or {}
        except ValueError:  # They are optional, so a file with damaged statistics is simply never skipped.
            return {}

    def added(self, changes_data: bool) -> Action:
        return {"add": {**self.fields, "dataChange": changes_data}}

    def removed(self, changes_data: bool) -> Action:
        kept = {
            key: self.fields[key] for key in ("path", "partitionValues", "size", "deletionVector") if key in self.fields
        }
        return {
            "remove": {**kept, "deletionTimestamp": now_ms(), "dataChange": changes_data, "extendedFileMetadata": True}
        }


def decoded(actions: pa.StructArray) -> list[dict[str, Any]]:
    """Returns the fields of a checkpoint's actions of one kind, as a commit would have them."""
    found: list[dict[str, Any]] = [{} for _ in range(len(actions))]
    for name, column in zip(actions.type.names, actions.flatten()):
        if column.null_count == len(column):
            continue
        for fields, value in zip(found, column.to_pylist(maps_as_pydicts="lossy")):
            if value is not None:
                fields[name] = value
    return found


def files_of(actions: list[Action], kind: str) -> list[DataFile]:
    return [DataFile(action[kind]) for action in actions if kind in action]


def first_of(actions: list[Action], kind: str) -> dict[str, Any]:
    """Returns the fields of the first action of this kind, or an empty dict."""
    return next((action[kind] for action in actions if kind in action), {})
