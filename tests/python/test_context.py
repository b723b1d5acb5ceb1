"""What a context does beside the operators, and what it does with bad input and bad workers."""

import collections
import contextlib
import dataclasses
import io
import linecache
import os
import pathlib
import pickle
import signal
import subprocess
import tarfile
import threading
import time
import types
import typing
from operator import add

import pytest
import recoveries
from session import DEEP, ON_CLUSTER, WithContext, WithFolder, alive
from tusk import BarrierTaskContext, InheritableThread, SparkFiles, StorageLevel, TaskContext
from tusk._pickle_files import dumps_for_file, loads_from_file
from tusk._worker.task import current_task
from tusk.errors import PythonException, SparkException
from tusk.sql import Row
from waiting import eventually


class BadInput(WithContext):
    settings = {"tusk.runner.memory-mb": 512, "spark.driver.maxResultSize": "4m"}

    def fails(self, pattern, function, kind=SparkException):
        with self.assertRaisesRegex(kind, pattern):
            self.sc.range(2, numSlices=1).map(function).collect()
        self.assertEqual(self.sc.range(5).sum(), 10)

    def test_a_traceback_names_the_transformation(self):
        numbers = self.sc.parallelize(["1", "x"]).map(int)
        with self.assertRaisesRegex(PythonException, r'test_context.py", line \d+, in map\n.*map\(int\)\nValueError'):
            numbers.filter(bool).sum()
        with self.assertRaisesRegex(PythonException, r"(?s)in groupByKey\n.*unhashable type: 'list'"):
            self.sc.parallelize([([], 1)]).groupByKey().count()

    def test_functions_that_cannot_travel(self):
        lock, sc, rdd = threading.Lock(), self.sc, self.sc.range(1)
        self.fails(
            r"Could not serialize object: TypeError: .*lock.*test_context.py:\d+", lambda _: lock, pickle.PicklingError
        )
        self.fails("reference SparkContext", lambda _: sc.range(1), pickle.PicklingError)
        self.fails("reference an RDD", lambda _: rdd.count(), pickle.PicklingError)
        self.fails("No module named 'absent'\nInstall it .* --py-files", lambda _: __import__("absent"))

    def test_a_bad_worker_ends_its_attempt_only(self):
        cached = self.sc.range(3).map(lambda _: os.urandom(8)).cache()
        before = cached.collect()
        self.fails(r"crashed\): exit code 7", lambda _: os._exit(7))
        self.fails("SystemExit", lambda _: __import__("sys").exit())
        self.fails("crashed.*signal 9", lambda _: os.kill(os.getpid(), 9) if os.fork() else time.sleep(600))
        self.fails("crashed", lambda _: [os.kill(pid, signal.SIGKILL) for pid in (os.getppid(), os.getpid())])
        self.fails("STOP_ITERATION_OCCURRED", lambda _: next(iter(())))
        self.fails("in one piece", lambda _: current_task()._channel.socket.sendall(b"garbage!"))
        self.fails("unknown stream", lambda _: current_task().ask("read", 99))
        self.assertEqual(cached.collect(), before)
        self.fails(
            "has grown to .* spark.executor.memory",
            lambda _: [(b"x" * (2**21 + n), time.sleep(0.004)) for n in range(1000)],
        )

    def test_a_partition_that_is_being_cached_gives_way_to_its_worker(self):
        def fill_the_cache_and_grow(_):
            yield from (os.urandom(8) + bytes(1 << 20) for _ in range(170))
            held = b"x" * (180 << 20)
            time.sleep(0.5)  # The runner measures the worker meanwhile.
            yield held[:8]

        for level in (StorageLevel.MEMORY_AND_DISK, StorageLevel.MEMORY_ONLY):
            cached = self.sc.range(1, numSlices=1).mapPartitions(fill_the_cache_and_grow).persist(level)
            heads = cached.map(lambda record: record[:8])
            first = heads.collect()
            self.assertEqual((len(first), heads.collect()), (171, first))
            cached.unpersist(blocking=True)

    def test_too_much_for_runner_or_driver(self):
        huge = self.sc.broadcast(bytes(80 << 20))
        self.fails("broadcast value .* of 80 MB .* spark.executor.memory", lambda _: len(huge.value))
        huge.destroy()
        self.fails("after it was destroyed", lambda _: huge.value, pickle.PicklingError)
        self.fails("spark.driver.maxResultSize", lambda _: bytes(3 << 20))
        with self.assertRaisesRegex(SparkException, "spark.driver.maxResultSize"):
            self.sc.range(6, numSlices=6).map(lambda _: bytes(1 << 20)).collect()

    def test_an_iterator_is_read_once_and_lazily(self):
        twice = self.sc.parallelize([0, 1, 2, 3], 1).mapPartitions(lambda records: [list(records), list(records)])
        self.assertEqual(twice.collect(), [[0, 1, 2, 3], []])
        self.assertEqual(self.sc.range(1 << 60).flatMap(lambda n: range(1 << 60)).take(2), [0, 1])

    def test_a_collection_reaches_the_next_function_whole(self):
        numbers = self.sc.range(4, numSlices=1)
        for made in (numbers, *map(numbers.mapPartitions, (list, tuple, set, dict.fromkeys))):
            self.assertEqual(made.mapPartitions(lambda part: [sum(part), sum(part), len(part)]).collect(), [6, 6, 4])
            self.assertEqual((made.reduce(add), made.countByValue()), (6, {0: 1, 1: 1, 2: 1, 3: 1}))
        keys = numbers.mapPartitions(lambda part: dict.fromkeys(part).keys())
        for made in (numbers, numbers.mapPartitions(list), numbers.mapPartitions(tuple), keys, numbers.sortBy(abs)):
            self.assertEqual(made.mapPartitions(lambda part: [next(part), list(part)]).collect(), [0, [1, 2, 3]])
        self.assertIs(type(numbers.mapPartitions(list).mapPartitions(lambda part: [part]).first()), list)
        self.assertRaisesRegex(SparkException, "STOP_ITERATION", numbers.filter(callable).mapPartitions(next).count)

    def test_a_sequence_file_holds_pairs_of_one_type(self):
        for number, pair in enumerate([(True, "unknown"), (1, True), (2, 1.5), (1.5, True), ("a", None), (1, 1 << 40)]):
            with self.assertRaisesRegex(SparkException, r"is no \w+: name the classes"):
                self.sc.parallelize(enumerate(pair), 1).saveAsSequenceFile(f"file://{self.folder}/{number}")
        for record in ("ab", (1, 2, 3)):
            with self.assertRaisesRegex(SparkException, "is not a .key, value. pair"):
                self.sc.parallelize([record]).saveAsSequenceFile(f"file://{self.folder}/other")
        path, classes = f"file://{self.folder}/chosen", ("IntWritable", "DoubleWritable")
        self.sc.parallelize(enumerate([2, 1.5]), 1).saveAsHadoopFile(path, "SequenceFileOutputFormat", *classes)
        self.assertEqual(self.sc.sequenceFile(path).values().collect(), [2.0, 1.5])
        self.sc.parallelize(enumerate([1.5, 0]), 1).saveAsSequenceFile(path + "-by-the-first")
        self.assertEqual(self.sc.sequenceFile(path + "-by-the-first").values().collect(), [1.5, 0.0])

    def test_large_records_of_a_pickle_file_do_not_share_a_batch(self):
        path = f"file://{self.folder}/large"
        self.sc.range(3, numSlices=1).map(lambda n: bytes([n]) * 5_000_000).saveAsPickleFile(path)
        self.assertEqual(self.sc.sequenceFile(path).count(), 3)
        self.assertEqual(self.sc.pickleFile(path).map(max).collect(), [0, 1, 2])

    def test_a_traceback_has_source_that_only_the_program_knows_and_no_frame_of_ours(self):
        cell, names = "def half(n):\n    return 1 / n\n", {}
        linecache.cache["<cell 1>"] = (len(cell), None, cell.splitlines(True), "<cell 1>")
        exec(compile(cell, "<cell 1>", "exec"), names)
        with self.assertRaisesRegex(SparkException, 'cell 1>", line 2, in half\n    return 1 / n\n') as caught:
            self.sc.range(1).keyBy(names["half"]).sortByKey().count()
        self.assertNotRegex(str(caught.exception), 'File ".*/tusk/')

    def test_bytes_that_are_no_utf8_are_replaced_and_reported(self):
        path = self.write("latin.txt", b"caf\xe9\r\n\nlast")
        with contextlib.redirect_stderr(io.StringIO()) as said:
            self.assertEqual(self.sc.textFile(f"file://{path}").collect(), ["caf\ufffd", "", "last"])
        self.assertIn("latin.txt", said.getvalue())
        self.assertEqual(self.sc.textFile(f"file://{path}", use_unicode=False).first(), b"caf\xe9")

    def test_a_failed_save_leaves_nothing(self):
        with self.assertRaisesRegex(SparkException, "ZeroDivisionError"):
            self.sc.range(4, numSlices=4).map(lambda n: 1 / (3 - n)).saveAsTextFile(f"file://{self.folder}/out")
        self.assertEqual(os.listdir(self.folder), [])
        with self.assertRaisesRegex(SparkException, "Output directory .* already exists"):
            self.sc.range(1).saveAsTextFile(f"file://{self.folder}")
        missing = self.sc.textFile("/absent").map(len)
        self.assertRaisesRegex(SparkException, "Input path does not exist", missing.count)

    def test_many_tiny_files_and_partitions(self):
        count = 10_000 if DEEP else 500
        for number in range(count):
            self.write(f"{number}.txt", f"{number % 7}\n")
        counts = self.sc.textFile(f"file://{self.folder}").map(lambda line: (line, 1)).reduceByKey(add)
        self.assertEqual((counts.getNumPartitions(), counts.values().sum()), (count, count))
        self.assertEqual(self.sc.wholeTextFiles(f"file://{self.folder}").glom().map(len).collect(), [count // 2] * 2)

    def test_an_archive_stays_in_its_folder(self):
        with tarfile.open(f"{self.folder}/bad.tar", "w") as archive:
            archive.addfile(tarfile.TarInfo("../outside"))
        self.assertRaisesRegex(ValueError, "leads outside the target", self.sc.addArchive, f"{self.folder}/bad.tar")

    def test_cancelling_kills_a_looping_worker_and_its_children(self):
        folder, heard = self.folder, []

        def loop(_):
            os.mkdir(f"{folder}/{os.getpid()} {subprocess.Popen(['sleep', '600']).pid}")
            while True:
                time.sleep(1)

        def run():
            try:
                self.sc.range(1, numSlices=1).map(loop).distinct().count()
            except SparkException as error:
                heard.append(str(error))

        self.sc.setJobGroup("loops", "for ever")
        thread = InheritableThread(run)
        thread.start()
        eventually(lambda: os.listdir(folder) and self.sc.statusTracker().getActiveStageIds())
        self.sc.cancelJobGroup("loops")
        thread.join()
        self.assertIn("cancelled job group loops", heard[0])
        eventually(lambda: not any(map(alive, os.listdir(folder)[0].split())))


class Features(WithContext):
    settings = {"spark.task.maxFailures": 2, "spark.executorEnv.COURSE": "big data", "spark.executorEnv.TZ": "ABC-3"}

    def test_functions_are_pickled_when_pyspark_pickles_them(self):
        limit = 1
        late, early = self.sc.range(5).filter(lambda n: n < limit), self.sc.range(5).filter(lambda n: n < limit).cache()
        limit = 3
        self.assertEqual((late.count(), early.count()), (3, 1))
        pairs, below_cache = late.keyBy(abs), early.map(abs)
        pairs.collect()
        limit = 4
        early.unpersist()
        self.assertEqual((pairs.groupByKey().count(), pairs.join(pairs).count(), below_cache.count()), (4, 4, 1))

    def test_classes_of_the_program_travel_whole(self):
        @dataclasses.dataclass
        class Pet:
            name: str

        class Owner(typing.NamedTuple):
            pet: Pet

        owners = self.sc.parallelize([Owner(Pet("Rex"))])
        self.assertEqual(
            owners.map(lambda owner: (owner, dataclasses.asdict(owner.pet))).first(),
            (Owner(Pet("Rex")), {"name": "Rex"}),
        )

    def test_rows_travel_and_are_keys(self):
        rows = self.sc.parallelize(["a", "b", "a"]).map(lambda page: Row(page=page, at=Row("x")(None)))
        first, count = rows.map(lambda row: (row, 1)).reduceByKey(add).max(lambda pair: pair[1])
        self.assertEqual((repr(first), count), ("Row(page='a', at=Row(x=None))", 2))
        self.assertEqual((first.page, first["page"], first[0], "at" in first), ("a", "a", "a", True))
        self.assertEqual(first.asDict(True), {"page": "a", "at": {"x": None}})
        self.assertFalse(hasattr(first, "absent"))
        self.assertRaises(ValueError, lambda: first["absent"])

    def test_pickle_files_name_nothing_of_tusk(self):
        point = collections.namedtuple("Point", "x y")
        records = [point(1, 2), Row(a=1), Row(2)]
        self.sc.parallelize(records, 1).groupBy(bool).saveAsPickleFile(f"file://{self.folder}/out")
        with open(f"{self.folder}/out/part-00000", "rb") as file:
            # The paths of this file and of Python's own may contain the word.
            without_paths = file.read().replace(__file__.encode(), b"").replace(collections.__path__[0].encode(), b"")
        self.assertNotIn(b"tusk", without_paths)
        self.assertEqual(self.sc.pickleFile(f"file://{self.folder}/out").values().flatMap(iter).collect(), records)

    def test_a_stored_named_tuple_does_not_run_its_writers_bytecode(self):
        class Point(typing.NamedTuple):
            x: int
            y: int = 5

            def __repr__(self):
                return f"<{self.x} {self.y}>"

        record = Point(1)
        Point.__new__.__code__ = (lambda *_: 1 / 0).__code__  # Another version's bytecode may do anything.
        (loaded,) = loads_from_file(dumps_for_file([record]))
        self.assertEqual(repr([loaded, type(loaded)(2), loaded._replace(y=0)]), "[<1 5>, <2 5>, <1 0>]")

    def test_pickles_of_earlier_releases_and_of_spark_load(self):
        for module in ("cloudpickle.cloudpickle_fast", "cloudpickle.cloudpickle", "pyspark.cloudpickle.cloudpickle"):
            self.assertIs(loads_from_file(b"c%s\n_builtin_type\n(VCodeType\ntR." % module.encode()), types.CodeType)
        self.assertEqual(loads_from_file(b"cpyspark.serializers\n_restore\n(VP\n(Vx\nt(I7\nttR.").x, 7)

    def test_hadoops_settings_count_for_later_files(self):
        path, hadoop = "file://" + self.write("texts/notes", "a\nb;c"), self.sc._jsc.hadoopConfiguration()
        before = self.sc.textFile(path, 1)
        hadoop.set("textinputformat.record.delimiter", ";")
        self.addCleanup(hadoop.unset, "textinputformat.record.delimiter")
        self.assertEqual((before.collect(), self.sc.textFile(path, 1).collect()), (["a", "b;c"], ["a\nb", "c"]))
        with contextlib.redirect_stderr(io.StringIO()) as said:
            hadoop.setInt("dfs.blocksize", 1 << 20)
        self.assertIn("no effect on a running context", said.getvalue())
        self.assertRaisesRegex(NotImplementedError, "stock Spark", self.sc._jvm.org.apache.hadoop.io.Text, "/")

    def test_whole_files_leave_folders_out(self):
        self.write("old/two", "2")
        self.write("one", "1")
        self.assertEqual(self.sc.wholeTextFiles(f"file://{self.folder}").values().collect(), ["1"])

    def test_keys_share_no_part_of_a_zero_value(self):
        def append(lists, value):
            lists[0].append(value)
            return lists

        pairs = self.sc.parallelize([("a", 1), ("b", 2), ("a", 3)], 1)
        lists = pairs.aggregateByKey(([],), append, lambda left, right: (left[0] + right[0],))
        self.assertEqual(lists.collectAsMap(), {"a": ([1, 3],), "b": ([2],)})

    def test_longer_rows_join_by_their_first_fields(self):
        rows = self.sc.parallelize(["a 1 x"]).map(str.split)
        self.assertEqual(rows.join(rows).collect(), [("a", ("1", "1"))])

    def test_a_failed_job_loses_no_accumulator_updates(self):
        seen = self.sc.accumulator(0)
        shuffled = self.sc.range(10).map(lambda _: seen.add(1)).distinct()
        self.assertRaises(SparkException, shuffled.map(abs).count)
        self.assertEqual((shuffled.count(), seen.value), (1, 10))

    def test_a_broadcast_is_a_snapshot_that_workers_let_go(self):
        items = [1]
        shared = self.sc.broadcast(items)
        items.append(2)
        self.assertEqual([shared.value], self.sc.range(1).map(lambda _: shared.value).collect())
        shared.unpersist()
        self.assertEqual(
            self.sc.range(9, numSlices=9).map(lambda _: len(__import__("tusk").broadcast._loaded)).sum(), 0
        )

    def test_workers_start_with_the_programs_variables(self):
        self.assertEqual(self.sc.range(1).map(lambda _: time.tzname[0]).first(), "ABC")

    def test_the_cache_is_filled_by_take_and_cannot_be_changed(self):
        computed = self.sc.accumulator(0)
        lists = self.sc.range(100, numSlices=1).map(lambda n: computed.add(1) or [n]).cache()
        lists.first()
        lists.foreach(list.clear)
        self.assertEqual((lists.map(len).sum(), computed.value), (100, 100))
        self.assertEqual((lists.unpersist().count(), computed.value), (100, 200))

    def test_equal_keys_meet_however_they_pickle_or_hash(self):
        point = dataclasses.make_dataclass("Point", ["x", "y"], frozen=True)
        keys = [1, 1.0, True, point(1, None), frozenset([None, "a"]), int] * 6
        counts = self.sc.parallelize(keys, 6).map(lambda key: (key, 1)).reduceByKey(add, 17)
        self.assertEqual(sorted(counts.values().collect()), [6, 6, 6, 18])

    def test_tasks_see_what_was_added_and_set(self):
        self.sc.addPyFile(self.write("added_module.py", "ANSWER = 42"))
        self.write("tree/__pycache__/stale.pyc", "")
        self.sc.addFile(os.path.dirname(self.write("tree/leaf", "green")), recursive=True)
        self.assertEqual(os.listdir(SparkFiles.get("tree")), ["leaf"])
        self.sc.setLocalProperty("lesson", "3")

        def look(_):
            leaf = pathlib.Path(SparkFiles.get("tree/leaf")).read_text()
            lesson = TaskContext.get().getLocalProperty("lesson")
            return __import__("added_module").ANSWER, leaf, lesson, os.environ["COURSE"]

        self.assertEqual(self.sc.range(6, numSlices=6).map(look).distinct().collect(), [(42, "green", "3", "big data")])

    def test_an_added_file_may_have_the_name_of_one_in_the_container(self):
        container = self.sc.range(1).map(lambda _: os.listdir()).first() if ON_CLUSTER else []
        taken = [name for name in container if not name.startswith(".") and name not in ("added_module.py", "tree")]
        names = ["job.xml", *taken]
        for name in names:
            self.sc.addFile(self.write(name, "the user's"))
        found = self.sc.parallelize(names).map(lambda name: pathlib.Path(SparkFiles.get(name)).read_text())
        self.assertEqual(found.distinct().collect(), ["the user's"])

    @pytest.mark.injects_faults
    def test_a_barrier_stage_runs_and_restarts_as_a_whole(self):
        def gather(_):
            task = BarrierTaskContext.get()
            assert task.partitionId() > 0 or task.attemptNumber() > 0
            yield tuple(task.allGather(f"{task.partitionId()}.{task.attemptNumber()}")), len(task.getTaskInfos())

        three = self.sc.range(3, numSlices=3).barrier()
        both = three.mapPartitions(gather).partitionBy(1) + three.mapPartitions(gather).partitionBy(1)
        self.assertEqual(both.collect(), [(("0.1", "1.1", "2.1"), 3)] * 6)
        uneven = three.mapPartitionsWithIndex(lambda index, _: BarrierTaskContext.get().allGather() if index else [])
        self.assertRaisesRegex(SparkException, "the same number of times", uneven.count)
        too_many = self.sc.range(1, numSlices=5000).barrier().mapPartitions(iter)
        self.assertRaisesRegex(SparkException, "needs 5000 slots", too_many.count)


class Replicas(WithContext):
    settings = {"spark.task.maxFailures": 4}

    @pytest.mark.injects_faults
    def test_random_records_outlive_the_runner_that_made_them(self):
        if not ON_CLUSTER:
            self.skipTest("local[N] has no runner to lose")

        def runner():
            return int(pathlib.Path(f"/proc/{os.getppid()}/stat").read_text().rsplit(")", 1)[1].split()[1])

        eventually(lambda: len(set(self.sc.range(9, numSlices=9).map(lambda _: runner()).collect())) > 1)
        made = self.sc.range(1000, numSlices=1).map(lambda _: (runner(), os.urandom(100)))
        records = made.persist(StorageLevel.MEMORY_ONLY_2).collect()
        os.kill(records[0][0], signal.SIGKILL)
        self.assertEqual(made.collect(), records)


class DriverLog(WithFolder):
    def test_it_outlasts_the_session_and_names_a_repeated_task(self):
        program = """
            from pyspark import SparkContext, TaskContext
            SparkContext().range(1).map(lambda _: 1 / TaskContext.get().attemptNumber()).count()
        """
        logs = f"{self.folder}/kept logs"
        self.assertEqual(self.submit(program, "--conf", "spark.task.maxFailures=2", TUSK_DRIVER_LOG_DIR=logs).wait(), 0)
        self.assertIn("task was repeated", recoveries.complaint([logs]))


class Skew(WithContext):
    def test_a_hot_key_is_named_and_similar_keys_are_not_taken_for_one(self):
        def visits(user):
            return self.sc.range(30_000).map(lambda n: (f"https://example.org/{user(n):05}/profile/index.html", n))

        with contextlib.redirect_stderr(io.StringIO()) as said:
            visits(lambda n: n).partitionBy(4, len).count()
            visits(lambda n: 7).partitionBy(4, len).count()
        self.assertEqual((said.getvalue().count("is skewed"), said.getvalue().count("hot key")), (2, 1))
        self.assertIn("the hot key is 'https://example.org/00007/profile/index.html'", said.getvalue())

    def test_even_keys_are_no_skew_even_if_they_come_in_turns(self):
        with contextlib.redirect_stderr(io.StringIO()) as said:
            for partitions in (8, 200):
                self.sc.range(102_000).map(lambda n: (f"key {n % 20}", n)).groupByKey(partitions).count()
        self.assertNotIn("is skewed", said.getvalue())

    def test_a_key_without_a_hash_can_be_hot(self):
        with contextlib.redirect_stderr(io.StringIO()) as said:
            self.sc.range(30_000).map(lambda n: (["a"], n)).partitionBy(4, len).count()
        self.assertIn("the hot key is ['a'], with about 30000 records", said.getvalue())


class Progress(WithContext):
    settings = {"spark.ui.showConsoleProgress": "true"}

    def test_a_long_job_tells_its_page_and_the_time_left(self):
        def cancel_once_told():
            eventually(lambda: " left" in said.getvalue())
            self.sc.cancelAllJobs()

        with contextlib.redirect_stderr(io.StringIO()) as said, self.assertRaisesRegex(SparkException, "cancelled"):
            threading.Thread(target=cancel_once_told).start()
            self.sc.range(1000, numSlices=1000).foreach(lambda _: time.sleep(0.2))
        self.assertEqual(said.getvalue().count(self.sc.uiWebUrl), 1)
