"""A Jupyter kernel: IPython's own, with the shim first on its path."""

from __future__ import annotations

import importlib.util
import json
import os
import sys

from tusk._installation import PACKAGE, SHIM
from tusk.conf import SUBMITTED, SparkConf


def install(conf: SparkConf, prefix: str | None) -> None:
    if importlib.util.find_spec("ipykernel") is None:
        raise ValueError(f"{sys.executable} has no ipykernel: run `pip install notebook` first")
    from jupyter_core.paths import jupyter_data_dir

    folder = os.path.join(os.path.join(prefix, "share/jupyter") if prefix else jupyter_data_dir(), "kernels/tusk")
    # PYTHONPATH is not used, since a stock spark-submit that a cell starts would then find the shim too.
    start = (
        f"import runpy, sys; sys.path[:1] = {[SHIM, os.path.dirname(PACKAGE)]!r}; "
        "runpy.run_module('ipykernel_launcher', run_name='__main__')"
    )
    kernel = {
        "display_name": "PySpark on Tusk",
        "language": "python",
        "argv": [sys.executable, "-c", start, "-f", "{connection_file}"],
        "env": {SUBMITTED: json.dumps(dict(conf.getAll()))},
    }
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "kernel.json"), "w") as file:
        json.dump(kernel, file, indent=1)
    print(f'Installed the kernel "{kernel["display_name"]}" in {folder}')
