"""The folder _delta_log of a table: finds its versions, reads snapshots, and adds commits and checkpoints."""

import collections
import contextlib
import functools
import json
import re
from collections.abc import Iterator
from typing import NamedTuple

import pyarrow as pa
from pyspark.errors import PySparkException

from tusk._delta.log import checkpoints, features, properties
from tusk._delta.log.data_files import Action, first_of, now_ms
from tusk._delta.log.snapshot import Snapshot
from tusk._fs import exclusive_files
from tusk._fs import file_systems as fs
from tusk._fs.delta_folders import LOG
from tusk._fs.staging import below
from tusk._pyspark.errors import analysis_error, error, warn_once
from tusk.errors import SparkException

_COMMIT = re.compile(r"(\d{20})\.json")
_CHECKPOINT = re.compile(r"(\d{20})\.checkpoint(?:\.\d{10}\.(\d{10})|\.([0-9a-f-]{36}))?\.(?:parquet|json)")
_LAST_CHECKPOINT = "_last_checkpoint"
_HEAD_BYTES = 1024


class Listing(NamedTuple):
    commits: set[int]
    checkpoints: dict[int, list[str]]  # The files of one complete checkpoint for each version that has one.

    @property
    def latest(self) -> int:
        return max([-1, *self.commits, *self.checkpoints])

    @property
    def earliest(self) -> int:
        """The first version that can still be read."""
        return 0 if 0 in self.commits else min(self.checkpoints, default=0)


def _is_filled(uri: str) -> bool:
    """A writer that has crashed may have left an empty checkpoint."""
    entry = fs.status(uri)
    return bool(entry and entry.size)


class Log:
    """Use `log_of`, so that a process reads each commit only once. Any number of threads may use one object."""

    def __init__(self, root: str) -> None:
        self.root = root
        self._folder = below(root, LOG)
        self._known: tuple[Snapshot, bytes | None] = Snapshot(root), None  # With the head of its commit.

    def _commit_uri(self, version: int) -> str:
        return f"{self._folder}/{version:020}.json"

    @contextlib.contextmanager
    def _parsing(self, uri: str) -> Iterator[None]:
        try:
            yield
        except PySparkException:
            raise
        except (ValueError, KeyError, TypeError, AttributeError, OverflowError, pa.ArrowException) as failure:
            text = f"The Delta log is damaged at {fs.shown(uri)} ({failure!r:.100}). Restore it from a backup."
            raise error("SparkException", "DELTA_INVALID_LOG", text) from None

    def listing(self) -> Listing:
        found = Listing(set(), {})
        parts = collections.defaultdict(list)
        for name in sorted(fs.names(self._folder)):
            if commit := _COMMIT.fullmatch(name):
                found.commits.add(int(commit[1]))
            elif checkpoint := _CHECKPOINT.fullmatch(name):
                parts[checkpoint.groups()].append(f"{self._folder}/{name}")
        for (version, count, _), uris in parts.items():
            if len(uris) == int(count or 1):
                found.checkpoints[int(version)] = uris
        return found

    def _modified_ms(self) -> dict[int, int]:
        """Returns the time of each commit's file, in the order of the versions."""
        entries = fs.children(self._folder)
        return {int(commit[1]): entry.modified_ms for entry in entries if (commit := _COMMIT.fullmatch(entry.name))}

    def commit(self, version: int) -> list[Action]:
        """Returns the actions of a commit, or raises FileNotFoundError."""
        uri = self._commit_uri(version)
        with self._parsing(uri):
            actions = checkpoints.parse_lines(fs.read_bytes(uri))
            if not actions or not all(isinstance(fields, dict) for action in actions for fields in action.values()):
                raise ValueError("it is no list of actions")
        return actions

    def required_commit(self, version: int) -> list[Action]:
        try:
            return self.commit(version)
        except FileNotFoundError:
            text = (
                f"Version {version} is missing from {fs.shown(self._folder)}. It has expired after the table's "
                "delta.logRetentionDuration, or was deleted by hand: use a later version, or restore the file."
            )
            raise analysis_error("DELTA_TRUNCATED_TRANSACTION_LOG", text) from None

    def _head(self, version: int) -> bytes | None:
        """Returns the first bytes of a commit. They differ if the table was deleted and written again."""
        try:
            with fs.open_file(self._commit_uri(version)) as file:
                return file.read(_HEAD_BYTES)
        except FileNotFoundError, NotADirectoryError:
            return None

    def _replayed(self, listing: Listing, version: int) -> Snapshot:
        earlier = sorted((each for each in listing.checkpoints if each <= version), reverse=True)
        first = next((each for each in earlier if all(map(_is_filled, listing.checkpoints[each]))), -1)
        actions: list[Action] = []
        tombstones: list[pa.StructArray] = []
        for uri in listing.checkpoints.get(first, ()):
            with self._parsing(uri):
                more_actions, more_tombstones = checkpoints.read(uri)
            actions += more_actions
            tombstones += more_tombstones
        for later in range(first + 1, version + 1):
            actions += self.required_commit(later)
        return self._applied(Snapshot(self.root, tombstones=tombstones), actions, version)

    def _applied(self, before: Snapshot, actions: list[Action], version: int) -> Snapshot:
        with self._parsing(self._commit_uri(version)):
            snapshot = before.after(actions, version)
            if snapshot.exists:
                features.check_readable(snapshot)
                snapshot.partition_by, snapshot.metadata["id"]  # Both fail if the definition is damaged.
        return snapshot

    def _caught_up(self, snapshot: Snapshot) -> Snapshot:
        actions: list[Action] = []
        version = snapshot.version
        with contextlib.suppress(FileNotFoundError):
            while True:
                actions += self.commit(version + 1)
                version += 1
        return self._applied(snapshot, actions, version) if actions else snapshot

    def latest(self) -> Snapshot:
        """Returns the newest snapshot, which may be that of a table that does not exist."""
        known, head = self._known
        # Old commits are deleted in order, so while the known one is there, no later one can be missing.
        if head is not None and self._head(known.version) == head:
            snapshot = self._caught_up(known)
        else:
            listing = self.listing()
            snapshot = self._replayed(listing, listing.latest)
        if snapshot is not known:
            self._known = snapshot, self._head(snapshot.version) if snapshot.exists else None
        return snapshot

    def existing(self) -> Snapshot:
        snapshot = self.latest()
        if snapshot.exists:
            return snapshot
        if not fs.status(self.root):
            raise analysis_error("PATH_NOT_FOUND", f"Path does not exist: {snapshot.name}.")
        text = f"{snapshot.name} is not a Delta table, since it has no {LOG}. Check the path and the format."
        raise analysis_error("DELTA_TABLE_NOT_FOUND", text)

    def at(self, version: int) -> Snapshot:
        latest = self.existing()
        if version == latest.version:
            return latest
        listing = self.listing()
        if not listing.earliest <= version <= listing.latest:
            text = f"{latest.name} has no version {version}. Choose one from {listing.earliest} to {listing.latest}."
            raise analysis_error("DELTA_VERSION_NOT_FOUND", text)
        return self._replayed(listing, version)

    def time_ms(self, version: int) -> int:
        """Returns the time of one commit, without listing the log."""
        own = first_of(self.required_commit(version), "commitInfo").get("inCommitTimestamp")
        entry = fs.status(self._commit_uri(version))
        return own or (entry.modified_ms if entry else 0)

    def times_ms(self) -> dict[int, int]:
        """Returns the time of each version that has a commit. Later versions always have later times."""
        has_own_times = self.latest().is_on("delta.enableInCommitTimestamps")
        times, earlier = {}, 0
        for version, modified_ms in self._modified_ms().items():
            own = has_own_times and first_of(self.commit(version), "commitInfo").get("inCommitTimestamp")
            times[version] = earlier = own or max(modified_ms, earlier + 1)
        return times

    def add_commit(self, version: int, actions: list[Action]) -> None:
        """Raises FileExistsError if another writer has taken this version. After any OSError nothing is committed."""
        if version == 0:
            fs.make_folders(self._folder)
        lines = (json.dumps(action, separators=(",", ":")) + "\n" for action in actions)
        exclusive_files.create(self._commit_uri(version), "".join(lines).encode())

    def maintain(self, version: int) -> None:
        """Writes a checkpoint if one is due after this commit, and then deletes the expired commits."""
        try:
            snapshot = self.latest()
            if version and version % properties.checkpoint_interval(snapshot) == 0:
                self._add_checkpoint(self.at(version))
                self._delete_expired(snapshot)
        except (OSError, PySparkException, SparkException) as failure:
            warn_once(
                f"the change to {fs.shown(self.root)} is committed, but its checkpoint was not written: {failure}"
            )

    def _add_checkpoint(self, snapshot: Snapshot) -> None:
        actions = checkpoints.actions_of(snapshot, now_ms() - properties.file_retention_ms(snapshot))
        with contextlib.suppress(FileExistsError):
            uri = f"{self._folder}/{snapshot.version:020}.checkpoint.parquet"
            exclusive_files.create(uri, checkpoints.encoded(actions))
        if self.root.startswith("file:"):  # Hadoop would check the new file against the old one's checksum.
            fs.delete(f"{self._folder}/.{_LAST_CHECKPOINT}.crc")
        hint = json.dumps({"version": snapshot.version, "size": len(actions)})
        exclusive_files.replace(f"{self._folder}/{_LAST_CHECKPOINT}", hint.encode())

    def _delete_expired(self, snapshot: Snapshot) -> None:
        """Deletes the log's files before the last checkpoint that is older than the retention."""
        if not properties.deletes_expired_log(snapshot):
            return
        limit_ms = now_ms() - properties.log_retention_ms(snapshot)
        expired = {version for version, modified_ms in self._modified_ms().items() if modified_ms < limit_ms}
        if not expired:
            return
        listing = self.listing()
        usable = (
            each for each in listing.checkpoints.keys() & expired if all(map(_is_filled, listing.checkpoints[each]))
        )
        first_kept = max(usable, default=0)
        for entry in fs.children(self._folder) if first_kept > min(listing.commits) else ():
            if (version := re.match(r"\.?(\d{20})\.", entry.name)) and int(version[1]) < first_kept:
                fs.delete(entry.uri)


@functools.lru_cache(maxsize=64)
def log_of(root: str) -> Log:
    return Log(root)
