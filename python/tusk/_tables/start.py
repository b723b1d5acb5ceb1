"""The first use of a table. Sail starts while the heavy packages are imported."""

from __future__ import annotations

import json
import os
from typing import Any

from tusk._driver import settings
from tusk._tables import client_modules
from tusk._tables.files.file_systems import SETTINGS_VARIABLE
from tusk._tables.sail.server import Server
from tusk.context import SparkContext


def _dfs_settings(context: SparkContext) -> dict[str, str]:
    get = context._hadoop.get
    keys = ["fs.defaultFS", "dfs.nameservices", "dfs.replication", "dfs.client.use.datanode.hostname"]
    keys += [
        f"dfs.client.block.write.replace-datanode-on-failure.{last}" for last in ("enable", "policy", "best-effort")
    ]
    for service in get("dfs.nameservices", "").replace(",", " ").split():
        keys.append(f"dfs.ha.namenodes.{service}")
        keys += [f"dfs.namenode.rpc-address.{service}.{node}" for node in get(keys[-1], "").replace(",", " ").split()]
    found = {key: value for key in keys if (value := get(key))}
    # This is Tusk's default, but not that of hdfs-native.
    found.setdefault("dfs.client.block.write.replace-datanode-on-failure.best-effort", "true")
    if size := get("dfs.blocksize"):
        found["dfs.blocksize"] = str(settings.size({"": size}, "", "", "b"))  # type: ignore[arg-type]
    return found


def start(owner: Any) -> Any:
    """Returns the Connect session that serves a SparkSession's tables."""
    client_modules.require()
    context = owner.sparkContext
    environment = {"HADOOP_USER_NAME": context.sparkUser(), SETTINGS_VARIABLE: json.dumps(_dfs_settings(context))}
    os.environ.update(environment)
    server = Server(context, 1, False, environment)
    context._at_stop.append(server.stop)
    import pyspark.sql.connect  # noqa: F401

    from tusk._tables.connect_session import ConnectSession
    from tusk._tables.session import Session

    session = Session(context, owner.conf, server, environment)
    context._at_stop.append(session.stop)
    return ConnectSession(owner, session)
