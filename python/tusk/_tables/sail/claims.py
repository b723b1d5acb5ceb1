"""Sail places its tasks without regard to data. So each task of a scan claims the parts that are on its own host."""

from __future__ import annotations

import collections
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from tusk._tables.sail import calls, socket_hooks
from tusk._tables.sail.failures import WorkerLost

if TYPE_CHECKING:
    import pyarrow as pa

LOCALITY_WAIT_SECONDS = 3  # As in the engine's scheduler.


class Location(NamedTuple):
    """Where the bytes of one part are."""

    size: int
    size_by_host: Mapping[str, int]

    def best_hosts(self) -> list[str]:
        most = max(self.size_by_host.values(), default=0)
        return [host for host, size in self.size_by_host.items() if size == most]

    def size_on(self, hosts: Iterable[str]) -> int:
        return max((self.size_by_host.get(host, 0) for host in hosts), default=0)


def combined(locations: Sequence[Location]) -> Location:
    size_by_host: collections.Counter[str] = collections.Counter()
    for location in locations:
        size_by_host.update(location.size_by_host)
    return Location(sum(location.size for location in locations), size_by_host)


class Claims:
    """Deals out the parts of one scan, in one attempt of a query. It is thread-safe.

    A part goes to one task, and no task is told to end while a part is left. Sail may run a subplan several times, so a
    task that comes again gets the same parts again. Each run of all tasks therefore reads each part exactly once.
    """

    def __init__(self, parts: Sequence[Location], tasks: int, wait_seconds: float = LOCALITY_WAIT_SECONDS) -> None:
        self._parts = parts
        self._tasks = tasks
        self._wait_seconds = wait_seconds
        self._changed = threading.Condition()
        self._left = dict.fromkeys(range(len(parts)))
        self._of_task: dict[int, list[int]] = {}
        self._deadlines: dict[int, float] = {}  # From then on a task takes parts from the hosts of other tasks.
        self._hosts: set[str] = set()
        # These queues may still name parts that have been claimed.
        self._of_host: dict[str, collections.deque[int]] = collections.defaultdict(collections.deque)
        self._of_nobody: collections.deque[int] = collections.deque()
        self._is_closed = False
        self.claimed_bytes = 0
        self.local_bytes = 0
        for number, part in enumerate(parts):
            for host in part.best_hosts():
                self._of_host[host].append(number)

    def claim(self, task: int, done: int, host_names: Sequence[str]) -> int | None:
        """Returns the part that a task reads after `done` others, or None if it has read its last one."""
        with self._changed:
            if task not in self._of_task:
                self._add_task(task, host_names)
            claimed = self._of_task[task]
            while done == len(claimed) and self._left:
                if self._is_closed:
                    raise LookupError("the query has ended")
                number = self._choose(task, host_names)
                if number is None:
                    self._changed.wait(self._deadlines[task] - time.monotonic())
                    continue
                del self._left[number]
                claimed.append(number)
                self.claimed_bytes += self._parts[number].size
                self.local_bytes += self._parts[number].size_on(host_names)
                self._changed.notify_all()
            return claimed[done] if done < len(claimed) else None

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify_all()

    def _add_task(self, task: int, host_names: Sequence[str]) -> None:
        self._of_task[task] = []
        self._hosts.update(host_names)
        if len(self._of_task) < self._tasks:
            return
        for number in self._left:
            part = self._parts[number]
            if 2 * part.size_on(self._hosts) <= part.size:  # No task is worth waiting for.
                self._of_nobody.append(number)
        self._changed.notify_all()

    def _choose(self, task: int, host_names: Sequence[str]) -> int | None:
        for queue in [*(self._of_host[name] for name in host_names), self._of_nobody]:
            while queue:
                if (number := queue.popleft()) in self._left:
                    return number
        now = time.monotonic()
        deadline = self._deadlines.setdefault(task, now + self._wait_seconds)
        return next(reversed(self._left)) if now >= deadline else None


def read_claimed(
    read: Callable[[int], Iterable[pa.RecordBatch]], program: calls.Address, scan: int, task: int
) -> Iterator[pa.RecordBatch]:
    for number in _claimed(program, scan, task):
        yield from read(number)


def _claimed(program: calls.Address, scan: int, task: int) -> Iterator[int]:
    host_names = [os.environ.get("NM_HOST", "localhost"), os.environ[socket_hooks.ADDRESS_VARIABLE]]
    done = 0
    try:
        while answer := calls.call(program, "claim", scan, task, done, host_names):
            yield int(answer)
            done += 1
    except OSError as failure:
        raise WorkerLost(
            f"The worker {host_names[0]} cannot reach this program at {program} ({failure}): check firewalls"
        ) from None
