"""Overlaps requests, because each one to an object store takes tens of milliseconds."""

from __future__ import annotations

import collections
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import TypeVar

REQUESTS = 16
_Item = TypeVar("_Item")
_Result = TypeVar("_Result")


def results(function: Callable[[_Item], _Result], items: Iterable[_Item], ahead: int = REQUESTS) -> Iterator[_Result]:
    """Like `map`, but up to `ahead` calls run ahead. None is running once the iterator has ended or failed."""
    running: collections.deque[Future[_Result]] = collections.deque()
    with ThreadPoolExecutor(ahead) as threads:
        for item in items:
            running.append(threads.submit(function, item))
            if len(running) == ahead:
                yield running.popleft().result()
        while running:
            yield running.popleft().result()


def for_each(function: Callable[[_Item], object], items: Iterable[_Item]) -> None:
    for _ in results(function, items):
        pass
