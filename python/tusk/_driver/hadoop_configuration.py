"""Hadoop's settings of a running context, which programs reach by sc._jsc.hadoopConfiguration()."""

from __future__ import annotations

import os
import sys
from typing import Any

from tusk._driver.link import Link
from tusk._driver.settings import S3_PREFIX
from tusk.conf import SparkConf

DEFAULT_FILE_SYSTEM = "fs.defaultFS"
# Keys with these beginnings are looked at whenever files are read or written. The engine reads the others at its start.
_OF_FILES = ("textinputformat.", "mapreduce.input.", "mapreduce.output.", "io.seqfile.", "tusk.input.")
_RENAMED = {
    "fs.default.name": DEFAULT_FILE_SYSTEM,
    "mapred.input.dir.recursive": "mapreduce.input.fileinputformat.input.dir.recursive",
    "mapred.max.split.size": "mapreduce.input.fileinputformat.split.maxsize",
    "mapred.min.split.size": "mapreduce.input.fileinputformat.split.minsize",
    "mapred.output.compress": "mapreduce.output.fileoutputformat.compress",
    "mapred.output.compression.codec": "mapreduce.output.fileoutputformat.compress.codec",
    "mapred.output.compression.type": "mapreduce.output.fileoutputformat.compress.type",
    "mapred.textoutputformat.separator": "mapreduce.output.textoutputformat.separator",
}


class HadoopConfiguration:
    """It has the methods of Java's class. A change counts for the RDDs of files that are made or saved afterwards."""

    def __init__(self, link: Link, conf: SparkConf) -> None:
        self._link = link
        self._changed: dict[str, str] = {}  # An empty value hides the one that the context was started with.
        given = {**conf._below("spark.hadoop."), **dict(conf.getAll())}
        self._of_s3 = {key: value for key, value in given.items() if key.startswith(S3_PREFIX)}
        self.bucket_options: dict[str, dict[str, str]] = {}  # The keys that readers and writers gave for each bucket.

    def options(self, given: dict[str, Any] | None = None) -> dict[str, str]:
        """Returns what the program has changed so far, and over it the `conf` of one call."""
        of_call = {_RENAMED.get(key, key): str(value) for key, value in (given or {}).items()}
        return {key: value for key, value in {**self._changed, **of_call}.items() if not key.startswith(S3_PREFIX)}

    def get(self, name: str, defaultValue: str | None = None) -> Any:
        name = _RENAMED.get(name, name)
        if name in self._changed:
            return self._changed[name] or defaultValue
        if not name.startswith(S3_PREFIX):
            return self._of_engine(name, defaultValue)
        if name not in self._of_s3:  # Each request to S3 looks up many keys.
            self._of_s3[name] = self._of_engine(name, "")
        return self._of_s3[name] or defaultValue

    def _of_engine(self, name: str, default: str | None) -> Any:
        return next(map(os.fsdecode, self._link.call("option", name)), default)

    def getInt(self, name: str, defaultValue: int) -> int:
        return int(self.get(name) or defaultValue)

    def getBoolean(self, name: str, defaultValue: bool) -> bool:
        return {"true": True, "false": False}.get((self.get(name) or "").strip().lower(), defaultValue)

    def set(self, name: str, value: Any) -> None:
        key, text = _RENAMED.get(name, name), str(value).lower() if isinstance(value, bool) else str(value)
        if not key.startswith((*_OF_FILES, S3_PREFIX, DEFAULT_FILE_SYSTEM)) and text != self.get(key, ""):
            print(
                f"warning: {name} has no effect on a running context: give it at the start, as spark.hadoop.{name}",
                file=sys.stderr,
            )
        self._changed[key] = text

    def unset(self, name: str) -> None:
        key = _RENAMED.get(name, name)
        self._changed.pop(key, None)
        if self.get(key) is not None:
            self.set(key, "")

    getLong = getInt
    setBoolean = setInt = setLong = set
