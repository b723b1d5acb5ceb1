"""--deploy-mode cluster: the native driver is submitted like a C++ program, and starts Python in its container."""

from __future__ import annotations

import json
import os
import subprocess
import tempfile

from tusk._commands import program
from tusk._driver import settings
from tusk._driver.process import INHERITED_SOCKET
from tusk._driver.shipping import ARCHIVES, FILES, PY_FILES, pack_package, source_and_name
from tusk._installation import home
from tusk.conf import SparkConf

_LAUNCH = ".tusk-launch.json"
_BOOT = (
    f"import os, sys; sys.path[0] = os.path.abspath('{settings.SHIPPED_PACKAGE}'); "
    "from tusk._commands.cluster_mode import run_in_container; run_in_container()"
)


def submit(conf: SparkConf, path: str, arguments: list[str]) -> int:
    """Returns the program's exit code. What it prints appears here."""
    if conf.setIfMissing("spark.master", "yarn").get("spark.master") != "yarn":
        raise ValueError(f"Cluster deploy mode is not compatible with master \"{conf.get('spark.master')}\"")
    memory = settings.size(conf, "spark.driver.memory", "1g")
    # A result lies in the container as bytes in both processes, and then as objects.
    conf.setIfMissing("spark.driver.maxResultSize", memory // 8)
    conf.setIfMissing("yarn.app.mapreduce.am.resource.mb", memory >> 20)
    if interpreter := conf.get("spark.yarn.appMasterEnv.PYSPARK_PYTHON"):
        conf.setIfMissing("spark.pyspark.python", interpreter)
    keys = settings.engine_settings(conf)
    keys.setdefault("tusk.job.mode", "memory")
    command = [os.path.join(home(), "bin/tusk"), "job", "run", *(f"-D{key}={value}" for key, value in keys.items())]
    for key in (FILES, PY_FILES, ARCHIVES):
        files = [source_and_name(argument) for argument in conf._list(key)]
        for source, name in files:
            command += ["-archives" if key == ARCHIVES else "-files", f"{source}#{name}"]
        conf.set(key, ",".join(name for _, name in files))
    source, name = source_and_name(path)
    with tempfile.TemporaryDirectory(prefix="tusk-submit-") as folder:
        with open(os.path.join(folder, _LAUNCH), "w") as launch:
            json.dump([conf.getAll(), name, arguments], launch)
        command += ["-files", f"{source}#{name},{launch.name},{pack_package(folder)}"]
        return subprocess.call([*command, os.path.join(home(), "bin/tusk-python"), "-u", "-c", _BOOT])


def run_in_container() -> None:
    with open(_LAUNCH) as launch:
        keys, path, arguments = json.load(launch)
    conf = SparkConf().setAll(keys)
    os.environ.update(conf._below("spark.yarn.appMasterEnv."))
    os.environ[INHERITED_SOCKET] = "3"
    os.set_inheritable(3, False)
    program.prepare(conf, os.getcwd())
    program.run(path, arguments)
