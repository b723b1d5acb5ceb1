"""The SparkSession of the DataFrames that foreachBatch gets.

Spark copies the session for each query, so programs give one name to the temporary views of several queries' batches.
Here the copy has only its views, UDFs, current database and settings for itself.
"""

from __future__ import annotations

import copy
from collections.abc import Callable
from typing import Any

from tusk._tables.connect_session import ConnectSession
from tusk.sql import RuntimeConfig


class BatchSession(ConnectSession):
    def __init__(self, parent: ConnectSession, settings: dict[str, str]) -> None:
        self.tables = parent.tables
        self.streams = parent.streams
        self._session_id = parent._session_id  # DataFrames of both may be joined.
        self.owner = copy.copy(parent.owner)
        self.owner._started = self.tables.context._link, self
        self.owner.conf = RuntimeConfig(loadDefaults=False)
        self.owner.conf._values = settings
        self._namespace = self.tables.catalog.namespace.copy()
        client = copy.copy(parent.client)
        for method in ("frame", "config", "_execute", "_execute_and_fetch"):
            setattr(client, method, self._isolated(getattr(client, method)))
        self._client = client

    def _isolated(self, method: Callable) -> Callable:
        def call(*args: Any, **kwargs: Any) -> Any:
            with self.tables.catalog.using(self._namespace), self.tables.settings.using(self.conf._values):
                return method(*args, **kwargs)

        return call

    def sql(self, *args: Any, **kwargs: Any) -> Any:
        return self._isolated(super().sql)(*args, **kwargs)
