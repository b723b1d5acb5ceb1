"""The addresses at which Sail's server and its workers reach each other."""

from __future__ import annotations

import contextlib
import ipaddress
import os
import re
import socket
import subprocess
import sys
import time
from typing import TYPE_CHECKING

from tusk._driver.settings import REPORTED_HOST
from tusk._installation import home
from tusk.errors import SparkException

if TYPE_CHECKING:
    from tusk.context import SparkContext

RESTART_SECONDS = 15 * 60


def _node_manager_hosts(context: SparkContext) -> list[str]:
    """Waits for a ResourceManager that restarts, as a job does."""
    command = [os.path.join(home(), "bin/tusk"), "yarn", "node"]
    for key, value in context._conf.getAll():
        if key.startswith("spark.hadoop.yarn."):
            command += ["-D", f"{key.removeprefix('spark.hadoop.')}={value}"]
    command.append("-list")
    began = time.monotonic()
    told = False
    while True:
        listed = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if found := re.findall(r"^\s*(\S+):\d+\s+RUNNING", listed.stdout, re.MULTILINE):
            return found
        why = " ".join(listed.stderr.split()) if listed.returncode else "no NodeManager is running and healthy"
        waited = time.monotonic() - began
        if waited > RESTART_SECONDS:
            raise SparkException(f"The cluster's workers cannot be listed ({why}): run `tusk doctor`")
        if waited > 5 and not told:
            print(f"waiting: {why}", file=sys.stderr, flush=True)
            told = True
        time.sleep(1)


def driver_address(context: SparkContext) -> str:
    """Returns the address at which workers reach this machine."""
    # Unlike the user's choice, these may lead to loopback by accident: Debian maps its own name to 127.0.1.1.
    own_names = (context._conf.get(REPORTED_HOST), os.environ.get("NM_HOST"))
    for chosen in (context._conf.get("spark.driver.host"), os.environ.get("NM_HOST")):
        if chosen and not ipaddress.ip_address(address := socket.gethostbyname(chosen)).is_unspecified:
            if chosen not in own_names or not is_loopback(address):
                return address
    for host in _node_manager_hosts(context):
        with contextlib.suppress(OSError):
            if not is_loopback(address := address_towards(host)):
                return address
    return "127.0.0.1"


def address_towards(host: str) -> str:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.connect((host, 9))  # This only chooses a route. Nothing is sent.
        return probe.getsockname()[0]


def is_loopback(address: str) -> bool:
    return ipaddress.ip_address(address).is_loopback
