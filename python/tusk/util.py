"""Threads that inherit the job group, the tags and the other local properties of the thread that starts them."""

from __future__ import annotations

import functools
import threading
from collections.abc import Callable
from typing import Any

_local = threading.local()


def local_properties() -> dict[str, str]:
    """Returns the calling thread's properties, to be changed in place."""
    return vars(_local).setdefault("properties", {})


def inheritable_thread_target(f: Any) -> Callable:
    """Wraps a function for a thread pool. Given a SparkSession instead, it returns itself, as a decorator."""
    if not callable(f):
        return inheritable_thread_target
    inherited = dict(local_properties())

    @functools.wraps(f)
    def with_properties(*args: Any, **kwargs: Any) -> Any:
        _local.properties = dict(inherited)
        return f(*args, **kwargs)

    return with_properties


class InheritableThread(threading.Thread):
    def __init__(self, target: Callable, *args: Any, session: Any = None, **kwargs: Any) -> None:
        super().__init__(kwargs.pop("group", None), target, *args, **kwargs)

    def start(self) -> None:
        self.run = inheritable_thread_target(self.run)  # type: ignore[method-assign]
        super().start()
