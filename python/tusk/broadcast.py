"""A value that travels once to each runner, instead of with every task."""

from __future__ import annotations

import pickle
import weakref
from functools import cached_property
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from tusk._pickling import dumps_for_tasks, is_for_queries, note_needed
from tusk._worker.task import Task, current_task
from tusk.errors import PySparkRuntimeError

if TYPE_CHECKING:
    from tusk.context import SparkContext

T = TypeVar("T")

# A worker keeps a value for so many stages after its last use: the next iteration of a loop may want it again.
STAGES_KEPT = 4
_loaded: dict[int, tuple[Any, int]] = {}  # Each value with the stage that used it last.


class Broadcast(Generic[T]):
    """Tasks see the value as it was when it was broadcast. It is freed when neither program nor RDD refers to it."""

    def __init__(self, sc: SparkContext, value: T) -> None:
        self._needed: list[Any] = []
        data = dumps_for_tasks(value, "a broadcast value", self._needed)
        self._link = sc._link
        self._id, self._size = int(sc._link.call("broadcast", data)[0]), len(data)
        self._kept, self._data = sc._broadcasts, data
        self._drop = weakref.finalize(self, _drop, sc, self._id)

    @cached_property
    def value(self) -> T:
        if hasattr(self, "_drop"):
            if not self._drop.alive:
                raise self._gone()
            return pickle.loads(self._data)
        if hasattr(self, "_data"):  # It has come with a UDF.
            return pickle.loads(self._data)
        task = current_task()
        known = _loaded.get(self._id)
        value = known[0] if known else pickle.loads(task.ask("broadcast", self._id, self._size)[0])
        _loaded[self._id] = value, task.stage
        return value

    def unpersist(self, blocking: bool = False) -> None:
        """Workers drop their copies at their next task, and load the value again if it is used."""
        self._refuse_in_tasks("unpersisted")
        self._kept.discard(self._id)

    def destroy(self, blocking: bool = False) -> None:
        self._refuse_in_tasks("destroyed")
        self._drop()
        self._data = b""
        self.__dict__.pop("value", None)

    def __getstate__(self) -> dict[str, Any]:
        self._refuse_in_tasks("reduced")
        if not self._drop.alive or self._link.ended:
            raise self._gone()
        if is_for_queries():
            return {"_id": self._id, "_data": self._data}
        note_needed(self)
        self._kept.add(self._id)
        return {"_id": self._id, "_size": self._size}

    def _gone(self) -> Exception:
        return PySparkRuntimeError(f"Attempted to use Broadcast({self._id}) after it was destroyed")

    def _refuse_in_tasks(self, operation: str) -> None:
        if not hasattr(self, "_drop"):
            raise PySparkRuntimeError(f"[INVALID_BROADCAST_OPERATION] Broadcast can only be {operation} in driver.")


def _drop(sc: SparkContext, number: int) -> None:
    sc._broadcasts.discard(number)
    sc._link.tell("drop-broadcast", number)


def forget_unused_values(task: Task) -> None:
    for number in list(_loaded):
        if number not in task.job.broadcasts or task.stage - _loaded[number][1] > STAGES_KEPT:
            del _loaded[number]
