"""Records which folders of a table are its partitions. As in Spark and Hive, a folder does not become a partition just
by existing.

Each partition is an empty file in the catalog, so several programs and users can register partitions concurrently. A
writer registers its partitions before it commits, and readers use the folders that both exist and are registered.
"""

import contextlib
import hashlib
from collections.abc import Callable, Iterable

from tusk._fs import file_systems

_MARKER = "registry"  # This file marks that the registry exists, because S3 has no empty folders.


def _name_of(path: str) -> str:
    return hashlib.sha256(path.encode(errors="surrogateescape")).hexdigest()[:32]


class PartitionRegistry:
    """The registered partitions of one table, as relative paths such as year=2020/month=1. If the registry does not
    exist, all folders are partitions."""

    def __init__(self, uri: str) -> None:
        self.uri = uri

    def create(self, names: Iterable[str] = ()) -> None:
        """Creates the registry. It is world-writable, because the permissions of the table's own folder control who may
        add rows."""
        file_systems.make_folders(self.uri)
        file_systems.set_permission(self.uri, 0o1777)
        for name in [*names, _MARKER]:
            self._add(name)

    def delete(self) -> None:
        with contextlib.suppress(OSError):  # A leftover is harmless: no other table will use this registry's name.
            file_systems.delete(self.uri)

    def copy_to(self, target: PartitionRegistry) -> None:
        """Adds the partitions that the target lacks. A registry is moved by copying it, because S3 cannot rename."""
        names = self._names()
        missing = names - target._names()
        if _MARKER in names and missing:
            target.create(missing - {_MARKER})

    def _names(self) -> set[str]:
        return {entry.name for entry in file_systems.children(self.uri)}

    def exists(self) -> bool:
        return file_systems.status(f"{self.uri}/{_MARKER}") is not None

    def test(self) -> Callable[[str], bool]:
        """Returns a function that tests whether a path was registered at the time of this call."""
        names = self._names()
        return lambda path: _MARKER not in names or _name_of(path) in names

    def add(self, paths: Iterable[str]) -> None:
        is_registered = self.test()
        for path in sorted(set(paths)):
            if not is_registered(path):
                self._add(_name_of(path))

    def _add(self, name: str) -> None:
        try:
            file_systems.write_bytes(f"{self.uri}/{name}", b"")
        except OSError:
            # If the file exists, another program has just registered it.
            if not file_systems.status(f"{self.uri}/{name}"):
                raise

    def remove(self, paths: Iterable[str]) -> None:
        for name in self._names().intersection(map(_name_of, paths)):
            file_systems.delete(f"{self.uri}/{name}")

    def keep_only(self, existing: Callable[[], Iterable[str]]) -> None:
        """Unregisters the partitions whose folders no longer exist. It checks again afterwards, because a writer may
        recreate one meanwhile."""
        gone = self._names() - {_MARKER}
        if gone:
            gone.difference_update(map(_name_of, existing()))
        for name in gone:
            with contextlib.suppress(OSError):  # Another user may own the entry, which is harmless without its folder.
                file_systems.delete(f"{self.uri}/{name}")
        for name in gone.intersection(map(_name_of, existing())) if gone else ():
            self._add(name)
