"""The entry of Sail's processes: the server beside the program, and the workers in the session's runners.

The server answers once, on the descriptor that it is given: with its port, or with the reason why it cannot serve.
It reads orders from stdin, each a sign and a JSON value on one line, and ends when stdin closes:

    +URI    delete this at the end
    -URI    do not delete it after all
    =PATH   the program's sys.path is now this list
"""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import runpy
import signal
import socket
import sys
import threading
import time
from collections.abc import Iterable, Mapping

from tusk._installation import PACKAGE, SHIM
from tusk._tables import libc, requirements
from tusk._tables.sail.function_failures import keep_tracebacks
from tusk._wire import Channel, encode
from tusk.files import SparkFiles

GUARD = "libtusk_same_user.so"
FILES_ROOT_VARIABLE = "TUSK_SAIL_FILES_ROOT"
# The package may be in a zip file, so this module is imported, not run by its path.
_START = f"import sys; sys.path[:] = sys.argv[3:]; from {__name__} import main; main(*sys.argv[1:3])"


def module_path(entries: Iterable[str]) -> list[str]:
    """Returns the sys.path of a Sail process: the shim, the entries, and this package."""
    return list(dict.fromkeys([SHIM, *map(os.path.abspath, entries), os.path.dirname(PACKAGE)]))


def command(role: str, argument: object, path: Iterable[str]) -> list[str]:
    """Returns the command line for a role of `main`. It is unbuffered, so that a function's prints appear at once."""
    return [sys.executable, "-u", "-c", _START, role, str(argument), *module_path(path)]


def guarded(variables: Mapping[str, str], guard: int) -> dict[str, str]:
    """Preloads the guard by an inherited descriptor, since LD_PRELOAD cannot hold a path with a space or a colon."""
    return {**variables, "LD_PRELOAD": f"/proc/self/fd/{guard} {variables.get('LD_PRELOAD', '')}"}


def main(role: str, argument: str) -> None:
    if role == "remove":
        _remove(int(argument))
    elif role == "server":
        _serve(int(argument))
    else:
        _work(int(argument))


def _prepare() -> str:
    """Returns one line if Sail cannot run here."""
    # The programs that a function starts do not inherit the guard's descriptor.
    os.environ["LD_PRELOAD"] = os.environ.get("LD_PRELOAD", "").partition(" ")[2]
    with open("/proc/self/maps", "rb") as maps:
        if GUARD.encode() not in maps.read():
            return f"{GUARD}, which keeps other users off Sail's ports, cannot be loaded: install tusk-hadoop again"
    if problem := requirements.problem():
        return problem
    SparkFiles._root = os.environ.get(FILES_ROOT_VARIABLE, "")
    sys.modules["__main__"].__file__ = __file__  # Without one, the client believes that it runs doctests.
    import pyspark

    from tusk._tables import client_modules

    # Sail chooses the format of Python functions by this version, which must be that of the private client.
    pyspark.__version__ = runpy.run_path(client_modules.path_of("pyspark.version"))["__version__"]
    client_modules.merge_for_sail()
    keep_tracebacks()
    return ""


def _serve(answer: int) -> None:
    os.set_inheritable(answer, False)
    orders = os.dup(0)
    with open(os.devnull, "rb") as nothing:  # A function that calls input() must not take an order.
        os.dup2(nothing.fileno(), 0)
    problem = _prepare()
    threading.Thread(target=_obey, args=(orders,), daemon=True).start()
    if problem:
        os.write(answer, f"{problem}\n".encode())
        sys.exit(1)
    from pysail import _native

    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    threading.Thread(target=_announce, args=(answer, port), daemon=True).start()
    _native.main(["sail", "spark", "server", "--ip", "127.0.0.1", "--port", str(port)])


def _announce(answer: int, port: int) -> None:
    """Names the port only when this very process listens on it: another one may have taken it meanwhile."""
    while not any(_listens(int(name), port) for name in os.listdir("/proc/self/fd")):
        time.sleep(0.005)
    with contextlib.suppress(BrokenPipeError):
        os.write(answer, b"%d\n" % port)


def _listens(descriptor: int, port: int) -> bool:
    try:
        candidate = socket.socket(fileno=descriptor)
    except OSError:
        return False
    try:
        accepts = candidate.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN)
        return bool(accepts) and candidate.getsockname() == ("127.0.0.1", port)
    except OSError:
        return False
    finally:
        candidate.detach()


def _obey(orders: int) -> None:
    uris: set[str] = set()
    try:
        for line in open(orders, "rb"):
            if not line.endswith(b"\n"):  # The program was killed in the middle of it.
                break
            sign, value = line[:1], json.loads(line[1:])
            if sign == b"+":
                uris.add(value)
            elif sign == b"-":
                uris.discard(value)
            else:
                sys.path[:] = dict.fromkeys([*value, *sys.path])
                requirements.problem()  # It puts the private packages before the interpreter's again.
                importlib.invalidate_caches()
        if uris:
            # A new program in this process ends Sail's threads, which might else write there again. The URIs
            # travel in a file, as they may be too many for a command line.
            listing = libc.memory_file("uris", inheritable=True)
            os.write(listing, json.dumps(sorted(uris)).encode())
            os.execv(sys.executable, command("remove", listing, sys.path))
    finally:
        os._exit(0)


def _remove(listing: int) -> None:
    from tusk._tables.files import file_systems, interruption

    interruption.CALLS.stop_waiting()
    for uri in json.loads(os.pread(listing, os.fstat(listing).st_size, 0)):
        # The program may be gone, so this process ends itself if the cluster does not answer.
        signal.alarm(60 if uri.startswith("hdfs:") else 0)
        try:
            file_systems.delete(uri)
        except OSError as error:
            print(f"warning: {uri} is no longer needed, but could not be deleted: {error}", file=sys.stderr)


def _work(descriptor: int) -> None:
    """This process has taken the place of a Python worker, so it tells the runner how the task has ended."""
    os.set_inheritable(descriptor, False)
    channel = Channel(socket.socket(fileno=descriptor))
    if problem := _prepare():
        channel.send(encode(("failed", problem)))
        os._exit(1)
    from pysail import _native

    _native.main(["sail", "worker"])
    channel.send(encode(("done", int(time.process_time() * 1000), 0)))
    os._exit(0)
