"""The methods of SparkContext that make RDDs of collections and files. Files are first looked for by an action."""

from __future__ import annotations

import builtins
import codecs
import os
import pickle
import re
from collections.abc import Callable, Iterable
from functools import partial
from itertools import groupby
from typing import TYPE_CHECKING, Any, cast

from tusk._driver.lineage import Node, Split, call_site, checked_partitions
from tusk._driver.link import Link
from tusk._pickling import dumps_for_tasks
from tusk._rdd.output import hadoop_format
from tusk._worker import formats
from tusk.rdd import RDD

if TYPE_CHECKING:
    from tusk.context import SparkContext

WHOLE_FILES = {"mapreduce.input.fileinputformat.split.minsize": str(1 << 62)}
INPUT_FOLDER = "mapreduce.input.fileinputformat.inputdir"


class Sources:
    _link: Link
    _on_cluster: bool
    _has_delimiter: bool  # The configuration ends records with something else than line ends.
    defaultParallelism: int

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
        if self._has_delimiter:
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
        options = {"fixedlengthinputformat.record.length": recordLength}
        return self._files(path, partial(formats.read_raw_records, "fixed"), 1, options, recordLength)

    def pickleFile(self, name: str, minPartitions: int | None = None) -> RDD:
        """What saveAsPickleFile has written, here or in Spark."""
        return self._files(name, formats.read_pickles, minPartitions)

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
        return self._files(path, formats.read_writables, minSplits)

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
        text = hadoop_format(inputFormatClass, keyConverter, valueConverter) == "Text"
        return self._files(path, formats.read_text_with_offsets if text else formats.read_writables, None, conf)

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
        """Without a cluster, a relative path begins at the folder in which the program is now."""
        path = os.fspath(path)
        if not path:
            raise ValueError("Can not create a Path from an empty string")
        if self._on_cluster or re.match(r"(\w+:)?/", path):
            return path
        return os.path.normpath(os.path.join(_literally(os.getcwd()) if pattern else os.getcwd(), path))

    def _paths(self, names: str) -> list[str]:
        return [self._path(path, pattern=True) for path in re.split(r",(?![^{]*})", os.fspath(names))]

    def _source(self, kind: str, read: Callable, find_splits: Callable[[], list[Split]]) -> RDD:
        site, link = call_site(), self._link

        def make_node() -> Node:
            splits = find_splits()
            return Node(link, kind, site, read, len(splits), splits=splits)

        return RDD(cast("SparkContext", self), make_node)

    def _splits(
        self, paths: list[str], options: dict[str, str], record_bytes: int = 1, at_least: int = 0
    ) -> list[tuple[str, Split]]:
        fields = []
        for _, of_one_file_system in groupby(paths, lambda path: re.findall(r"^\w+:(?://[^/]*)?", path)):
            fields += self._link.call("splits", list(of_one_file_system), options, record_bytes, at_least)
        rows = (fields[at : at + 4] for at in range(0, len(fields), 4))
        return [(os.fsdecode(uri), Split(data, hosts.split(), int(length))) for data, uri, hosts, length in rows]

    def _files(
        self, name: str, read: Callable, at_least: int | None, conf: dict | None = None, record_bytes: int = 1
    ) -> RDD:
        paths, count = self._paths(name), checked_partitions(at_least or self.defaultMinPartitions)
        options = {key: str(value) for key, value in (conf or {}).items()}
        files = self._source(
            "HadoopRDD",
            partial(read, options),
            lambda: [split for _, split in self._splits(paths, options, record_bytes, count)],
        )
        return files.setName(os.fspath(name))

    def _whole_files(self, name: str, kind: str, at_least: int | None) -> RDD:
        paths, count = self._paths(name), checked_partitions(at_least or self.defaultMinPartitions)
        files = self._source(
            "WholeFileRDD",
            partial(formats.read_whole_files, kind),
            lambda: _gather(self._splits(paths, WHOLE_FILES), count),
        )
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


def _gather(files: list[tuple[str, Split]], count: int) -> list[Split]:
    """Shares the files among about `count` partitions, and among more where these would be above 128 MB."""
    goal = min(sum(split.length for _, split in files) / count, 128 << 20)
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
