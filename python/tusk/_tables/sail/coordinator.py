"""The program's end of the calls from Sail's tasks: it answers their claims, and notes who holds cached rows."""

from __future__ import annotations

import itertools
import weakref

from tusk._tables.sail import calls
from tusk._tables.sail.cache_directory import CacheDirectory
from tusk._tables.sail.claims import Claims


class Coordinator:
    """Each server has its own. It is thread-safe."""

    def __init__(self, host: str) -> None:
        self.caches = CacheDirectory()
        self._scans: weakref.WeakValueDictionary[int, Claims] = weakref.WeakValueDictionary()
        self._scan_numbers = itertools.count()
        self._listener = calls.listen(host, {"claim": self._claim, "holds": self.caches.add_holder})
        self.address = self._listener.address

    def add_scan(self, claims: Claims) -> int:
        """Returns the number by which tasks name the scan."""
        number = next(self._scan_numbers)
        self._scans[number] = claims
        return number

    def stop(self) -> None:
        self.caches.stop()
        self._listener.stop()

    def _claim(self, scan: int, task: int, done: int, host_names: list[str]) -> bytes | None:
        part = self._scans[scan].claim(task, done, host_names)
        return None if part is None else b"%d" % part
