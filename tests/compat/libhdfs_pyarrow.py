"""pyarrow, pandas and fsspec on Tusk's libhdfs. The argument is the cluster's URI."""

import ctypes
import multiprocessing
import os
import pickle
import sys
import unittest

import fsspec
import pandas as pd
import pyarrow as pa
import pyarrow.dataset as ds
import tusk.libhdfs
import tusk.testing
from pyarrow import fs

URI = sys.argv.pop()
ENVIRONMENT = dict(os.environ)
tusk.libhdfs.load()
FILES = fs.HadoopFileSystem("default")


def put(path, content, files=FILES):
    with files.open_output_stream(path) as out:
        out.write(content)


def get(path):
    with FILES.open_input_stream(path) as source:
        return source.read()


class LibhdfsTest(unittest.TestCase):
    def test_loading_takes_no_jvm_and_leaves_the_environment(self):
        self.assertEqual(dict(os.environ), ENVIRONMENT)
        with open("/proc/self/maps") as maps:
            self.assertEqual({line.split("/")[-2] for line in maps if "libjvm" in line}, {"no-jvm"})
        tusk.libhdfs.load()
        self.assertFalse(hasattr(ctypes.CDLL(None), "hdfsConnect"))

    def test_files_are_written_appended_and_read_in_ranges(self):
        content = os.urandom(3 << 20)
        put("/bytes/a b%20+ä", content[:-5])
        with FILES.open_append_stream("/bytes/a b%20+ä") as out:
            out.write(content[-5:])
        self.assertEqual(get("/bytes/a b%20+ä"), content)
        with FILES.open_input_file("/bytes/a b%20+ä") as source:
            self.assertEqual(source.read_at(100, (1 << 20) - 50), content[(1 << 20) - 50:][:100])
            source.seek(source.size() - 3)
            self.assertEqual(source.read(), content[-3:])

    def test_folders_are_listed_copied_moved_and_deleted(self):
        def listed(path):
            return {info.path: info.size for info in FILES.get_file_info(fs.FileSelector(path, recursive=True))}

        FILES.create_dir("/tree/empty")
        put("/tree/a", b"123")
        put("/tree/c", b"1")
        FILES.copy_file("/tree/a", "/tree/b")
        FILES.move("/tree/b", "/tree/c")
        self.assertEqual(listed("/tree"), {"/tree/a": 3, "/tree/c": 3, "/tree/empty": None})
        FILES.delete_dir_contents("/tree")
        self.assertEqual(listed("/tree"), {})
        put("at/home", b"12")
        self.assertEqual(listed("at"), {"at/home": 2})

    def test_errors_have_pythons_classes(self):
        self.assertEqual(FILES.get_file_info("/none").type, fs.FileType.NotFound)
        self.assertRaises(FileNotFoundError, get, "/none")
        self.assertRaises(FileNotFoundError, pd.read_parquet, URI + "/none")
        self.assertRaises(PermissionError, put, "/mine", b"", fs.HadoopFileSystem("default", user="stranger"))

    def test_a_partitioned_dataset_is_written_and_read_by_many_threads(self):
        table = pa.table({"n": range(100_000), "part": [n % 8 for n in range(100_000)]})
        ds.write_dataset(table, "/dataset", filesystem=FILES, format="parquet", partitioning=["part"],
                         partitioning_flavor="hive")
        read = ds.dataset(URI + "/dataset", partitioning="hive").to_table().sort_by("n")
        self.assertEqual(read.to_pydict(), table.to_pydict())

    def test_pandas_takes_uris(self):
        frame = pd.DataFrame({"city": ["Oslo", "Lima"], "sales": [3, 4]})
        frame.to_parquet(URI + "/frame.parquet")
        frame.to_csv(URI + "/frame.csv.gz", index=False)
        pd.testing.assert_frame_equal(pd.read_parquet("hdfs:///frame.parquet"), frame)
        pd.testing.assert_frame_equal(pd.read_csv("hdfs:///frame.csv.gz"), frame)

    def test_fsspec_finds_files_by_a_pattern(self):
        files = fsspec.filesystem("hdfs")
        files.pipe({"/spec/1.txt": b"one", "/spec/2.txt": b"two", "/spec/3.bin": b""})
        self.assertEqual(files.cat("/spec/*.txt"), {"/spec/1.txt": b"one", "/spec/2.txt": b"two"})

    def test_pandas_turns_to_a_test_cluster_and_back(self):
        frame = pd.DataFrame({"sales": [3]})
        frame.to_csv("hdfs:///outer.csv")
        with tusk.testing.Cluster(workers=1):
            frame.to_csv("hdfs:///inner.csv")
            self.assertEqual(fsspec.filesystem("hdfs").glob("/*.csv"), ["/inner.csv"])
        self.assertEqual(fsspec.filesystem("hdfs").glob("/*er.csv"), ["/outer.csv"])

    def test_forked_workers_and_pickled_copies_go_on(self):
        put("/shared", b"same", pickle.loads(pickle.dumps(FILES)))
        self.assertEqual(get("/shared"), b"same")
        with multiprocessing.get_context("fork").Pool(2) as pool:
            self.assertEqual(pool.map(get, ["/shared"] * 4), [b"same"] * 4)


unittest.main()
