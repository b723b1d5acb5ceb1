"""The steps of a pipeline. Each takes a partition's number and records, and gives records lazily.

They are generators and not the built-in map and filter, for two reasons. A StopIteration from the user's function
then fails the task, where it would silently end the partition. And each leaves a frame in a traceback, whose
variable `site` tells which transformation was at work, at no cost until something fails.
"""

from __future__ import annotations

import os
import traceback
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple


class Site(NamedTuple):
    """Where the program has called a method."""

    method: str
    file: str
    line: int

    @property
    def place(self) -> str:
        return f"{os.path.basename(self.file)}:{self.line}"

    def __str__(self) -> str:
        return f"{self.method} at {self.place}"


def site_of(error: BaseException) -> Site | None:
    sites = [frame.f_locals.get("site") for frame, _ in traceback.walk_tb(error.__traceback__)]
    return next((site for site in reversed(sites) if isinstance(site, Site)), None)


def map_step(site: Site, f: Callable, index: int, records: Iterator[Any]) -> Iterator[Any]:
    for record in records:
        yield f(record)


def flat_map_step(site: Site, f: Callable, index: int, records: Iterator[Any]) -> Iterator[Any]:
    for record in records:
        for item in f(record):  # Over a list this is faster than `yield from`.
            yield item


def filter_step(site: Site, f: Callable, index: int, records: Iterator[Any]) -> Iterator[Any]:
    for record in records:
        if f(record):
            yield record


def map_values_step(site: Site, f: Callable, index: int, records: Iterator[Any]) -> Iterator[Any]:
    for pair in records:
        yield pair[0], f(pair[1])


def partition_step(site: Site, f: Callable, index: int, records: Iterator[Any]) -> Iterator[Any]:
    yield from f(index, records)
