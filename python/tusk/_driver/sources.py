"""The methods of SparkContext that make RDDs of collections and files. Files are first looked for by an action."""

from __future__ import annotations

import builtins
import codecs
import os
import pickle
import re
import subprocess
from collections.abc import Callable, Iterable
from functools import partial
from itertools import groupby
from typing import TYPE_CHECKING, Any, cast

from tusk import _object_stores as s3
from tusk._driver.default_file_system import has_scheme
from tusk._driver.hadoop_configuration import HadoopConfiguration
from tusk._driver.lineage import Node, Split, call_site, checked_partitions
from tusk._driver.link import Link
from tusk._installation import configuration_folder, home, reachable_cluster
from tusk._pickling import dumps_for_tasks
from tusk._rdd.output import hadoop_format
from tusk._worker import formats
from tusk.errors import SparkException, needs_spark
from tusk.rdd import RDD

if TYPE_CHECKING:
    from tusk.context import SparkContext

MIN_SPLIT_BYTES = "mapreduce.input.fileinputformat.split.minsize"
WHOLE_FILES = {
    MIN_SPLIT_BYTES: str(1 << 62),
    "mapreduce.input.fileinputformat.input.dir.nonrecursive.ignore.subdirs": "true",
}
SEQUENCE_SPLIT_BYTES = 100 << 10  # Hadoop cuts no sequence file into smaller splits.
MAX_GROUP_BYTES = 128 << 20
OPEN_COST_BYTES = 4 << 20  # Spark counts so much more for each binary file.
DFS_ANSWERS_SECONDS = 5
INPUT_FOLDER = "mapreduce.input.fileinputformat.inputdir"
_PATH_FILTER = "mapreduce.input.pathFilter.class"


class Sources:
    _link: Link
    _on_cluster: bool
    _hadoop: HadoopConfiguration
    _user: str
    defaultParallelism: int

    @property
    def _context(self) -> SparkContext:
        return cast("SparkContext", self)

    @property
    def defaultMinPartitions(self) -> int:
        return min(self.defaultParallelism, 2)

    def emptyRDD(self) -> RDD:
        return self._source("EmptyRDD", lambda part: (), list)

    def range(self, start: int, end: int | None = None, step: int = 1, numSlices: int | None = None) -> RDD:
        """The numbers of Python's range with these arguments."""
        return self.parallelize(range(0, start, step) if end is None else range(start, end, step), numSlices)

    def parallelize(self, c: Iterable[Any], numSlices: int | None = None) -> RDD:
        """A copy of a collection, cut into partitions at the places where PySpark cuts it."""
        slices = checked_partitions(self.defaultParallelism if numSlices is None else numSlices)
        if isinstance(c, builtins.range):
            empty = self._source("ParallelCollectionRDD", lambda part: (), lambda: [Split(b"", [], 0)] * slices)
            return empty.mapPartitionsWithIndex(lambda i, _: c[i * len(c) // slices : (i + 1) * len(c) // slices])
        items = list(c)
        unit = max(1, min(len(items) // slices, 1024))
        units = -(-len(items) // unit)
        cuts = [i * units // slices * unit for i in range(slices + 1)]
        what = f"a partition of {call_site()}"
        splits = [Split(dumps_for_tasks(items[a:b], what, []), [], 0) for a, b in zip(cuts, cuts[1:])]
        return self._source("ParallelCollectionRDD", lambda part: pickle.loads(part.split), lambda: splits)

    def textFile(self, name: str, minPartitions: int | None = None, use_unicode: bool = True) -> RDD:
        """The lines of files, folders or patterns, with commas between them. Bytes that are no UTF-8 become U+FFFD."""
        if not use_unicode:
            return self._files(name, partial(formats.read_raw_records, "text"), minPartitions)
        if self._hadoop.get("textinputformat.record.delimiter"):
            return self._files(name, formats.read_text_with_offsets, minPartitions).values()
        return self._files(name, formats.read_lines, minPartitions)

    def wholeTextFiles(self, path: str, minPartitions: int | None = None, use_unicode: bool = True) -> RDD:
        """A pair of URI and text for each file. Many small files share a partition."""
        files = self._whole_files(path, "content", minPartitions)
        return files.mapValues(_decode) if use_unicode else files.map(lambda pair: (os.fsencode(pair[0]), pair[1]))

    def binaryFiles(self, path: str, minPartitions: int | None = None) -> RDD:
        """A pair of URI and bytes for each file."""
        return self._whole_files(path, "bytes", minPartitions)

    def binaryRecords(self, path: str, recordLength: int) -> RDD:
        """The files' bytes in pieces of `recordLength`."""
        if recordLength < 1:
            raise ValueError(f"recordLength ({recordLength}) must be positive")
        s3.refuse("Binary records", self._paths(path))
        options = {"fixedlengthinputformat.record.length": recordLength}
        return self._files(path, partial(formats.read_raw_records, "fixed"), 1, options, recordLength)

    def pickleFile(self, name: str, minPartitions: int | None = None) -> RDD:
        """What saveAsPickleFile has written, here or in Spark."""
        return self._sequence_files(name, formats.read_pickles, minPartitions)

    def sequenceFile(
        self,
        path: str,
        keyClass: str | None = None,
        valueClass: str | None = None,
        keyConverter: str | None = None,
        valueConverter: str | None = None,
        minSplits: int | None = None,
        batchSize: int = 0,
    ) -> RDD:
        """The pairs of sequence files. The files themselves say of which classes they are."""
        hadoop_format("SequenceFileInputFormat", keyConverter, valueConverter)
        return self._sequence_files(path, formats.read_writables, minSplits)

    def hadoopFile(
        self,
        path: str,
        inputFormatClass: str,
        keyClass: str,
        valueClass: str,
        keyConverter: str | None = None,
        valueConverter: str | None = None,
        conf: dict[str, str] | None = None,
        batchSize: int = 0,
    ) -> RDD:
        """The pairs that Hadoop's TextInputFormat or SequenceFileInputFormat would give."""
        at_least = 1 if ".mapreduce." in inputFormatClass else None  # The new API cuts files at their blocks only.
        if hadoop_format(inputFormatClass, keyConverter, valueConverter) == "Text":
            return self._files(path, formats.read_text_with_offsets, at_least, conf)
        return self._sequence_files(path, formats.read_writables, at_least, conf)

    def hadoopRDD(
        self,
        inputFormatClass: str,
        keyClass: str,
        valueClass: str,
        keyConverter: str | None = None,
        valueConverter: str | None = None,
        conf: dict[str, str] | None = None,
        batchSize: int = 0,
    ) -> RDD:
        """As hadoopFile, with the path among the keys of `conf`."""
        path = (conf or {}).get(INPUT_FOLDER) or (conf or {}).get("mapred.input.dir", "")
        return self.hadoopFile(path, inputFormatClass, keyClass, valueClass, keyConverter, valueConverter, conf)

    newAPIHadoopFile = hadoopFile
    newAPIHadoopRDD = hadoopRDD

    def _path(self, path: str, pattern: bool = False) -> str:
        """Returns what the engine takes for the path. Its own file system is the cluster's, or else the local one."""
        path = os.fspath(path)
        if not path:
            raise ValueError("Can not create a Path from an empty string")
        system = self._context._default_file_system()
        if system.startswith("hdfs:") and (without_host := re.fullmatch(r"hdfs:(?://)?(/(?!/).*)", path, re.DOTALL)):
            path = without_host[1]
        is_engines = system == (self._context._first_file_system if self._on_cluster else "")
        if has_scheme(path) or (is_engines and (self._on_cluster or path.startswith("/"))):
            return path
        base = f"{self._hadoop.get('dfs.user.home.dir.prefix', '/user')}/{self._user}" if system else os.getcwd()
        absolute = os.path.normpath(os.path.join(_literally(base) if pattern else base, path))
        return absolute if is_engines else (system or "file://") + absolute

    def _paths(self, names: str) -> list[str]:
        return [self._path(path, pattern=True) for path in _between_commas(names)]

    def _source(self, kind: str, read: Callable, find_splits: Callable[[], list[Split]]) -> RDD:
        site, link = call_site(), self._link

        def make_node() -> Node:
            splits = find_splits()
            return Node(link, kind, site, read, len(splits), splits=splits)

        return RDD(self._context, make_node)

    def _splits(
        self, paths: list[str], options: dict[str, str], record_bytes: int = 1, at_least: int = 0
    ) -> list[tuple[str, Split]]:
        splits = []
        for _, of_one_file_system in groupby(paths, lambda path: re.findall(r"^\w+:(?://[^/]*)?", path)):
            splits += self._splits_in_file_system(list(of_one_file_system), options, record_bytes, at_least)
        return splits

    def _splits_in_file_system(
        self, paths: list[str], options: dict[str, str], record_bytes: int, at_least: int
    ) -> list[tuple[str, Split]]:
        if s3.names_s3(paths):
            return s3.connector().find_splits(paths, s3.settings_of(self._context, options), at_least)
        fields = self._link.call("splits", paths, options, record_bytes, at_least)
        rows = (fields[at : at + 4] for at in range(0, len(fields), 4))
        return [(os.fsdecode(uri), Split(data, hosts.split(), int(length))) for data, uri, hosts, length in rows]

    def _input_splits(self, names: str, paths: list[str], *how: Any) -> list[tuple[str, Split]]:
        """As _splits. Where a path is missing and exists in the other file system, the error says so."""
        try:
            return self._splits(paths, *how)
        except SparkException as error:
            if re.search("Input path does not exist|matches 0 files", str(error)):
                for name, path in zip(_between_commas(names), paths):
                    missing = re.search(re.escape(path.rstrip("/")) + "/?($|[ :])", str(error))
                    if missing and (advice := self._found_elsewhere(name)):
                        raise SparkException(f"{error}; {advice}") from None
            raise

    def _found_elsewhere(self, name: str) -> str | None:
        if has_scheme(name):
            return None
        if self._context._default_file_system():
            there = f"file://{os.path.abspath(name)}"
            return f"it exists on this machine: put it into the DFS, or write {there}" if os.path.exists(name) else None
        there = "hdfs://" + os.path.normpath(os.path.join(f"/user/{self._user}", name))
        if not _exists_in_dfs(there):
            return None
        return f"it exists in the DFS, but without HADOOP_CONF_DIR this path is a local file: write {there}"

    def _sequence_files(self, name: str, read: Callable, at_least: int | None, conf: dict | None = None) -> RDD:
        s3.refuse("Sequence files and pickle files", self._paths(name))
        least = int(self._hadoop.options(conf).get(MIN_SPLIT_BYTES) or self._hadoop.getInt(MIN_SPLIT_BYTES, 0))
        options = {**(conf or {}), MIN_SPLIT_BYTES: max(least, SEQUENCE_SPLIT_BYTES), "tusk.input.map-files": "true"}
        return self._files(name, read, at_least, options)

    def _files(
        self, name: str, read: Callable, at_least: int | None, conf: dict | None = None, record_bytes: int = 1
    ) -> RDD:
        paths, count = self._paths(name), checked_partitions(at_least or self.defaultMinPartitions)
        options = self._hadoop.options(conf)
        if path_filter := options.get(_PATH_FILTER, self._hadoop.get(_PATH_FILTER)):
            raise needs_spark(f"The Java class {path_filter} in {_PATH_FILTER}")
        s3.take_keys(paths, conf)
        files = self._source(
            "HadoopRDD",
            s3.with_access(self._context, paths, partial(read, options)),
            lambda: [split for _, split in self._input_splits(name, paths, options, record_bytes, count)],
        )
        return files.setName(os.fspath(name))

    def _whole_files(self, name: str, kind: str, at_least: int | None) -> RDD:
        paths, count = self._paths(name), checked_partitions(at_least or self.defaultMinPartitions)
        options = self._hadoop.options(WHOLE_FILES)

        def find_splits() -> list[Split]:
            files = self._input_splits(name, paths, options)
            total = sum(split.length for _, split in files)
            if kind == "content":
                return _gather(files, total / count)
            per_slot = (total + OPEN_COST_BYTES * len(files)) // max(count, self.defaultParallelism)
            return _gather(files, max(OPEN_COST_BYTES, per_slot))

        read = s3.with_access(self._context, paths, partial(formats.read_whole_files, kind, options))
        files = self._source("WholeFileRDD", read, find_splits)
        return files.setName(os.fspath(name))

    def _checkpointed(self, folder: str) -> RDD:
        """Reads each file of a checkpoint as one partition. The order is that of their numbers, however long."""
        files = sorted(
            self._splits([_literally(folder)], WHOLE_FILES),
            key=lambda file: (len(file[0]), file[0]),
        )
        return self._source(
            "ReliableCheckpointRDD", partial(formats.read_pickles, {}), lambda: [split for _, split in files]
        )


def _literally(path: str) -> str:
    """Returns the pattern that matches only this path."""
    return re.sub(r"[][*?{}\\]", r"\\\g<0>", path)


def _between_commas(names: str) -> list[str]:
    return re.split(r",(?![^{]*})", os.fspath(names))


def _exists_in_dfs(uri: str) -> bool:
    """A command asks, because the engine's own client would wait for minutes where the cluster is down."""
    if not os.path.exists(os.path.join(reachable_cluster() or configuration_folder(), "core-site.xml")):
        return False
    command = [os.path.join(home(), "bin/tusk"), "dfs", "-test", "-e", uri]
    try:
        return subprocess.run(command, capture_output=True, timeout=DFS_ANSWERS_SECONDS).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def _gather(files: list[tuple[str, Split]], goal: float) -> list[Split]:
    """Shares the files among partitions, each of which is closed once it has `goal` bytes or MAX_GROUP_BYTES."""
    goal = min(goal, MAX_GROUP_BYTES)
    splits, group, size = [], [], 0
    for number, (uri, split) in enumerate(files, 1):
        group.append((uri, split.data))
        size += split.length
        if size >= max(goal, 1) or number == len(files):
            splits.append(Split(pickle.dumps(group), split.hosts, size))
            group, size = [], 0
    return splits


def _decode(content: bytes) -> str:
    """A byte order mark decides the encoding, as it does for lines."""
    if content.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return content.decode("utf-32", "replace")
    wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if wide else "utf-8-sig", "replace")
