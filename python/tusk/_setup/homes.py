"""The folders in HDFS that users need: the shared ones, and each user's own."""

from __future__ import annotations

from collections.abc import Sequence

from tusk._setup.cluster import Cluster

_HOMES = "dfs.user.home.dir.prefix"
_STAGING = "yarn.app.mapreduce.am.staging-dir"
_NEW_HISTORY = "mapreduce.jobhistory.intermediate-done-dir"
_KEPT_HISTORY = "mapreduce.jobhistory.done-dir"


def make_shared_folders(cluster: Cluster) -> None:
    """They belong to the superuser, because a folder's owner could replace what others have in it."""
    staging = cluster.setting(_STAGING)
    new_history = cluster.setting(_NEW_HISTORY)
    parents = [folder.rpartition("/")[0] or "/" for folder in (staging, new_history)]
    _make(cluster, [cluster.setting(_HOMES), *parents], cluster.user, "755")
    _make(cluster, ["/tmp", staging, new_history], cluster.user, "1777")
    _make(cluster, [cluster.setting(_KEPT_HISTORY)], cluster.user, "770")


def make_private_folders(cluster: Cluster, users: Sequence[str]) -> None:
    """Folders that exist keep their files."""
    homes = _folders(cluster, _HOMES, users)
    stagings = _folders(cluster, _STAGING, users)
    histories = _folders(cluster, _NEW_HISTORY, users)
    _make(cluster, [*homes, *stagings], "", "700")
    _make(cluster, histories, "", "770")  # Java's masters insist on this mode.
    for user, home, staging, history in zip(users, homes, stagings, histories):
        cluster.run("dfs", "-chown", user, home)
        cluster.run("dfs", "-chown", "-R", user, staging, history)  # Anybody could have made these earlier.


def set_quotas(cluster: Cluster, users: Sequence[str], space: str | None, names: int | None) -> None:
    """Limits each home, and each staging folder again. None leaves that quota as it is."""
    folders = [*_folders(cluster, _HOMES, users), *_folders(cluster, _STAGING, users)]
    if space is not None:
        cluster.run("dfsadmin", "-setSpaceQuota", space, *folders)
    if names is not None:
        cluster.run("dfsadmin", "-setQuota", str(names), *folders)


def _folders(cluster: Cluster, key: str, users: Sequence[str]) -> list[str]:
    parent = cluster.setting(key)
    return [f"{parent}/{user}" for user in users]


def _make(cluster: Cluster, folders: Sequence[str], owner: str, mode: str) -> None:
    cluster.run("dfs", "-mkdir", "-p", *folders)
    cluster.run("dfs", "-chmod", mode, *folders)
    if owner:
        cluster.run("dfs", "-chown", owner, *folders)
