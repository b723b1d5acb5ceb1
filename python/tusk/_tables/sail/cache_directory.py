"""Which of a server's processes hold which segments of cached tables. Their side is cache_store.py."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import queue
import threading
from collections.abc import Collection

from tusk._tables.sail import calls


@dataclasses.dataclass(eq=False)
class Entry:
    """One cached table. Its folder is also its name."""

    folder: str
    holders: dict[str, calls.Address] = dataclasses.field(default_factory=dict)  # By the segments' names.
    unsaved: set[str] = dataclasses.field(default_factory=set)  # The segments without a file in the folder.

    def is_lost(self) -> bool:
        return not self.unsaved.copy().issubset(self.holders.copy())


class CacheDirectory:
    """It is thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._entries: dict[str, Entry] = {}
        self._removed: queue.SimpleQueue[Entry | None] = queue.SimpleQueue()  # Each entry comes at most once.
        threading.Thread(target=self._free_removed, name="SQL caches", daemon=True).start()

    def add(self, folder: str) -> Entry:
        with self._lock:
            return self._entries.setdefault(folder, Entry(folder))

    def remove(self, entry: Entry) -> None:
        """Takes no lock and does not wait, since the garbage collector calls it."""
        self._removed.put(entry)

    def stop(self) -> None:
        self._removed.put(None)

    def add_holder(self, folder: str, segment: str, holder: list) -> None:
        """A process may keep a segment only if this succeeds, so that nothing stays in memory unknown."""
        with self._lock:
            if self._entries[folder].holders.setdefault(segment, calls.Address(*holder)) != tuple(holder):
                raise LookupError("another process holds the segment")

    def holds_rows(self) -> bool:
        with self._lock:
            return any(entry.holders for entry in self._entries.values())

    def keep_only(self, entry: Entry, segments: Collection[str]) -> None:
        """Frees all other segments, such as those of an attempt that has failed."""
        by_holder = collections.defaultdict(list)
        with self._lock:
            for segment in entry.holders.keys() - segments:
                by_holder[entry.holders.pop(segment)].append(segment)
        for holder, names in by_holder.items():
            with contextlib.suppress(OSError):  # It has ended.
                calls.call(holder, "drop", entry.folder, names)

    def save(self) -> None:
        """Has the holders write their segments to files, because they are about to be ended."""
        by_holder = collections.defaultdict(list)
        with self._lock:
            for entry in self._entries.values():
                for segment in () if entry.is_lost() else entry.unsaved.copy():
                    by_holder[entry.holders[segment]].append((entry, segment))
        threads = [threading.Thread(target=_save, args=pair, daemon=True) for pair in by_holder.items()]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()

    def forget_holders(self) -> None:
        with self._lock:
            for entry in self._entries.values():
                entry.holders.clear()

    def _free_removed(self) -> None:
        while entry := self._removed.get():
            with self._lock:
                del self._entries[entry.folder]
            self.keep_only(entry, ())


def _save(holder: calls.Address, segments: list[tuple[Entry, str]]) -> None:
    """A table that cannot be saved is computed again at its next use."""
    with contextlib.suppress(OSError):
        for entry, segment in segments:
            calls.call(holder, "save", entry.folder, segment)
            entry.unsaved.discard(segment)
