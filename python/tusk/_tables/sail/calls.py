"""Calls between the program and our code in Sail's processes, which Sail itself has no way to carry.

A request is a line of JSON: a verb and its arguments. Its answer is a length in eight bytes, and then so many bytes.
A request that fails gets the negative length, and the reason.
"""

from __future__ import annotations

import json
import socket
import struct
from collections.abc import Callable, Mapping
from typing import Any

from tusk._tables.sail import ports
from tusk._tables.sail.ports import Address

ANSWER_SECONDS = 120  # A function of the user's may hold the peer's interpreter for long.
MAX_REQUEST_BYTES = 16 << 20
_LENGTH = struct.Struct("<q")

Verbs = Mapping[str, Callable[..., Any]]  # Each returns a buffer or None.


def listen(host: str, verbs: Verbs) -> ports.Listener:
    return ports.Listener(host, lambda connection: _serve(connection, verbs))


def _serve(connection: socket.socket, verbs: Verbs) -> None:
    """It has no time limit, since a task may compute for hours between two requests."""
    with connection.makefile("rb") as requests:
        while line := requests.readline(MAX_REQUEST_BYTES):
            verb, *arguments = json.loads(line)
            try:
                answer = verbs[verb](*arguments) or b""
                length = len(answer)
            except (LookupError, OSError) as failure:
                answer = repr(failure).encode()
                length = -len(answer)
            connection.sendall(_LENGTH.pack(length))
            connection.sendall(answer)


class Connection:
    """Each failure is an OSError."""

    def __init__(self, address: Address) -> None:
        self._socket = ports.connect(address)
        self._socket.settimeout(ANSWER_SECONDS)
        self._answers = self._socket.makefile("rb")

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *_: object) -> None:
        self._answers.close()
        self._socket.close()

    def call(self, verb: str, *arguments: Any) -> bytes:
        request = json.dumps([verb, *arguments])
        self._socket.sendall(f"{request}\n".encode())
        (length,) = _LENGTH.unpack(self._read(_LENGTH.size))
        answer = self._read(abs(length))
        if length < 0:
            raise OSError(answer.decode())
        return answer

    def _read(self, size: int) -> bytes:
        data = self._answers.read(size)
        if len(data) < size:
            raise ConnectionError("connection closed")
        return data


def call(address: Address, verb: str, *arguments: Any) -> bytes:
    with Connection(address) as connection:
        return connection.call(verb, *arguments)
