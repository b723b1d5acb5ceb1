"""s3_histories.py ANSWERS: checks the histories of tests/tables/random_histories.py with all rows in S3.

They take turns on SeaweedFS, on MinIO, and on MinIO behind a proxy that throttles, hangs up and sends empty answers.
"""

import sys

import random_histories
from servers.s3 import S3, MinIO, Unreliable
from tusk._fs import file_systems as fs


class HistoryInS3(random_histories.History):
    def make_folder(self, name):
        fs.make_folders(f"{self.root}/{name}")

    def part_files(self):
        return [entry.uri for entry in fs.descendants(self.root) if entry.name.startswith("part-")]

    def content(self, file):
        return fs.read_bytes(file)

    def is_occupied(self, table):
        return table.folder and bool(fs.children(f"{self.root}/{table.folder}"))


def log_of(spark, seed):
    spark.conf.setAll(servers[seed % len(servers)].keys().items())
    return HistoryInS3(spark, seed, f"s3a://lake/{seed}").run()


with S3() as seaweed, MinIO() as minio, Unreliable(minio, seed=0) as unreliable:
    servers = [seaweed, minio, unreliable]
    for server in (seaweed, minio):
        server.client().create_dir("lake")
    random_histories.main("check", sys.argv[1], log_of=log_of)
