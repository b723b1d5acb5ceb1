"""SparkSession, as far as programs use it to get their SparkContext. The rest of Spark SQL says where to go."""

from __future__ import annotations

from typing import Any, ClassVar, NoReturn

from tusk.conf import SparkConf
from tusk.context import SparkContext
from tusk.errors import needs_spark


class Builder:
    def __init__(self) -> None:
        self._conf = SparkConf(loadDefaults=False)

    def __get__(self, instance: Any, owner: Any) -> Builder:
        return Builder()  # Each `SparkSession.builder` begins anew.

    def config(
        self, key: str | None = None, value: Any = None, conf: SparkConf | None = None, *, map: dict | None = None
    ) -> Builder:
        self._conf.setAll(conf.getAll() if conf else [(key, value)] if key else (map or {}).items())
        return self

    def master(self, master: str) -> Builder:
        return self.config("spark.master", master)

    def appName(self, name: str) -> Builder:
        return self.config("spark.app.name", name)

    def enableHiveSupport(self) -> Builder:
        return self.config("spark.sql.catalogImplementation", "hive")

    def remote(self, url: str) -> NoReturn:
        raise needs_spark("Spark Connect")

    def getOrCreate(self) -> SparkSession:
        context = SparkContext.getOrCreate(self._conf)
        return SparkSession.getActiveSession() or SparkSession(context)


class SparkSession:
    Builder = Builder
    builder = Builder()
    version = SparkContext.version
    _last: ClassVar[SparkSession | None] = None

    def __init__(self, sparkContext: SparkContext) -> None:
        self.sparkContext = self._sc = sparkContext
        self.conf = sparkContext.getConf()
        SparkSession._last = self

    @classmethod
    def getActiveSession(cls) -> SparkSession | None:
        return cls._last if cls._last and cls._last.sparkContext is SparkContext._active_spark_context else None

    def stop(self) -> None:
        self.sparkContext.stop()

    def __enter__(self) -> SparkSession:
        return self

    def __exit__(self, *error: Any) -> None:
        self.sparkContext.__exit__(*error)

    def __getattr__(self, name: str) -> NoReturn:
        raise needs_spark(f"Spark SQL (spark.{name})")


SQLContext = SparkSession  # Older notebooks make one in their first cell, whether they use it or not.
