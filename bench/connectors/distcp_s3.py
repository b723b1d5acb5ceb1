"""How long does `hadoop distcp` take between the DFS and S3, beside rclone?

Both copy between the same cluster and the same SeaweedFS, with their default settings. The times include the start.
"""

import filecmp
import getpass
import itertools
import os
import pathlib
import shutil
from functools import partial

from connectors.engines import without_cloud_account
from harness.bench import Bench
from harness.cluster import Cluster
from harness.measure import Failed, run, seconds_of
from harness.report import Row
from servers.base import PROGRAMS
from servers.s3 import ACCESS_KEY, S3, SECRET_KEY
from tables.sessions import PYTHON, install

INPUTS = [(4, 128 << 20), (2000, 16 << 10)]  # The number of files, and the bytes of each.
QUICK = {"INPUTS": [(1, 12 << 20), (20, 16 << 10)]}
ROUNDS = 3
MOST_RATIO = 1.25
_BUCKET = "s3a://bench"


class _Copier:
    def __init__(self, cluster: Cluster, server: S3) -> None:
        self._tusk = cluster.tusk_program
        self._keys = [f"-D{key}={value}" for key, value in server.keys().items()]
        self._numbers = itertools.count()
        namenode = cluster.tusk("getconf", "-confKey", "fs.defaultFS").stdout.strip().removeprefix("hdfs://")
        self._env = without_cloud_account(cluster.env) | {
            "PYSPARK_PYTHON": str(PYTHON),
            "RCLONE_CONFIG": os.devnull,
            "RCLONE_HDFS_NAMENODE": namenode,
            "RCLONE_HDFS_USERNAME": getpass.getuser(),
            "RCLONE_S3_PROVIDER": "SeaweedFS",
            "RCLONE_S3_ENDPOINT": f"http://{server.address}",
            "RCLONE_S3_ACCESS_KEY_ID": ACCESS_KEY,
            "RCLONE_S3_SECRET_ACCESS_KEY": SECRET_KEY,
        }

    def tusk(self, command: str, *words: object) -> None:
        run([self._tusk, command, *self._keys, *words], env=self._env)

    def rclone(self, command: str, *paths: str) -> None:
        remotes = [f":hdfs:{path}" if path.startswith("/") else path.replace("s3a://", ":s3:") for path in paths]
        run([PROGRAMS / "rclone", command, *remotes], env=self._env)

    def seconds(self, folder: pathlib.Path, source_root: str, target_root: str, by_rclone: bool) -> float:
        copy = partial(self.rclone, "copy") if by_rclone else partial(self.tusk, "distcp")
        target = f"{target_root}/copy{next(self._numbers)}"
        os.sync()
        seconds = seconds_of(lambda: copy(f"{source_root}/{folder.name}", target))
        self._check(folder, target)
        self.tusk("dfs", "-rm", "-r", "-skipTrash", target)
        return seconds

    def _check(self, folder: pathlib.Path, target: str) -> None:
        fetched = folder.with_name("fetched")
        self.tusk("dfs", "-get", target, fetched)
        _, different, missing = filecmp.cmpfiles(folder, fetched, os.listdir(folder), shallow=False)
        if different or missing:
            raise Failed(f"{target} differs from its source")
        shutil.rmtree(fetched)


def _rows(bench: Bench, copier: _Copier, count: int, size: int) -> list[Row]:
    folder = bench.new_folder("files")
    for number in range(count):
        (folder / str(number)).write_bytes(os.urandom(size))
    files = f"{count:,} files of " + (f"{size >> 20} MiB" if size >> 20 else f"{size >> 10} KiB")
    rows = []
    for direction, source_root, target_root in ("to S3", "", _BUCKET), ("from S3", _BUCKET, ""):
        copier.tusk("dfs", "-put", folder, f"{source_root}/")
        side = partial(copier.seconds, folder, source_root, target_root)
        ours, theirs = bench.pairs(partial(side, by_rclone=False), partial(side, by_rclone=True), ROUNDS)
        rows.append(Row(f"{files} {direction}", ours, "s", theirs, "rclone", ratio_at_most=MOST_RATIO))
    return rows


def measure(bench: Bench) -> list[Row]:
    install(bench)
    with S3() as server, Cluster(bench, workers=1, settings={"dfs.replication": 1}) as cluster:
        copier = _Copier(cluster, server)
        copier.rclone("mkdir", _BUCKET)
        return [row for count, size in INPUTS for row in _rows(bench, copier, count, size)]
