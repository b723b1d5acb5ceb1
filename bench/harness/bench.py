"""What a benchmark is handed: the programs of one build, a scratch folder, and runs by turns."""
import argparse
import contextlib
import os
import pathlib
import shutil
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from harness import measure

ROUNDS = 5


@dataclass
class Reference:
    """Marks a side of Bench.turns as one that Tusk is compared with. A slow one may run in fewer rounds."""
    run: Callable[[], Any]
    at_most: int | None = None


def stock(run: Callable[[], Any]) -> Reference:
    """Hadoop or Spark as a side of Bench.turns."""
    return Reference(run, at_most=3)


class Bench:
    """Serves one benchmark. The scratch folder is removed on leaving."""

    def __init__(self, options: argparse.Namespace, build: str) -> None:
        self.root = pathlib.Path(__file__).resolve().parents[2]
        self.options = options
        self.build = pathlib.Path(build).resolve()
        self.programs = self.build / "bin"
        self.references = self.build / "bench"
        self.base_port = options.base_port
        self.secure = False  # Whether its clusters start in secure mode.
        # False when two builds are compared: no reference runs then, and no answer can be compared with one.
        self.with_references = not options.against
        # Encloses each run. When two builds are compared, it lets the other build take its turn.
        self.turn: Callable[[], contextlib.AbstractContextManager[None]] = contextlib.nullcontext
        self.stock_versions: dict[str, str] = {}
        self.scratch = pathlib.Path(tempfile.mkdtemp(prefix="tusk-bench-", dir=options.scratch)).resolve()
        self.folders = 0

    def __enter__(self) -> "Bench":
        return self

    def __exit__(self, *_: object) -> None:
        shutil.rmtree(self.scratch, ignore_errors=True)

    def new_folder(self, name: str) -> pathlib.Path:
        """An empty one below the scratch folder."""
        self.folders += 1
        folder = self.scratch / f"{name}{self.folders}"
        folder.mkdir()
        return folder

    def reference(self, program: str, *args: Any) -> Any:
        """Runs a program of bench/ and returns the JSON line that it prints."""
        return measure.json_lines(measure.run([self.references / program, *args]).stdout)[-1]

    def measured(self, program: Any, *args: Any, env: dict[str, str] | None = None) -> dict[str, float]:
        """Runs a command and returns its wall_s, user_s, system_s and peak_kib."""
        done = measure.run([self.references / "bench_run_measured", program, *args], env=env)
        return dict(measure.json_lines(done.stdout)[0])

    def turns(self, *sides: Callable[[], Any] | Reference, rounds: int = ROUNDS) -> list[list[Any]]:
        """Runs each side once in each round and returns, for each side, the list of what it returned.

        The order is reversed from round to round, because the machine's state drifts. Without references
        their lists are empty.
        """
        results: list[list[Any]] = [[] for _ in sides]
        os.sync()  # The inputs are not written back during the first run.
        for i in range(self.options.pairs or (1 if self.options.quick else rounds)):
            for side, result in list(zip(sides, results))[::-1 if i % 2 else 1]:
                if not isinstance(side, Reference):
                    with self.turn():
                        result.append(side())
                elif self.with_references and (side.at_most is None or i < side.at_most):
                    result.append(side.run())
        return results

    def pairs(self, ours: Callable[[], Any], reference: Callable[[], Any], rounds: int = ROUNDS) -> list[list[Any]]:
        return self.turns(ours, Reference(reference), rounds=rounds)
