"""The state of a table at one version, which results from applying the actions of its commits in order."""

import dataclasses
import functools
import json
from collections.abc import Iterable, Sequence
from typing import Any

import pyarrow as pa
from pyspark.sql import types as T

from tusk._delta.log.data_files import Action, DataFile, decoded
from tusk._fs import file_systems as fs
from tusk._properties import is_true
from tusk._pyspark.errors import refusal
from tusk._tables.formats import udts


@dataclasses.dataclass(frozen=True, eq=False)
class Snapshot:
    root: str
    version: int = -1  # -1 stands for a table that does not exist yet.
    protocol: dict[str, Any] = dataclasses.field(default_factory=dict)
    metadata: dict[str, Any] = dataclasses.field(default_factory=dict)
    files: dict[tuple, DataFile] = dataclasses.field(default_factory=dict)
    tombstones: Sequence[pa.StructArray] = ()  # The `remove` actions of the checkpoint that was read.
    removed_later: dict[tuple, DataFile] = dataclasses.field(default_factory=dict)
    transactions: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)  # By the application's id.
    domains: dict[str, dict[str, Any]] = dataclasses.field(default_factory=dict)  # Metadata that other programs keep.

    def after(self, actions: Iterable[Action], version: int) -> Snapshot:
        protocol, metadata = self.protocol, self.metadata
        files, removed = dict(self.files), dict(self.removed_later)
        transactions, domains = dict(self.transactions), dict(self.domains)
        for action in actions:
            if "add" in action:
                file = DataFile(action["add"])
                files[file.key] = file
            elif "remove" in action:
                file = DataFile(action["remove"])
                removed[file.key] = file
                files.pop(file.key, None)
            elif "txn" in action:
                transactions[action["txn"]["appId"]] = action["txn"]
            elif "domainMetadata" in action:
                domains[action["domainMetadata"]["domain"]] = action["domainMetadata"]
            protocol = action.get("protocol", protocol)
            metadata = action.get("metaData", metadata)
        return Snapshot(self.root, version, protocol, metadata, files, self.tombstones, removed, transactions, domains)

    def removed(self) -> list[DataFile]:
        """Returns the files that only older versions need."""
        earlier = [DataFile(fields) for actions in self.tombstones for fields in decoded(actions)]
        latest = {file.key: file for file in earlier} | self.removed_later
        return [file for key, file in latest.items() if key not in self.files]

    @property
    def exists(self) -> bool:
        return self.version >= 0

    @property
    def name(self) -> str:
        return fs.shown(self.root)

    @functools.cached_property
    def schema(self) -> T.StructType:
        stated = json.loads(self.metadata.get("schemaString") or '{"fields": []}')
        if not udts.are_all_known(stated):
            raise refusal(f"A column of a user-defined type, as in {self.name},")
        return T.StructType.fromJson(stated)

    @property
    def partition_by(self) -> list[str]:
        by_folded_name = {name.lower(): name for name in self.schema.names}
        return [by_folded_name[name.lower()] for name in self.metadata.get("partitionColumns") or ()]

    @property
    def properties(self) -> dict[str, str]:
        return self.metadata.get("configuration") or {}

    def is_on(self, key: str) -> bool:
        return is_true(self.properties.get(key))

    @property
    def maps_columns(self) -> bool:
        """Whether the files know each column by a name of their own, so that it can be renamed or dropped."""
        is_supported = self.protocol.get("minReaderVersion", 1) >= 2
        return is_supported and self.properties.get("delta.columnMapping.mode", "none").lower() != "none"

    @property
    def layout(self) -> tuple:
        """Values that are equal for two snapshots whose files are read in the same way."""
        return self.metadata.get("schemaString"), self.metadata.get("partitionColumns"), self.maps_columns

    def with_definition(self, **fields: Any) -> dict[str, Any]:
        """Returns the fields of a metaData action, of which these have changed."""
        if "schema" in fields:
            fields["schemaString"] = fields.pop("schema").json()
        return {key: value for key, value in {**self.metadata, **fields}.items() if value is not None}
