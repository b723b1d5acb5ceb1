"""The SparkSession of the DataFrames that foreachBatch gets.

Spark copies the session for each query, so programs give one name to the temporary views of several queries' batches.
Here the copy has only its views for itself.
"""

from __future__ import annotations

import copy
from collections import ChainMap
from collections.abc import MutableMapping
from typing import Any

from tusk._tables.catalog.catalog import View
from tusk._tables.connect_session import ConnectSession


class BatchSession(ConnectSession):
    def __init__(self, parent: ConnectSession, own_views: MutableMapping[str, View]) -> None:
        self.tables = parent.tables
        self.streams = parent.streams
        self._session_id = parent._session_id  # DataFrames of both may be joined.
        self.owner = copy.copy(parent.owner)
        self.owner._started = self.tables.context._link, self
        catalog = self.tables.catalog
        self._with_views = catalog.using_views(ChainMap(own_views, catalog.views))
        client: Any = copy.copy(parent.client)
        client.frame = self._with_views(client.frame)
        client._execute = self._with_views(client._execute)
        self._client = client

    def sql(self, *args: Any, **kwargs: Any) -> Any:
        return self._with_views(super().sql)(*args, **kwargs)
