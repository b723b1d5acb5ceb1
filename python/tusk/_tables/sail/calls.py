"""Calls between the program and our code in Sail's processes, which Sail itself has no way to carry.

A request is a line of JSON: a verb and its arguments. Its answer is a length in eight bytes, and then so many bytes.
A request that fails gets the negative length, and the reason.
"""

from __future__ import annotations

import atexit
import json
import select
import socket
import struct
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any

from tusk._tables.sail import ports
from tusk._tables.sail.ports import Address

ANSWER_SECONDS = 120  # A function of the user's may hold the peer's interpreter for long.
MAX_REQUEST_BYTES = 16 << 20
MAX_IDLE_CONNECTIONS = 64  # Of one process. Each holds a thread of its peer.
MAX_IDLE_SECONDS = 30  # A firewall may forget an idle connection without telling either end.
_LENGTH = struct.Struct("<q")

Verbs = Mapping[str, Callable[..., Any]]  # Each returns a buffer or None.


def listen(host: str, verbs: Verbs) -> ports.Listener:
    return ports.Listener(host, lambda connection: _serve(connection, verbs))


def _serve(connection: socket.socket, verbs: Verbs) -> None:
    """It has no time limit, since a task may compute for hours between two requests."""
    with connection.makefile("rb") as requests:
        while line := requests.readline(MAX_REQUEST_BYTES):
            _answer(connection, verbs, line)


def _answer(connection: socket.socket, verbs: Verbs, request: bytes) -> None:
    """The answer may be many megabytes. It is freed on return, so that an idle connection does not hold it."""
    verb, *arguments = json.loads(request)
    try:
        answer = verbs[verb](*arguments) or b""
        length = len(answer)
    except (LookupError, OSError) as failure:
        answer = repr(failure).encode()
        length = -len(answer)
    connection.sendall(_LENGTH.pack(length))
    connection.sendall(answer)


class _Connection:
    def __init__(self, address: Address) -> None:
        self.address = address
        self._socket = ports.connect(address)
        self._socket.settimeout(ANSWER_SECONDS)
        self._answers = self._socket.makefile("rb")
        self._last_use = time.monotonic()

    def close(self) -> None:
        self._answers.close()
        self._socket.close()

    def is_usable(self) -> bool:
        """Between two calls there is nothing to read, unless the peer has gone."""
        if time.monotonic() - self._last_use > MAX_IDLE_SECONDS:
            return False
        poll = select.poll()
        poll.register(self._socket, select.POLLIN)
        return not poll.poll(0)

    def call(self, verb: str, *arguments: Any) -> bytes:
        request = json.dumps([verb, *arguments])
        self._socket.sendall(f"{request}\n".encode())
        (length,) = _LENGTH.unpack(self._read(_LENGTH.size))
        answer = self._read(abs(length))
        if length < 0:
            raise OSError(answer.decode())
        self._last_use = time.monotonic()
        return answer

    def _read(self, size: int) -> bytes:
        data = self._answers.read(size)
        if len(data) < size:
            raise ConnectionError("connection closed")
        return data


class _ConnectionPool:
    """Keeps idle connections, because a handshake costs far more than a call. It is thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._idle: list[_Connection] = []  # The one that was used last is at the end.

    def take(self, address: Address) -> _Connection:
        while connection := self._take_idle(address):
            if connection.is_usable():
                return connection
            connection.close()
        return _Connection(address)

    def put_back(self, connection: _Connection) -> None:
        with self._lock:
            self._idle.append(connection)
            if len(self._idle) <= MAX_IDLE_CONNECTIONS:
                return
            oldest = self._idle.pop(0)
        oldest.close()

    def close(self) -> None:
        with self._lock:
            idle, self._idle = self._idle, []
        for connection in idle:
            connection.close()

    def _take_idle(self, address: Address) -> _Connection | None:
        with self._lock:
            for connection in reversed(self._idle):
                if connection.address == address:
                    self._idle.remove(connection)
                    return connection
        return None


_pool = _ConnectionPool()
atexit.register(_pool.close)  # Or else a user's unit tests would end with warnings of open sockets.


def call(address: Address, verb: str, *arguments: Any) -> bytes:
    """Each failure is an OSError. A request is never sent twice."""
    connection = _pool.take(address)
    try:
        answer = connection.call(verb, *arguments)
    except BaseException:
        connection.close()  # The next call must not read what is left of this answer.
        raise
    _pool.put_back(connection)
    return answer
