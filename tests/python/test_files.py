"""Files as a program meets them: their partitions, encodings, limits and archives."""

import bz2
import io
import os
import subprocess
import zipfile

from session import WithContext, WithFolder
from tusk import SparkFiles
from tusk._worker import writables
from tusk.errors import SparkException

TEXT = "org.apache.hadoop.io.Text"


class Files(WithContext):
    settings = {"tusk.runner.memory-mb": 512, "spark.executorEnv.LD_LIBRARY_PATH": "/none"}

    def lines(self, content, options):
        path = "file://" + self.write("text", content)
        pairs = self.sc.hadoopFile(path, "org.apache.hadoop.mapred.TextInputFormat", TEXT, TEXT, conf=options)
        return pairs.values().collect()

    def test_a_text_has_the_partitions_that_it_has_in_pyspark(self):
        self.write("in/empty", "")
        path = "file://" + os.path.dirname(self.write("in/text", "abcd\n" * 4))
        self.assertEqual(self.sc.textFile(path, 2).glom().map(len).collect(), [3, 1])
        self.assertEqual(self.sc.textFile(path, 6).glom().map(len).collect(), [1, 1, 0, 1, 1, 0, 0])
        self.assertEqual(self.sc.textFile(path + "/empty").collect(), [])

    def test_encodings_with_shifts_and_with_a_delimiter_within_a_character(self):
        korean = ["한글", "abc", "끝"] * 3
        content = "\n".join(korean).encode("iso2022_kr")
        self.assertEqual(self.lines(content, {"tusk.input.encoding": "iso-2022-kr"}), korean)
        options = {"tusk.input.encoding": "shift_jis", "textinputformat.record.delimiter": "|"}
        self.assertEqual(self.lines("ポスト|ポ|z".encode("shift_jis"), options), ["ポスト", "ポ", "z"])

    def test_whole_files_follow_the_encoding_of_the_running_context(self):
        path = "file://" + self.write("korean", "한글,똠".encode("cp949"))
        self.sc._jsc.hadoopConfiguration().set("tusk.input.encoding", "cp949")
        self.addCleanup(self.sc._jsc.hadoopConfiguration().unset, "tusk.input.encoding")
        self.assertEqual(self.sc.wholeTextFiles(path).values().collect(), ["한글,똠"])

    def test_hadoops_file_system_lists_renames_and_deletes(self):
        Path = self.sc._jvm.org.apache.hadoop.fs.Path
        files = Path("file:///").getFileSystem(self.sc._jsc.hadoopConfiguration())
        self.assertIsNone(self.sc._jvm.org.apache.hadoop.conf.Configuration().get("fs.s3a.endpoint"))
        old = Path(self.write("old/a b", "tea")).getParent()
        new = Path(self.folder, "new")
        self.assertTrue(files.rename(old, new))
        self.assertFalse(files.exists(old))
        self.assertEqual([(one.getPath().getName(), one.getLen()) for one in files.listStatus(new)], [("a b", 3)])
        self.assertRaises(SparkException, files.delete, new, False)
        self.assertTrue(files.delete(new, True))
        self.assertFalse(files.delete(new, True))

    def test_an_empty_file_among_sequence_files_has_no_records(self):
        self.sc.parallelize([("a", 1)], 1).saveAsSequenceFile(f"file://{self.folder}/pairs")
        self.write("pairs/part-00001", "")
        self.assertEqual(self.sc.sequenceFile(f"file://{self.folder}/pairs").collect(), [("a", 1)])

    def test_a_line_past_the_limit_is_refused_by_the_name_of_its_file(self):
        path = self.write("line.bz2", bz2.compress(b"a" * 1_000_000) * 2000)
        with self.assertRaisesRegex(SparkException, "line.bz2: the line at byte 0 is above the limit of 51 MB"):
            self.sc.textFile(f"file://{path}").count()

    def test_a_program_in_an_added_archive_runs_in_a_task(self):
        with zipfile.ZipFile(f"{self.folder}/tools.zip", "w") as archive:
            entry = zipfile.ZipInfo("bin/tool")
            entry.external_attr = 0o100755 << 16
            archive.writestr(entry, "#!/bin/sh\necho it ran\n")
        self.sc.addArchive(f"{self.folder}/tools.zip")
        ran = self.sc.range(1).map(lambda _: subprocess.getoutput(SparkFiles.get("tools.zip") + "/bin/tool"))
        self.assertEqual(ran.collect(), ["it ran"])
        self.assertRaisesRegex(
            ValueError, "plain.*neither a zip nor a tar", self.sc.addArchive, self.write("plain", "x")
        )


class UnvalidatedOutput(WithContext):
    settings = {"spark.hadoop.validateOutputSpecs": "false"}

    def test_new_parts_replace_old_ones_only_if_the_job_succeeds(self):
        path = f"file://{self.folder}/again"
        self.sc.parallelize("ab", 2).saveAsTextFile(path)
        self.assertRaises(SparkException, self.sc.parallelize("x", 1).map(int).saveAsTextFile, path)
        self.sc.textFile(path).map(str.upper).coalesce(1).saveAsTextFile(path)
        self.assertEqual(self.sc.textFile(path).collect(), ["A", "B", "b"])


class DamagedValues(WithFolder):
    def test_a_value_that_is_cut_short_is_an_error(self):
        for name, data in (("Text", b"\x64abc"), ("BytesWritable", b"\0\0\0\x09abc"), ("VIntWritable", b"\x8e1")):
            self.assertRaises(EOFError, writables.decode, name, io.BytesIO(data))
