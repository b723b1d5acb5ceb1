"""One change to a table. It starts from a snapshot, and commits only if no other writer has touched what it has read."""

import contextlib
import dataclasses
import json
import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from pyspark.sql import types as T

from tusk._delta import errors, running_writes, schemas
from tusk._delta.log import features, properties
from tusk._delta.log.data_files import Action, DataFile, files_of, first_of, now_ms
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import DeltaFiles
from tusk._fs import delta_folders, ephemeral, staging
from tusk._fs import file_systems as fs
from tusk._pyspark.errors import analysis_error, error
from tusk._tables.analysis.frames import Frame
from tusk._tables.files.scans import files_in
from tusk._tables.plan import data_types as D
from tusk._tables.session import Session
from tusk.version import __version__

SETTINGS = "spark.databricks.delta."
_DEFAULT_PROPERTIES = f"{SETTINGS}properties.defaults."


def _json(value: Any) -> str:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False)


def _application(session: Session, options: Mapping[str, str]) -> tuple[str, int] | None:
    """Returns the id and the version by which a program marks a write that must happen only once."""
    given = options.get("txnappid"), options.get("txnversion")
    if given == (None, None):
        given = session.settings.get(f"{SETTINGS}write.txnAppId"), session.settings.get(f"{SETTINGS}write.txnVersion")
    name, version = given
    if name is None and version is None:
        return None
    if name is None or not str(version).isdecimal():
        text = "txnAppId and txnVersion must be given together, and txnVersion must be a number."
        raise error("IllegalArgumentException", "DELTA_INVALID_IDEMPOTENT_WRITES_OPTIONS", text)
    return name, int(str(version))


def default_properties(session: Session) -> dict[str, str]:
    given = session.settings.snapshot().items()
    prefix = _DEFAULT_PROPERTIES
    return {f"delta.{key.removeprefix(prefix)}": value for key, value in given if key.startswith(prefix)}


def _features_of_columns(schema: T.StructType) -> set[str]:
    uses = {
        "generatedColumns": any(schemas.GENERATED in field.metadata for field in schema),
        "invariants": not all(field.nullable for field in schemas.all_fields(schema)),
        "timestampNtz": D.contains(schema, T.TimestampNTZType),
    }
    return {name for name, is_used in uses.items() if is_used}


class Transaction:
    """Use it in a `with` block, which deletes the new files unless `commit` has succeeded. Options are in lower case."""

    def __init__(self, session: Session, root: str, operation: str, options: Mapping[str, str] = {}) -> None:
        ephemeral.check_lasts(root)
        self.session = session
        self.operation = operation
        self.options = options
        self.log = log_of(root)
        self.before = self.log.latest()
        self.table = self.before  # With the columns and properties that the commit will give it.
        if self.before.exists:
            features.check_writable(self.before)
        else:
            delta_folders.check_none_above(root)
        self.changes_data = True
        self.added: list[DataFile] = []
        self.removed: list[DataFile] = []
        self.change_files: list[DataFile] = []
        self.new_uris: list[str] = []
        self._application = _application(session, options)
        self._reads: list[Callable[[Sequence[DataFile]], bool]] = []
        self._staging = ""
        self._exits = contextlib.ExitStack()

    def __enter__(self) -> Transaction:
        return self

    def __exit__(self, *failure: object) -> None:
        with self._exits, contextlib.suppress(OSError):  # VACUUM deletes what is left.
            for uri in self.new_uris:
                fs.delete(uri)

    @property
    def root(self) -> str:
        return self.log.root

    def staging_folder(self) -> str:
        if not self._staging:
            if not fs.status(self.root):
                self._exits.callback(self._delete_empty_root)
            self._staging = staging.below(self.root, staging.new_name())
            if not fs.is_s3(self.root):  # The process that cleans up has no credentials, so VACUUM does it there.
                self._exits.enter_context(self.session.cleanup.if_killed(self._staging))
            self._exits.callback(running_writes.end, self._staging)
            running_writes.begin(self._staging, self.operation)
        return self._staging

    def _delete_empty_root(self) -> None:
        with contextlib.suppress(OSError):
            if not fs.is_s3(self.root):  # S3 cannot delete a folder on the condition that it is empty.
                fs.delete(self.root, recursive=False)

    @property
    def is_repeated(self) -> bool:
        """Whether the table has this write of the program already."""
        if not self._application:
            return False
        name, version = self._application
        return self.before.transactions.get(name, {}).get("version", -1) >= version

    def reads(self, overlaps: Callable[[Sequence[DataFile]], bool] = bool) -> None:
        """Notes that the change depends on rows. `overlaps` tells whether files may have such rows; by default all do."""
        self._reads.append(overlaps)

    def reads_inputs(self, rows: Frame) -> None:
        if any(isinstance(source, DeltaFiles) and source.table.root == self.root for source in files_in(rows.node)):
            self.reads()

    def remove(self, files: Iterable[DataFile]) -> None:
        self.removed += files
        if self.removed and self.changes_data and self.before.is_on(properties.APPEND_ONLY):
            text = f"{self.before.name} only allows appends. To change its rows, set delta.appendOnly to false."
            raise error("UnsupportedOperationException", "DELTA_CANNOT_MODIFY_APPEND_ONLY", text)

    def define(self, **changes: Any) -> None:
        """Changes the fields of the table's metadata, and its `schema`. The protocol grows as far as these need."""
        first = {"id": str(uuid.uuid4()), "format": {"provider": "parquet", "options": {}}, "createdTime": now_ms()}
        table = dataclasses.replace(self.table, metadata=self.table.with_definition(**changes))
        metadata = table.metadata if self.table.metadata else {**first, **table.metadata}
        protocol = self._protocol_for(table)
        settings = {
            key: value
            for key, value in table.properties.items()
            if key not in (properties.READER_VERSION, properties.WRITER_VERSION)
            and not key.startswith(properties.FEATURE)
        }
        table = dataclasses.replace(table, protocol=protocol, metadata={**metadata, "configuration": settings})
        if table.maps_columns:
            last_id = properties.number(self.table, properties.LAST_COLUMN_ID, 0)
            keeps_names = self.before.exists and not self.before.maps_columns  # Its files exist already.
            schema, last_id = schemas.with_mapping(table.schema, last_id, keeps_names)
            settings = {**settings, properties.LAST_COLUMN_ID: str(last_id)}
            table = dataclasses.replace(table, metadata=table.with_definition(schema=schema, configuration=settings))
        schemas.check_storable(table)
        features.check_writable(table)
        self.table = table

    def _protocol_for(self, table: Snapshot) -> dict[str, Any]:
        protocol = self.table.protocol or features.DEFAULT_PROTOCOL
        asked = properties.needed_features(table.properties)
        needed = _features_of_columns(table.schema)
        if self.before.exists and "timestampNtz" in needed - asked - features.features_of(protocol):
            text = (
                f"A TIMESTAMP_NTZ column would lock older programs out of {table.name}. To allow that, set the table "
                "property delta.feature.timestampNtz to 'supported'."
            )
            raise analysis_error("DELTA_FEATURES_REQUIRE_MANUAL_ENABLEMENT", text)
        reader, writer = (
            properties.number(table, key, 1) for key in (properties.READER_VERSION, properties.WRITER_VERSION)
        )
        return features.upgraded(protocol, asked | needed, reader, writer)

    def _actions(self) -> list[Action]:
        actions: list[Action] = []
        if self.table.protocol != self.before.protocol:
            actions.append({"protocol": self.table.protocol})
        if self.table.metadata is not self.before.metadata:
            actions.append({"metaData": self.table.metadata})
        if self._application:
            name, version = self._application
            actions.append({"txn": {"appId": name, "version": version, "lastUpdated": now_ms()}})
        actions += [file.removed(self.changes_data) for file in self.removed]
        actions += [file.added(self.changes_data) for file in self.added]
        return actions + [{"cdc": file.fields} for file in self.change_files]

    def _description(self, parameters: Mapping[str, Any], metrics: Mapping[str, int]) -> Action:
        remark = self.options.get("usermetadata") or self.session.settings.get(f"{SETTINGS}commitInfo.userMetadata")
        texts = {key: value if isinstance(value, str) else _json(value) for key, value in parameters.items()}
        fields = {
            "txnId": str(uuid.uuid4()),
            "timestamp": now_ms(),
            "operation": self.operation,
            "operationParameters": texts,
            "readVersion": self.before.version if self.before.exists else None,
            "isolationLevel": "Serializable" if self.changes_data else "SnapshotIsolation",
            "isBlindAppend": not (self._reads or self.removed),
            "operationMetrics": {key: str(value) for key, value in metrics.items()},
            "userMetadata": remark,
            "engineInfo": f"Tusk (PySpark {__version__})",
        }
        return {"commitInfo": {key: value for key, value in fields.items() if value is not None}}

    def commit(self, parameters: Mapping[str, Any], metrics: Mapping[str, int] = {}, even_empty: bool = False) -> None:
        """Makes the change the table's next version. The history shows `parameters` and `metrics`."""
        actions = self._actions()
        if not actions and not even_empty:
            return
        actions.insert(0, self._description(parameters, metrics))
        version = self._check_winners(self.before.version + 1)
        while not self._commit_as(version, actions):
            version = self._check_winners(version)
        self.session.caches.refresh(self.root)
        self.log.maintain(version)

    def _commit_as(self, version: int, actions: list[Action]) -> bool:
        """Returns false if another writer has taken the version."""
        # If the commit is interrupted, it may have happened, and then its files must stay.
        new_uris, self.new_uris = self.new_uris, []
        try:
            self.log.add_commit(version, actions)
        except OSError as failure:
            self.new_uris = new_uris
            if not isinstance(failure, FileExistsError):
                raise
            return False
        return True

    def _check_winners(self, version: int) -> int:
        """Checks the commits of other writers from `version` on, and returns the first version that is free."""
        latest = self.log.latest()
        if self.before.exists and (
            latest.metadata.get("id") != self.before.metadata["id"] or latest.version < version - 1
        ):
            text = f"{latest.name} was deleted or created anew during the {self.operation}, so nothing was changed."
            raise errors.ConcurrentWriteException(text)
        for taken in range(version, latest.version + 1):
            actions = self.log.required_commit(taken)
            if conflict := self._conflict(actions):
                kind, what = conflict
                operation = first_of(actions, "commitInfo").get("operation", "change")
                raise kind(
                    f"A concurrent {operation} {what} in version {taken} of {latest.name}, so this {self.operation} "
                    "was not committed. Please try the operation again."
                )
        return latest.version + 1

    def _conflict(self, actions: list[Action]) -> tuple[type[Exception], str] | None:
        if first_of(actions, "protocol"):
            return errors.ProtocolChangedException, "has created the table or changed its protocol"
        if first_of(actions, "metaData"):
            return errors.MetadataChangedException, "has changed the table's columns or properties"
        if self._application and self._application[0] in [each["txn"]["appId"] for each in actions if "txn" in each]:
            return errors.ConcurrentTransactionException, "has written under the same application id"
        added = [file for file in files_of(actions, "add") if file.changes_data]
        if added and any(overlaps(added) for overlaps in self._reads):
            return errors.ConcurrentAppendException, "has added files that this one should have read"
        removed = {file.key for file in files_of(actions, "remove")}
        if not removed.isdisjoint(file.key for file in self.removed):
            return errors.ConcurrentDeleteDeleteException, "has removed a file that this one removes too"
        read = [self.before.files[key] for key in removed if key in self.before.files]
        if read and any(overlaps(read) for overlaps in self._reads):
            return errors.ConcurrentDeleteReadException, "has removed a file that this one has read"
        return None
