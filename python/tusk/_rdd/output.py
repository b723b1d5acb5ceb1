"""Actions that write a folder with a file per partition. It must not exist, and appears whole or not at all."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from itertools import islice
from typing import Any

from tusk._pickling import Batcher, dumps
from tusk._rdd.pairs import Pairs
from tusk._worker import formats, writables
from tusk.errors import needs_spark

_OUTPUT = "mapreduce.output.fileoutputformat."


def hadoop_format(java_class: str, *converters: str | None) -> str:
    """Returns "Text" or "SequenceFile". Other formats, and all converters, are Java code and are refused."""
    known = re.fullmatch(r"(?:org\.apache\.hadoop\.[a-z.]+)?(Text|SequenceFile)(?:In|Out)putFormat", java_class)
    if not known or any(converters):
        raise needs_spark(f"The Java class {next(filter(None, converters), java_class)}")
    return known[1]


def _options(codec: str | None, conf: dict | None = None) -> dict[str, str]:
    options = {key: str(value) for key, value in (conf or {}).items()}
    if codec:
        options.update(
            {f"{_OUTPUT}compress": "true", f"{_OUTPUT}compress.codec": codec, f"{_OUTPUT}compress.type": "BLOCK"}
        )
    return options


def _pickled(size: int | None, records: Iterator[Any]) -> Iterator[tuple[bytes, bytes]]:
    batches = map(dumps, iter(lambda: list(islice(records, size)), [])) if size else Batcher().batches(records)
    return ((b"", writables.wrap_pickle(batch)) for batch in batches)


class Output(Pairs):
    def saveAsTextFile(self, path: str, compressionCodecClass: str | None = None) -> None:
        """Writes str(record) as a line for each record."""
        self._run(partial(formats.write_lines, "part-", _options(compressionCodecClass)), output=self.ctx._path(path))

    def saveAsPickleFile(self, path: str, batchSize: int = 10) -> None:
        """Writes records of any kind, for sc.pickleFile here or in Spark."""
        self._save_pickles(path, max(0, batchSize))

    def _save_pickles(self, path: str, size: int | None) -> None:
        sink = partial(formats.write_sequence, "part-", {}, ("NullWritable", "BytesWritable"))
        self.mapPartitions(partial(_pickled, size))._run(sink, output=self.ctx._path(path))

    def saveAsSequenceFile(self, path: str, compressionCodecClass: str | None = None) -> None:
        """Writes pairs of numbers, strings, bytes or dicts for Java. The first pair decides the classes."""
        self.saveAsHadoopFile(path, "SequenceFileOutputFormat", compressionCodecClass=compressionCodecClass)

    def saveAsHadoopFile(
        self,
        path: str,
        outputFormatClass: str,
        keyClass: str | None = None,
        valueClass: str | None = None,
        keyConverter: str | None = None,
        valueConverter: str | None = None,
        conf: dict[str, str] | None = None,
        compressionCodecClass: str | None = None,
    ) -> None:
        """Writes pairs as Hadoop's TextOutputFormat or SequenceFileOutputFormat would."""
        options, output = _options(compressionCodecClass, conf), self.ctx._path(path)
        prefix = "part-r-" if ".mapreduce." in outputFormatClass else "part-"
        if hadoop_format(outputFormatClass, keyConverter, valueConverter) == "Text":
            between = options.get("mapreduce.output.textoutputformat.separator", "\t")
            lines = self.map(lambda pair: between.join(str(item) for item in pair if item is not None))
            lines._run(partial(formats.write_lines, prefix, options), output=output)
            return
        key, value = (None, None) if keyClass and valueClass else (self.take(1) or [(None, None)])[0]
        keys = (keyClass or writables.class_of(key)).removeprefix(writables.PREFIX)
        values = (valueClass or writables.class_of(value)).removeprefix(writables.PREFIX)
        pairs = self.map(lambda pair: (writables.encode(keys, pair[0]), writables.encode(values, pair[1])))
        pairs._run(partial(formats.write_sequence, prefix, options, (keys, values)), output=output)

    def saveAsHadoopDataset(
        self, conf: dict[str, str], keyConverter: str | None = None, valueConverter: str | None = None
    ) -> None:
        """As saveAsHadoopFile, with path, format and classes among the keys of `conf`."""
        path = conf.get(f"{_OUTPUT}outputdir") or conf.get("mapred.output.dir", "")
        kind = conf.get("mapreduce.job.outputformat.class") or conf.get(
            "mapred.output.format.class", "TextOutputFormat"
        )
        keys, values = conf.get("mapreduce.job.output.key.class"), conf.get("mapreduce.job.output.value.class")
        self.saveAsHadoopFile(path, kind, keys, values, keyConverter, valueConverter, conf)

    def saveAsNewAPIHadoopFile(
        self,
        path: str,
        outputFormatClass: str,
        keyClass: str | None = None,
        valueClass: str | None = None,
        keyConverter: str | None = None,
        valueConverter: str | None = None,
        conf: dict[str, str] | None = None,
    ) -> None:
        self.saveAsHadoopFile(path, outputFormatClass, keyClass, valueClass, keyConverter, valueConverter, conf)

    saveAsNewAPIHadoopDataset = saveAsHadoopDataset
