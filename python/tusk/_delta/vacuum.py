"""VACUUM deletes the files that no recent version needs, and RESTORE brings back those of an earlier version.

Each makes itself known in the table's folder before it looks for the other, so the two never run at once.
"""

import contextlib
import dataclasses
from collections.abc import Iterable, Iterator

from tusk._delta import errors, output, running_writes
from tusk._delta.log import properties
from tusk._delta.log.data_files import DataFile, files_of, now_ms
from tusk._delta.log.deletion_vectors import vector_of
from tusk._delta.log.folder import Log
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.running_writes import RunningWrite
from tusk._delta.targets import Target, snapshot_as_of
from tusk._delta.transaction import SETTINGS, Transaction
from tusk._fs import delta_folders, overlap, staging
from tusk._fs import file_systems as fs
from tusk._properties import is_true
from tusk._pyspark.errors import error
from tusk._tables.analysis.frames import Frame
from tusk._tables.session import Session

_VACUUM, _RESTORE = "VACUUM START", "RESTORE"
_RETENTION_CHECK = f"{SETTINGS}retentionDurationCheck.enabled"
_HOUR_MS = 3_600_000
_RESTORE_RESULT = {
    "table_size_after_restore": "tableSizeAfterRestore",
    "num_of_files_after_restore": "numOfFilesAfterRestore",
    "num_removed_files": "numRemovedFiles",
    "num_restored_files": "numRestoredFiles",
    "removed_files_size": "removedFilesSize",
    "restored_files_size": "restoredFilesSize",
}


def _others_without(change: Transaction, rival: str) -> list[RunningWrite]:
    others = running_writes.others(change.root, change.staging_folder())
    for other in others:
        if other.operation == rival:
            raise errors.ConcurrentWriteException(
                f"A {rival.split()[0]} of {change.before.name} is running. Try again when it has ended. "
                f"If its machine has failed, delete {fs.shown(other.folder)}."
            )
    return others


def _uris(root: str, files: Iterable[DataFile]) -> set[str]:
    found = set()
    for file in files:
        found.add(file.uri(root))
        if (vector := vector_of(root, file)) and vector.uri:
            found.add(vector.uri)
    return found


def _entries(entries: list[fs.Entry]) -> Iterator[fs.Entry]:
    """Yields files, and each folder after its files. Hidden ones, links and other tables are left out."""
    for entry in entries:
        is_partition = entry.is_folder and "=" in entry.name
        is_hidden = entry.name.startswith((".", "_")) and entry.name != output.CHANGE_FOLDER and not is_partition
        if is_hidden or staging.is_link(entry.uri):
            continue
        inner = fs.children(entry.uri) if entry.is_folder else []
        if not any(each.name == delta_folders.LOG for each in inner):
            yield from _entries(inner)
            yield entry


def _needed(log: Log, table: Snapshot, since_ms: int) -> set[str]:
    """Returns the files of all versions that were the latest at some time since then."""
    files = [file for file in table.removed() if (file.fields.get("deletionTimestamp") or 0) > since_ms]
    # A checkpoint forgets removed files after the table's own retention, which may be shorter.
    for version, time_ms in log.times_ms().items():
        if time_ms > since_ms:
            actions = log.required_commit(version)
            files += [file for kind in ("add", "remove", "cdc") for file in files_of(actions, kind)]
    return _uris(table.root, [*table.files.values(), *files])


def _garbage(change: Transaction, since_ms: int) -> tuple[list[fs.Entry], list[fs.Entry]]:
    """Returns the files to delete, and all folders."""
    # The order matters. A listed file's writer is either still running in the second step, or has committed by the third.
    entries = list(_entries(fs.children(change.root)))
    running = _others_without(change, _RESTORE)
    table = change.log.existing()
    needed = _needed(change.log, table, since_ms)
    # An absolute path in the log may spell the table's folder in another way.
    needed_names = {uri.rpartition("/")[2] for uri in needed if not uri.startswith(f"{table.root}/")}
    removed = _uris(table.root, table.removed())
    older_than_ms = min([since_ms + 1, *(write.began_ms for write in running)])

    def is_garbage(entry: fs.Entry) -> bool:
        if entry.is_folder or entry.uri in needed or entry.name in needed_names:
            return False
        return entry.uri in removed or entry.name.endswith((".parquet", ".bin")) and entry.modified_ms < older_than_ms

    return list(filter(is_garbage, entries)), [entry for entry in entries if entry.is_folder]


def _delete(root: str, files: list[fs.Entry], folders: list[fs.Entry]) -> None:
    if fs.is_s3(root):
        return fs.delete_objects(file.uri for file in files)
    for file in files:
        fs.delete(file.uri)
        if root.startswith("file:"):  # Hadoop keeps a checksum beside each local file.
            fs.delete(f"{fs.parent(file.uri)}/.{file.name}.crc")
    for folder in folders:
        with contextlib.suppress(OSError):  # It is not empty.
            if "=" in folder.name:
                fs.delete(folder.uri, recursive=False)


def _note(session: Session, root: str, operation: str, parameters: dict, metrics: dict[str, int]) -> None:
    with (
        Transaction(session, root, operation) as change,
        contextlib.suppress(errors.DeltaConcurrentModificationException),
    ):
        change.commit(parameters, metrics, even_empty=True)


def vacuum(session: Session, target: Target, hours: float | None, is_dry_run: bool = False) -> Frame:
    table = target.existing()
    own_ms = properties.file_retention_ms(table)
    retention_ms = own_ms if hours is None else int(hours * _HOUR_MS)
    is_checked = is_true(session.settings.get(_RETENTION_CHECK, "true"))
    if retention_ms < (own_ms if is_checked else 0):
        text = (
            f"{table.name} keeps removed files for {own_ms / _HOUR_MS:g} hours, for earlier versions and running queries. "
            f"If you are sure that you want a shorter retention, set {_RETENTION_CHECK} to false."
        )
        raise error("IllegalArgumentException", "DELTA_VACUUM_RETENTION_PERIOD_TOO_SHORT", text)
    with Transaction(session, target.root, _VACUUM) as change:
        files, folders = _garbage(change, now_ms() - retention_ms)
        if is_dry_run:
            return session.local_frame([(fs.shown(file.uri),) for file in files], "path string")
        parameters = {
            "retentionCheckEnabled": is_checked,
            "defaultRetentionMillis": own_ms,
            "specifiedRetentionMillis": retention_ms,
        }
        planned = {"numFilesToDelete": len(files), "sizeOfDataToDelete": sum(file.size for file in files)}
        _note(session, table.root, _VACUUM, parameters, planned)
        _delete(table.root, files, folders)
        done = {"numDeletedFiles": len(files), "numVacuumedDirectories": len(folders) + 1}
        _note(session, table.root, "VACUUM END", {"status": "COMPLETED"}, done)
    return session.local_frame([(table.name,)], "path string")


def restore(session: Session, target: Target, version: str | None, time: str | None) -> Frame:
    with Transaction(session, target.root, _RESTORE) as change:
        now = change.before
        then = snapshot_as_of(session, change.log, version, time, may_be_later=True)
        _others_without(change, _VACUUM)
        change.added = [file for key, file in then.files.items() if key not in now.files]
        uris = sorted(_uris(now.root, change.added))
        if missing := [uri for uri, entry in zip(uris, overlap.results(fs.status, uris)) if not entry]:
            text = f"Version {then.version} needs {fs.shown(missing[0])}, which VACUUM has deleted. Choose a later one."
            raise error("IllegalArgumentException", "DELTA_RESTORE_MISSING_FILES", text)
        change.reads()
        change.remove(file for key, file in now.files.items() if key not in then.files)
        # The ids of columns that were added since must never be used again.
        last_id = {key: value for key, value in now.properties.items() if key == properties.LAST_COLUMN_ID}
        metadata = then.with_definition(configuration={**then.properties, **(last_id if then.maps_columns else {})})
        change.table = dataclasses.replace(now, metadata=metadata)
        kept_bytes, removed_bytes, added_bytes = (
            sum(file.size for file in files) for files in (then.files.values(), change.removed, change.added)
        )
        numbers = kept_bytes, len(then.files), len(change.removed), len(change.added), removed_bytes, added_bytes
        change.commit({"version": then.version, "timestamp": time}, dict(zip(_RESTORE_RESULT.values(), numbers)))
    return session.local_frame([numbers], ", ".join(f"{name} bigint" for name in _RESTORE_RESULT))
