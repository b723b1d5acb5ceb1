"""Combining and grouping by key, in a dict as long as that fits.

Keys need not have an order. So a full dict is spilled in the order of its keys' hashes, and the merge of the runs
brings equal keys together, with the few others that share their hash.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Any

from tusk._worker.memory import loads
from tusk._worker.spill import Runs, hold

_HASH = itemgetter(0)


def _tables(pairs: Iterable[Any], create: Callable, merge: Callable) -> Iterator[tuple[dict, bool]]:
    """Gives a dict of combined values whenever memory is full, and a last one, of which it says so."""
    table: dict = {}
    for load, full in loads(pairs):
        if full:
            yield table, False
            table.clear()
        for key, value in load:
            table[key] = merge(table[key], value) if key in table else create(value)
    yield table, True


def combine_partly(pairs: Iterable[Any], create: Callable, merge: Callable) -> Iterator[Any]:
    """Combines before a shuffle, where a key may come out several times and so nothing has to be spilled."""
    for table, _ in _tables(pairs, create, merge):
        yield from table.items()


def combine(pairs: Iterable[Any], merge: Callable) -> Iterator[Any]:
    """Combines after the shuffle: each key comes out once."""
    runs = Runs(_HASH)
    for table, last in _tables(pairs, lambda value: value, merge):
        if last and not runs:
            yield from table.items()
            return
        runs.add((hash(key), key, table[key]) for key in sorted(table, key=hash))
    for _, entries in groupby(runs.merged(), _HASH):
        table.clear()
        for _, key, value in entries:
            table[key] = merge(table[key], value) if key in table else value
        yield from table.items()


def cogroup(sides: Sequence[Callable[[], Iterable[Any]]]) -> Iterator[tuple[Any, list]]:
    """Gives each key with the values of each side, in the order in which they came. Huge groups lie on disk."""
    table: dict[Any, list[list]] = {}
    runs = Runs(_HASH)
    for side, open_side in enumerate(sides):
        for load, full in loads(open_side()):
            if full:
                _spill_groups(table, runs)
            for key, value in load:
                if key not in table:
                    table[key] = [[] for _ in sides]
                table[key][side].append(value)
    if not runs:
        yield from table.items()
        return
    _spill_groups(table, runs)
    for _, entries in groupby(runs.merged(), _HASH):
        yield from _split_by_key(hold(entries), len(sides))


def _spill_groups(table: dict[Any, list[list]], runs: Runs) -> None:
    runs.add(
        (hash(key), key, side, value)
        for key in sorted(table, key=hash)
        for side, values in enumerate(table[key])
        for value in values
    )
    table.clear()


def _split_by_key(entries: Iterable[Any], sides: int) -> Iterable[tuple[Any, list]]:
    """Makes groups of spilled entries that have the same hash."""
    if isinstance(entries, list):
        table: dict[Any, list[list]] = {}
        for _, key, side, value in entries:
            if key not in table:
                table[key] = [[] for _ in range(sides)]
            table[key][side].append(value)
        return table.items()
    return (
        (key, [hold(entry[3] for entry in entries if entry[2] == side and entry[1] == key) for side in range(sides)])
        for key in dict.fromkeys(entry[1] for entry in entries)
    )
