"""Streams from and to S3, with the checkpoint there too. TUSK_DEEP=1 runs all tests."""

import os
import sys
import unittest
from pathlib import Path

from servers.s3 import ACCESS_KEY, S3, SECRET_KEY

sys.path.append(str(Path(__file__).parents[1] / "streams"))

from file_stream_basics import OnAnyFileSystem  # noqa: E402
from file_stream_case import FileStreamCase, fs, names, spark  # noqa: E402

QUICK_TEST = "S3StreamTest.test_a_failed_attempt_is_unseen_and_the_next_start_removes_it"


class S3StreamTest(OnAnyFileSystem, FileStreamCase):
    data_home = checkpoint_home = "s3a://streams"

    def test_keys_reach_neither_checkpoint_nor_output(self):
        self.put("a", 1)
        self.write()
        for folder in (self.checkpoint, self.output):
            content = b"".join(fs.read_bytes(f"{folder}/{name}") for name in names(folder)).decode()
            self.assertNotIn(ACCESS_KEY, content)
            self.assertNotIn(SECRET_KEY, content)


if __name__ == "__main__":
    with S3() as server:
        server.client().create_dir("streams")
        for key, value in server.keys().items():
            spark.sparkContext._jsc.hadoopConfiguration().set(key, value)
        unittest.main(defaultTest=None if os.environ.get("TUSK_DEEP") else QUICK_TEST)
