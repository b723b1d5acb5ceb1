"""The session's folder for what passes between RDDs and tables, and for caches on disk. On a cluster it is in the DFS."""

from __future__ import annotations

import contextlib
import uuid
import weakref
from collections.abc import Callable
from functools import partial

import pyarrow as pa

from tusk._tables.files import file_systems
from tusk._tables.plan.sources import BATCH_ROWS, read_arrow_file


class Scratch:
    def __init__(self, uri: str) -> None:
        self.uri, self._used = uri, False
        self._unused: list[str] = []

    def new_folder(self, owner: object) -> str:
        """The folder is not made yet. It is deleted some time after its owner."""
        while self._unused:
            file_systems.delete(self._unused.pop())
        self._used, uri = True, f"{self.uri}/{uuid.uuid4().hex}"
        file_systems.make_folders(self.uri)
        weakref.finalize(owner, self._unused.append, uri)
        return uri

    def upload(self, table: pa.Table, owner: object) -> Callable:
        """Returns a function by which the workers read a part of the table."""
        uri = self.new_folder(owner)
        with file_systems.create(uri) as stream, pa.ipc.new_file(stream, table.schema) as writer:
            writer.write_table(table, BATCH_ROWS)
        return partial(read_arrow_file, file_systems.open_file, uri)

    def remove(self) -> None:
        if self._used:
            with contextlib.suppress(OSError):
                file_systems.delete(self.uri)
