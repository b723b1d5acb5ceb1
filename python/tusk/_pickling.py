"""How functions and records travel. Records go by cloudpickle too, as their classes may be the program's own."""

from __future__ import annotations

import copyreg
import importlib.util
import os
import pickle
import sys
import threading
from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import Any

from tusk._installation import home

if importlib.util.find_spec("cloudpickle") is None:
    sys.path.append(os.path.join(home(), "python/bundled"))
import cloudpickle  # noqa: E402

BATCH_BYTES = 64 << 10
# Small records take some twenty times more room as objects than pickled, so their number is limited too.
BATCH_RECORDS = 1024
MAX_MESSAGE_BYTES = 1000 << 20  # Between driver and runner.

_pickling = threading.local()


def _mend_cloudpickle_2() -> None:
    """Debian 12's cloudpickle loses the fields of a dataclass and fails on a typing.NamedTuple."""
    dataclasses: Any = importlib.import_module("dataclasses")
    # These marks are compared by identity, so they must not be copied.
    copyreg.pickle(dataclasses._FIELD_BASE, lambda mark: mark.name)
    arguments_of = cloudpickle.cloudpickle_fast._class_getnewargs

    def with_module(kind: type) -> tuple:
        arguments = arguments_of(kind)
        arguments[3]["__module__"] = kind.__module__
        arguments[3].pop("__slots__", None)
        return arguments

    cloudpickle.cloudpickle_fast._class_getnewargs = with_module


if cloudpickle.__version__.startswith("2."):
    _mend_cloudpickle_2()


def dumps(value: Any) -> bytes:
    try:
        return cloudpickle.dumps(value, protocol=5)
    except (pickle.PickleError, MemoryError):
        raise
    except Exception as error:
        raise pickle.PicklingError(f"Could not serialize object: {type(error).__name__}: {error}") from None


def dumps_for_tasks(value: Any, what: str, needed: list[Any]) -> bytes:
    """Pickles what the driver sends to tasks, and adds to `needed` what must live as long as these bytes do."""
    _pickling.needed = needed
    try:
        data = dumps(value)
    except pickle.PickleError as error:
        raise pickle.PicklingError(f"{error} (in {what})") from None
    finally:
        del _pickling.needed
    if len(data) > MAX_MESSAGE_BYTES:
        raise ValueError(f"{what} has {len(data) >> 20} MB, and 1000 can be sent: read the data from files")
    return data


def note_needed(value: Any) -> None:
    """An object that pickles as a mere reference to the driver calls this from its __reduce__."""
    getattr(_pickling, "needed", []).append(value)


class Batcher:
    """Pickles records in lists of about BATCH_BYTES. It learns their size as it goes, beginning with one record."""

    def __init__(self) -> None:
        self._count = 1

    def batches(self, records: Iterable[Any]) -> Iterator[bytes]:
        iterator = iter(records)
        while batch := list(islice(iterator, self._count)):
            data = dumps(batch)
            self._count = max(1, min(4 * self._count, BATCH_RECORDS, len(batch) * BATCH_BYTES // len(data)))
            yield data


def unbatch(batches: Iterable[bytes]) -> Iterator[Any]:
    return chain.from_iterable(map(pickle.loads, batches))
