"""A program's settings. docs/python.md lists the keys that count."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from typing import Any

# `tusk submit` and the Jupyter kernel hand their options on in this variable, as a JSON object.
SUBMITTED = "TUSK_SPARK_CONF"

# SparkContext.setSystemProperty sets these; they are defaults of every later SparkConf.
system_properties: dict[str, str] = {}


class SparkConf:
    def __init__(self, loadDefaults: bool = True) -> None:
        self._values: dict[str, str] = {}
        if loadDefaults:
            self._values.update(json.loads(os.environ.get(SUBMITTED, "{}")))
            self.setAll(item for item in system_properties.items() if item[0].startswith("spark."))

    def set(self, key: str, value: Any) -> SparkConf:
        self._values[key] = str(value)
        return self

    def setIfMissing(self, key: str, value: Any) -> SparkConf:
        return self if self.contains(key) else self.set(key, value)

    def setMaster(self, value: str) -> SparkConf:
        return self.set("spark.master", value)

    def setAppName(self, value: str) -> SparkConf:
        return self.set("spark.app.name", value)

    def setSparkHome(self, value: str) -> SparkConf:
        return self.set("spark.home", value)

    def setExecutorEnv(
        self, key: str | None = None, value: str | None = None, pairs: list[tuple[str, str]] | None = None
    ) -> SparkConf:
        if (key is None) == (pairs is None):
            raise RuntimeError("Either pass one key-value pair or a list of pairs")
        given: list[tuple[Any, Any]] = [(key, value)] if pairs is None else pairs
        return self.setAll((f"spark.executorEnv.{name}", text) for name, text in given)

    def setAll(self, pairs: Iterable[tuple[str, Any]]) -> SparkConf:
        for key, value in pairs:
            self.set(key, value)
        return self

    def get(self, key: str, defaultValue: str | None = None) -> Any:
        return self._values.get(key, defaultValue)

    def getAll(self) -> list[tuple[str, str]]:
        return list(self._values.items())

    def contains(self, key: str) -> bool:
        return key in self._values

    def toDebugString(self) -> str:
        return "\n".join(f"{key}={value}" for key, value in sorted(self._values.items()))

    def _below(self, prefix: str) -> dict[str, str]:
        return {key[len(prefix) :]: value for key, value in self._values.items() if key.startswith(prefix)}

    def _list(self, key: str) -> list[str]:
        return [item for item in self.get(key, "").split(",") if item]
