"""Finds the native programs that belong to this copy of the package."""

from __future__ import annotations

import os
import subprocess

from tusk._requirements import HOME_VARIABLE
from tusk.errors import PySparkRuntimeError

PACKAGE = os.path.dirname(os.path.abspath(__file__))
# With this folder first on sys.path, `import pyspark` finds Tusk.
SHIM = os.path.join(PACKAGE, "_shim")
HADOOP_HOME_MARKER = ".tusk-hadoop-home"  # `tusk install hadoop` has laid out the folder that holds this file.
TEST_CLUSTER_MARKER = ".tusk-test-cluster"  # It is in the configuration folder of a tusk.testing.Cluster.


def home() -> str:
    """Returns a build folder, or the folder lib/tusk of an installation: the nearest above the package."""
    if of_worker := os.environ.get(HOME_VARIABLE):
        return of_worker
    folder = PACKAGE
    while folder != "/":
        folder = os.path.dirname(folder)
        for candidate in (folder, os.path.join(folder, "lib/tusk")):
            if os.path.exists(os.path.join(candidate, "bin/tusk-python")):
                return candidate
    raise PySparkRuntimeError(f"no program tusk-python belongs to {PACKAGE}: install tusk-hadoop again")


def configuration_folder() -> str:
    """Returns the folder in which Tusk's commands look for their configuration."""
    if named := os.environ.get("TUSK_CONF_DIR") or os.environ.get("HADOOP_CONF_DIR"):
        return named
    return login_folder() if os.path.exists(os.path.join(login_folder(), "core-site.xml")) else "/etc/tusk"


def login_folder() -> str:
    """Returns the configuration folder that `tusk login` writes."""
    return os.path.join(data_folder(), "login")


def cluster_configuration() -> str | None:
    """Returns that folder, if it describes a cluster."""
    folder = configuration_folder()
    if _is_unedited(folder):
        return None
    return folder if os.path.exists(os.path.join(folder, "yarn-site.xml")) else None


def has_chosen_configuration() -> bool:
    """Whether a variable, a login or the machine names site files. Those of a test's own cluster do not count."""
    folder = configuration_folder()
    if os.path.exists(os.path.join(folder, "core-site.xml")):
        return not os.path.exists(os.path.join(folder, TEST_CLUSTER_MARKER))
    hadoop_home = os.environ.get("HADOOP_HOME")
    return hadoop_home is not None and os.path.exists(os.path.join(hadoop_home, HADOOP_HOME_MARKER))


def _is_unedited(folder: str) -> bool:
    """Commands pass over the site files of `tusk install hadoop` until they name a file system."""
    return os.path.exists(os.path.join(folder, "../..", HADOOP_HOME_MARKER)) and commands_configuration() != folder


def data_folder() -> str:
    """Returns the folder of the user's own cluster and downloads, as UserDataDir in common/base/installation.h."""
    if os.environ.get("TUSK_DATA_DIR", "").startswith("/"):
        return os.environ["TUSK_DATA_DIR"]
    base = os.environ.get("XDG_DATA_HOME", "")
    return os.path.join(base if base.startswith("/") else os.path.expanduser("~/.local/share"), "tusk")


def commands_configuration() -> str:
    """Returns the configuration folder that `hdfs dfs` would use, which may be the default cluster's, or ""."""
    variables = os.fsdecode(subprocess.check_output([os.path.join(home(), "bin/tusk"), "envvars"]))
    quoted = variables.rpartition("\nHADOOP_CONF_DIR=")[2].rstrip("\n")
    return quoted[1:-1].replace("'\\''", "'")


def reachable_cluster() -> str | None:
    """Returns the configuration that serves the master yarn and hdfs:/// paths: the named one, or the default one."""
    if named := cluster_configuration():
        return named
    if not any(os.path.exists(os.path.join(data_folder(), name)) for name in ("cluster", "labs", "hadoop")):
        return None
    folder = commands_configuration()
    return folder if folder and os.path.exists(os.path.join(folder, "yarn-site.xml")) else None
