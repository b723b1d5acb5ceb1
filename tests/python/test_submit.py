"""Whole programs under `tusk submit`: the shim, the options, and what is left when they end badly."""

import os
import shutil
import signal
import sys
import unittest

from session import ON_CLUSTER, WithFolder, alive, eventually

WITH_FILES = """
    import sys, helper
    from pyspark import SparkFiles
    from pyspark.sql import SparkSession, functions as F
    from pyspark.sql.types import *
    spark = SparkSession.builder.appName("lesson").getOrCreate()
    sc = spark.sparkContext
    def look(_):
        import pyspark.rdd
        print("printed in a task")
        return helper.WORD, open(SparkFiles.get("note")).read(), open(SparkFiles.get("tree/leaf")).read()
    print(*sc.range(1).map(look).first(), sc.getConf().get("spark.own"), sc.getConf().get("tusk.job.mode"), sys.argv[1:])
    for use in (lambda: spark.read, lambda: F.col("a"), StructType):
        try:
            use()
        except NotImplementedError as error:
            print("spark-submit --master yarn" in str(error))
    spark.stop()
    sys.exit(3)
"""

STUCK = """
    import os, sys, time
    from pyspark import SparkContext
    sc, folder = SparkContext(), os.path.dirname(__file__)
    def stay(_):
        os.makedirs(f"{folder}/pids/{os.getpid()} {os.getppid()}")
        time.sleep(600)
    try:
        sc.range(1, numSlices=1).map(stay).saveAsTextFile(f"file://{folder}/tmp/out")
    except KeyboardInterrupt:
        print(sc.range(5).sum())
"""


class Submit(WithFolder):
    def expect(self, process, code, output="", complaint=""):
        said, complained = process.communicate(timeout=120)
        self.assertEqual((process.returncode, said), (code, output), complained)
        self.assertIn(complaint, complained)
        self.assertEqual(os.listdir(f"{self.folder}/tmp"), [])

    def test_options_and_shim(self, *options):
        archive = shutil.make_archive(f"{self.folder}/packed", "gztar", os.path.dirname(self.write("t/leaf", "green")))
        options += (
            "--py-files",
            self.write("lib/helper.py", "WORD = 'help'"),
            "--files",
            self.write("n", "read") + "#note",
        )
        options += ("--archives", f"{archive}#tree", "--conf", "spark.own=a=b", "--mode", "disk")
        self.expect(self.submit(WITH_FILES, *options), 3, "help read green a=b disk ['--own', 'a b']\n" + "True\n" * 3)

    @unittest.skipUnless(ON_CLUSTER, "it needs a cluster")
    def test_cluster_deploy_mode(self):
        self.test_options_and_shim("--deploy-mode", "cluster", "--driver-memory", "256m")

    def test_another_python_on_the_workers(self):
        other = self.write(
            "python",
            f'#!/bin/sh\ncode=$2; shift 2\nexec {sys.executable} -c "import sys; sys.version_info = 3, 1\n$code" "$@"',
        )
        os.chmod(other, 0o755)
        self.expect(
            self.submit(STUCK, PYSPARK_PYTHON=other), 1, complaint="Python in worker has different version: 3.1 than"
        )
        self.expect(self.submit(STUCK, PYSPARK_PYTHON="/absent"), 1, complaint="set PYSPARK_PYTHON")

    def test_bad_options(self):
        self.expect(self.submit(STUCK, "--mode", "tape"), 2, complaint="disk or memory")
        self.expect(self.submit(STUCK, "--files", "/absent"), 1, complaint="/absent does not exist")
        self.expect(self.submit(STUCK, "--master", "mesos://a"), 1, complaint="Could not parse Master URL")
        self.expect(
            self.submit(STUCK, "--conf", "tusk.runner.memory-mb=much"),
            1,
            complaint="Error: the driver cannot start",
        )

    def test_a_time_limit_ends_a_worker_that_stands_still(self):
        options = "--conf", "spark.hadoop.mapreduce.task.timeout=300", "--conf", "spark.task.maxFailures=1"
        self.expect(self.submit(STUCK, *options), 1, complaint="mapreduce.task.timeout")

    def stuck(self):
        os.mkdir(f"{self.folder}/pids")
        # A shell that runs the tests in the background has them ignore SIGINT.
        signal.signal(signal.SIGINT, signal.default_int_handler)
        program = self.submit(STUCK)
        eventually(lambda: os.listdir(f"{self.folder}/pids"))
        return program

    def test_ctrl_c_cancels_the_job_and_the_context_goes_on(self):
        program = self.stuck()
        program.send_signal(signal.SIGINT)
        self.expect(program, 0, "10\n")

    def test_a_killed_program_leaves_nothing(self):
        program = self.stuck()
        program.kill()
        self.expect(program, -9)  # The driver shares its stderr, so it has ended too.
        eventually(lambda: not any(map(alive, os.listdir(f"{self.folder}/pids")[0].split())))
