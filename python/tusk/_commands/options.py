"""The options of spark-submit, which all three commands take. Each of them sets a key."""

from __future__ import annotations

import argparse
import re
from typing import NoReturn

from tusk._driver.shipping import ARCHIVES, FILES, PY_FILES
from tusk.conf import SparkConf
from tusk.errors import needs_spark

DEPLOY_MODE = "spark.submit.deployMode"

_KEYS = [
    ("--master", "URL", "spark.master", "yarn or local[N]; by default yarn where a cluster is configured"),
    ("--mode", "disk|memory", "tusk.job.mode", "where shuffles and cached partitions lie; by default in memory"),
    ("--deploy-mode", "client|cluster", DEPLOY_MODE, "whether the program runs here or in a container"),
    ("--name", "NAME", "spark.app.name", "the application's name"),
    ("--py-files", "A,B", PY_FILES, ".py and .zip files that program and tasks import"),
    ("--files", "A,B#NAME", FILES, "files that tasks find by SparkFiles.get"),
    ("--archives", "A,B#NAME", ARCHIVES, "the same, unpacked"),
    ("--num-executors", "N", "spark.executor.instances", "runners; by default one per worker"),
    ("--executor-cores", "N", "spark.executor.cores", "tasks at a time in each runner"),
    ("--executor-memory", "SIZE", "spark.executor.memory", "of each runner with its Python workers"),
    ("--driver-memory", "SIZE", "spark.driver.memory", "of the program's container, with --deploy-mode cluster"),
    ("--queue", "NAME", "spark.yarn.queue", "YARN's queue"),
]
_OF_THE_JVM = ["--class", "--jars", "--packages", "--driver-class-path", "--driver-java-options"]


class Parser(argparse.ArgumentParser):
    def __init__(self, command: str, description: str) -> None:
        super().__init__(prog=f"tusk {command}", description=description, allow_abbrev=False)
        for option, value, key, meaning in _KEYS:
            # All go into one list, so that the last word on a key counts, however it was given.
            self.add_argument(
                option, metavar=value, dest="keys", action="append", type=f"{key}={{}}".format, help=meaning
            )
        self.add_argument(
            "--conf",
            "-c",
            "-D",
            metavar="KEY=VALUE",
            dest="keys",
            action="append",
            help="a key of Spark, Hadoop or Tusk",
        )
        self.add_argument("--properties-file", metavar="FILE", help="keys and values, as in spark-defaults.conf")
        self.add_argument(*_OF_THE_JVM, dest="java", help=argparse.SUPPRESS)

    def error(self, message: str) -> NoReturn:
        self.exit(2, f"{self.prog}: {message}; see {self.prog} --help\n")

    def conf(self, given: argparse.Namespace) -> SparkConf:
        if given.java:
            raise needs_spark(f"Java code ({given.java})")
        conf = SparkConf()
        if given.properties_file:
            with open(given.properties_file, encoding="utf-8-sig") as file:
                conf.setAll(re.findall(r"^[ \t]*([^#\s=]+)[ \t=]+(.*\S)", file.read(), re.MULTILINE))
        for assignment in given.keys or []:
            if "=" not in assignment:
                self.error(f"Spark config without '=': {assignment}")
            conf.set(*assignment.split("=", 1))
        if conf.get("tusk.job.mode", "disk") not in ("disk", "memory"):
            self.error(f"--mode is disk or memory, not {conf.get('tusk.job.mode')}")
        if conf.get(DEPLOY_MODE, "client") not in ("client", "cluster"):
            self.error(f"--deploy-mode is client or cluster, not {conf.get(DEPLOY_MODE)}")
        return conf
