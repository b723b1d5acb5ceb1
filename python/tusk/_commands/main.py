"""Reads the command line and runs one of the three commands."""

from __future__ import annotations

import argparse
import code
import contextlib
import os
import sys
from collections.abc import Iterator
from types import ModuleType

from tusk._commands import cluster_mode, kernel, program
from tusk._commands.options import DEPLOY_MODE, Parser
from tusk.errors import PySparkException, needs_spark
from tusk.sql import SparkSession


def main(words: list[str]) -> None:
    commands = {"submit": _submit, "pyspark": _prompt, "kernel": _kernel}
    if not words or words[0] not in commands:
        sys.exit(f"usage: python -m tusk {'|'.join(commands)} [OPTION]...")
    commands[words[0]](words[1:])


@contextlib.contextmanager
def _errors_as_one_line(parser: Parser) -> Iterator[None]:
    try:
        yield
    except (OSError, ValueError, PySparkException) as error:
        sys.exit(f"{parser.prog}: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


def _submit(words: list[str]) -> None:
    parser = Parser("submit", "Runs a Python program, in which `import pyspark` finds Tusk.")
    parser.add_argument("program", metavar="PROGRAM.py")
    parser.add_argument("arguments", metavar="ARGUMENTS", nargs=argparse.REMAINDER).required = False
    given = parser.parse_args(words)
    with _errors_as_one_line(parser):
        if given.program.endswith(".jar"):
            raise needs_spark(f"Java code ({given.program})")
        conf = parser.conf(given).setIfMissing("spark.app.name", os.path.basename(given.program))
        if conf.get(DEPLOY_MODE) == "cluster":
            sys.exit(cluster_mode.submit(conf, given.program, given.arguments))
        open(given.program).close()
        program.prepare(conf, os.path.dirname(os.path.realpath(given.program)))
    program.run(given.program, given.arguments)


def _prompt(words: list[str]) -> None:
    parser = Parser("pyspark", "A Python prompt at which `sc` and `spark` are ready.")
    with _errors_as_one_line(parser):
        conf = parser.conf(parser.parse_args(words))
        if conf.get(DEPLOY_MODE) == "cluster":
            parser.error("Cluster deploy mode is not applicable to Spark shells")
        program.prepare(conf, "")
        spark = SparkSession.builder.getOrCreate()
    sys.modules["__main__"] = module = ModuleType("__main__")
    vars(module).update(spark=spark, sc=spark.sparkContext)
    if sys.stdin.isatty():
        getattr(sys, "__interactivehook__", lambda: None)()  # It brings history and completion.
    code.interact(f"Tusk: sc is {spark.sparkContext}", local=vars(module), exitmsg="")


def _kernel(words: list[str]) -> None:
    parser = Parser("kernel", "Installs a Jupyter kernel for this user. The options become its notebooks' defaults.")
    parser.add_argument("action", choices=["install"])
    parser.add_argument("--prefix", metavar="DIR", help="install it for all who use this Python environment")
    given = parser.parse_args(words)
    with _errors_as_one_line(parser):
        kernel.install(parser.conf(given), given.prefix)
