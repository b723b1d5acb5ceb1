"""Implements cache() and checkpoints: rows that are computed once, and then read instead of running their plan
again."""

import contextlib
import copy
import threading
import weakref
from typing import Any, Protocol

import pyarrow as pa
from pyspark.sql import types as T

from tusk._driver import settings as keys
from tusk._driver.lineage import call_site
from tusk._fs import file_systems
from tusk._tables.analysis.frames import Frame
from tusk._tables.execution.targets import SERIAL, to_compute
from tusk._tables.files import kept_files
from tusk._tables.files.host import Host
from tusk._tables.files.scans import Files, files_in
from tusk._tables.files.writes import write_files
from tusk._tables.formats import format_of
from tusk._tables.plan import nodes
from tusk._tables.plan.data_types import INT, LONG, STRING, stored
from tusk._tables.plan.expressions import new_column
from tusk._tables.plan.nodes import Source
from tusk._tables.sources import Memory
from tusk._tables.udfs.python_functions import calls_users_function
from tusk.storagelevel import LEVELS, StorageLevel


class _Host(Host, Protocol):
    caches: Caches


def _may_choose_other_rows(root: nodes.Node) -> bool:
    """Returns whether a user's function could affect which rows result or their order. Such a function may be random
    without declaring it."""
    return not root.layout.of_input and any(map(calls_users_function, to_compute(root)))


class Cache:
    def __init__(self, session: _Host, frame: Frame, level: StorageLevel, is_checkpoint: bool = False) -> None:
        self.frame, self.level, self._session, self._lock = frame, level, session, threading.RLock()
        # A checkpoint cannot be recomputed, so it must not be stored in runners (the processes that run tasks), which
        # can be lost.
        self._is_checkpoint = is_checkpoint
        # The plan that reads the cached rows, or None if the cache is not filled.
        self.stored: nodes.Node | None = None
        self._source: Source | None = None
        self._filling = False
        self._site = call_site()
        self.size = 0

    def invalidate(self) -> None:
        self.stored = self._source = None

    def bytes_in_program(self) -> int:
        return self.size if isinstance(self._source, Memory) else 0

    def fill(self) -> None:
        with self._lock:
            if self.stored is None and not self._filling:
                self._filling = True
                try:
                    self._fill()
                finally:
                    self._filling = False

    def _fill(self) -> None:
        session, node = self._session, self.frame.node
        for below in node.inputs():
            session.executor.prepare(below)
        if isinstance(node, nodes.Scan):
            node.source.prepare(session)
        columns: list[Any] = list(dict.fromkeys([*self.frame.columns, *node.layout.columns()]))
        schema = T.StructType([T.StructField(f"c{at}", stored(column.type)) for at, column in enumerate(columns)])
        in_memory = self.level.useMemory and session.context._services.conf._keeps_all_in_memory()
        source = self._in_engine(node, columns, in_memory)
        source = source or (self._in_program(node, columns, schema) if in_memory else None)
        source = source or self._in_files(node, columns, schema)
        places = (new_column(kind, False) for kind in (LONG, INT, STRING))
        self.size = source.size()
        kept_files.note_origins(source, kept_files.origins_in(node))
        kept_files.note_inputs(source, frozenset(each for each in kept_files.inputs_in(node) if each.is_frozen))
        self._source = source
        self.stored = nodes.Compute(nodes.Scan(source, columns, *places), [], node.layout)

    def _in_engine(self, node: nodes.Node, columns: list, in_memory: bool) -> Source | None:
        executor = self._session.executor
        if self._is_checkpoint or not columns or executor.target(node) == SERIAL:
            return None
        rows = executor.cache(node, columns, self.level, self._site)
        # Small caches move into this process: small queries run locally, and should not keep runners allocated.
        most_here = min(executor.small_bytes, self._session.caches.free_bytes()) if in_memory else 0
        if executor.forces_path or rows.size() > most_here:
            return rows
        return rows.in_program(columns)

    def _in_program(self, node: nodes.Node, columns: list, schema: T.StructType) -> Source | None:
        session, batches, size = self._session, [], 0
        free_bytes = session.caches.free_bytes()
        if (
            session.executor.size(node) > free_bytes
            or session.executor.target(node).on_workers
            and session.executor.size(node) > 1 << 20
        ):
            return None
        with contextlib.closing(session.executor.batches(node, columns, "cache")) as found:  # type: ignore[type-var]
            for batch in found:
                batches.append(batch)
                if (size := size + batch.nbytes) > free_bytes:
                    return None
        return Memory(pa.Table.from_batches(batches), schema, has_size=True)

    def _in_files(self, node: nodes.Node, columns: list, schema: T.StructType) -> Source:
        session, source = self._session, Files.__new__(Files)
        folder = session.scratch.new_folder(source)
        file_systems.make_folders(folder)
        parquet = format_of("parquet", {}, {})
        files = write_files(session, node, columns, parquet, schema, T.StructType(), folder, in_order=node.layout.natural)
        # Delete the files that failed task attempts have left.
        for entry in file_systems.children(folder):
            if entry.name not in {name for name, _ in files}:
                file_systems.delete(entry.uri)
        Files.__init__(source, session, "parquet", [folder], {}, schema)
        return source


_of_all_sessions: weakref.WeakSet[Caches] = weakref.WeakSet()


def _all_caches() -> list[Cache]:
    return [cache for caches in _of_all_sessions for cache in caches._all]


def cached_sources() -> set[Files]:
    return {source for cache in _all_caches() for source in files_in(cache.frame.node)}


class Caches:
    def __init__(self, session: _Host) -> None:
        self._session = session
        self._all: list[Cache] = []
        _of_all_sessions.add(self)

    def clone(self, session: _Host) -> Caches:
        """Returns an object that shares these caches, but fills new ones using the settings of `session`."""
        clone = copy.copy(self)
        clone._session = session
        return clone

    def _find(self, frame: Frame) -> Cache | None:
        node = frame.node
        return next((cache for cache in node.caches if cache.frame.columns == frame.columns), None)

    def free_bytes(self) -> int:
        """Returns how many more bytes may be cached in the user's process."""
        most = keys.size(self._session.context._services.conf, "spark.driver.memory", "1g")
        return most - sum(cache.bytes_in_program() for cache in self._all)

    def level(self, frame: Frame) -> StorageLevel | None:
        return cache.level if (cache := self._find(frame)) else None

    def keep(self, frame: Frame, level: StorageLevel | None = None) -> None:
        if not self._find(frame) and level != LEVELS["NONE"]:
            self._all.append(cache := Cache(self._session, frame, level or LEVELS["MEMORY_AND_DISK_DESER"]))
            frame.node.caches.append(cache)

    def repeatable(self, frame: Frame) -> Frame:
        """Returns a frame that has the same rows in every query. If that needs a checkpoint, the first query creates
        it."""
        if self._session.executor.is_small(frame.node) or not _may_choose_other_rows(frame.node):
            return frame
        kept = frame.over(nodes.Compute(frame.node, []))
        kept.node.caches.append(Cache(self._session, kept, LEVELS["DISK_ONLY"], is_checkpoint=True))
        return kept

    def fill(self, frame: Frame) -> None:
        if cache := self._find(frame):
            cache.fill()

    def drop(self, frame: Frame) -> None:
        if cache := self._find(frame):
            frame.node.caches.remove(cache)
            self._all.remove(cache)

    def move(self, old: Frame, new: Frame) -> None:
        """Transfers caching from a view's old frame to its replanned frame."""
        if level := self.level(old):
            self.drop(old)
            self.keep(new, level)

    def clear(self) -> None:
        for cache in list(self._all):
            self.drop(cache.frame)

    def refresh(self, uri: str) -> None:
        """Invalidates every session's caches that read from the changed folder `uri`. They are recomputed on next
        use."""
        for cache in _all_caches():
            for source in files_in(cache.frame.node):
                if source.is_within(uri) and source.refreshes_caches and not source.is_frozen:
                    source.invalidate()
                    cache.invalidate()

    def refresh_inputs(self, frame: Frame) -> None:
        """Relists a view's files, and invalidates the caches that depend on these files or on the view."""
        for node in nodes.all_nodes(frame.node):
            if isinstance(node, nodes.Scan):
                node.source.thaw()
        for source in files_in(frame.node):
            for uri in source.uris:
                self.refresh(uri)
        for cache in _all_caches():
            if any(node is frame.node for node in nodes.all_nodes(cache.frame.node)):
                cache.invalidate()
