"""How much processor time and how much wall time does the build of `./demo` take without a compiler cache?

It builds fresh clones of the last commit and, as the reference, of the one that `--older` names, if any.
Configuring is counted. Installing Debian's packages is not: `./demo` says what that takes.
"""
import os
import resource
import time

from harness.bench import Bench, Reference
from harness.measure import each, run
from harness.report import Row

# What ./demo runs.
CONFIGURE = "cmake --preset release -DTUSK_TESTS=OFF"
BUILD = "cmake --build --preset release"


def measure(bench: Bench) -> list[Row]:
    older = bench.options.older
    reference = Reference(lambda: build(bench, older), at_most=None if older else 0)
    last, before = bench.turns(lambda: build(bench, "HEAD"), reference, rounds=1)
    return [
        Row("the build of `./demo`, processor time", each("processor", last), "s", each("processor", before),
            f"commit `{older}`", ratio_at_most=0.75 if older else None),
        Row("its wall time", each("wall", last), "s", each("wall", before), f"commit `{older}`", at_most=360),
    ]


def build(bench: Bench, commit: str) -> dict[str, float]:
    """Seconds. The processor's are those of the compilers and of all else that the build starts."""
    def used() -> float:
        children = resource.getrusage(resource.RUSAGE_CHILDREN)
        return children.ru_utime + children.ru_stime

    clone = bench.new_folder("clone")
    run(["git", "clone", "--quiet", "--no-checkout", bench.root, clone])
    run(["git", "-C", clone, "checkout", "--quiet", run(["git", "-C", bench.root, "rev-parse", commit]).stdout.strip()])
    began, used_before = time.monotonic(), used()
    for command in (f"{CONFIGURE} -DTUSK_CCACHE=OFF", BUILD):
        run(["env", "-C", clone, *command.split()], env={**os.environ, "CCACHE_DISABLE": "1"}, limit_seconds=None)
    return {"processor": used() - used_before, "wall": time.monotonic() - began}
