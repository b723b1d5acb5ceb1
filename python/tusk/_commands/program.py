"""Runs a user's program in this process, as `python program.py` would, with the shim first on its path."""

from __future__ import annotations

import json
import os
import sys
import traceback
from types import ModuleType, TracebackType

from tusk._driver.shipping import PY_FILES, PYTHON_ARCHIVES, source_and_name
from tusk._installation import PACKAGE, SHIM
from tusk.conf import SUBMITTED, SparkConf


def prepare(conf: SparkConf, folder: str) -> None:
    """Makes the options every SparkConf's defaults, and --py-files importable before there is a SparkContext."""
    os.environ[SUBMITTED] = json.dumps(dict(conf.getAll()))
    sources = [source for source, _ in map(source_and_name, conf._list(PY_FILES))]
    modules = [source if source.lower().endswith(PYTHON_ARCHIVES) else os.path.dirname(source) for source in sources]
    sys.path[:0] = [SHIM, folder, *modules]


def run(path: str, arguments: list[str]) -> None:
    sys.argv[:] = [path, *arguments]
    sys.excepthook = _show
    # Unlike with runpy, the module stays __main__ for threads and exit handlers that outlive its last line.
    sys.modules["__main__"] = main = ModuleType("__main__")
    main.__file__ = os.path.abspath(path)
    with open(path, "rb") as file:
        code = compile(file.read(), main.__file__, "exec", dont_inherit=True)
    exec(code, vars(main))


def _show(kind: type[BaseException], error: BaseException, trace: TracebackType | None) -> None:
    """Prints an uncaught exception with the program's frames only."""
    report = traceback.TracebackException(kind, error, trace)
    report.stack[:] = [frame for frame in report.stack if not frame.filename.startswith(PACKAGE + "/")]
    sys.stderr.writelines(report.format())
