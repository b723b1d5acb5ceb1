"""Renames and drops tables together with their folders, all or nothing.

A managed table's folder is first parked under a hidden name, where it is found by the table's old and new name alike.
Then one rename in the catalog decides. Nothing is created, so a table can be dropped when its quota is used up.
S3 cannot rename, so there the old folder stays until the catalog has changed.
"""

from __future__ import annotations

import contextlib
import stat
import sys
from collections.abc import Iterator

from tusk._client.errors import analysis_error
from tusk._fs import commits, protected_folders, s3_commits, staging
from tusk._fs import file_systems as fs
from tusk._tables.catalog.store import Store, Table


def _prefix(table: Table) -> str:
    return f".parked-{table.created_ms}-"


def current(table: Table, home: str) -> str:
    """Returns where the rows are. `home` is where they belong."""
    if table.kind == "MANAGED" and not fs.is_s3(home) and not fs.status(home):
        for entry in fs.children(fs.parent(home)):
            if entry.name.startswith(_prefix(table)) and table.name in entry.name.split("-")[2:]:
                return entry.uri
    return home


def unpark(table: Table, home: str) -> None:
    if (folder := current(table, home)) != home:
        with contextlib.suppress(FileNotFoundError):
            fs.rename(folder, home)


def check_deletable(folder: str) -> None:
    protected_folders.check(folder, "To keep the files, make the table external in `hive` first.")
    _check_rights(folder)


def _check_rights(folder: str) -> None:
    """Renaming a folder needs no rights in it, so those are tried out where it holds what others own."""
    user = fs.user(folder)
    found = fs.status(folder)
    if not found or not found.is_folder or staging.is_link(folder) or fs.is_s3(folder):
        return
    entries = fs.children(folder)
    if entries and (found.owner != user or not found.permission & stat.S_IWUSR):
        probe = staging.below(folder, staging.new_name())
        try:
            fs.make_folders(probe)
            fs.delete(probe)
        except PermissionError:
            raise
        except OSError:
            pass  # Rights are checked before quotas.
    for entry in entries:
        if entry.is_folder:
            _check_rights(entry.uri)


def delete_unused(uri: str) -> None:
    """The statement has taken effect, so it must not fail any more."""
    try:
        fs.delete(uri)
    except OSError as failure:
        print(f"warning: {fs.shown(uri)} is no longer needed, but could not be deleted: {failure}", file=sys.stderr)


@contextlib.contextmanager
def _parked(table: Table, home: str, new_name: str) -> Iterator[str]:
    parked = staging.below(fs.parent(home), f"{_prefix(table)}{table.name}-{new_name}")
    commits.decide(home, parked)
    try:
        yield parked
    except OSError:  # After any other exception the outcome is unknown, and the parked folder suits both.
        with contextlib.suppress(OSError):
            fs.rename(parked, home)
        raise


def _has_folder(table: Table, home: str) -> bool:
    return table.kind == "MANAGED" and fs.status(home) is not None


@contextlib.contextmanager
def dropping(table: Table, home: str) -> Iterator[None]:
    """Deletes the rows if the body, which removes the table from the catalog, succeeds."""
    unpark(table, home)
    if not _has_folder(table, home):
        yield
        return
    commits.settle(home)
    check_deletable(home)
    with contextlib.nullcontext(home) if fs.is_s3(home) else _parked(table, home, "") as folder:
        yield
    delete_unused(folder)


def _rename_by_copying(store: Store, table: Table, home: str, new_name: str) -> None:
    new_home = staging.below(fs.parent(home), new_name)
    try:
        s3_commits.copy_folder(home, new_home)
    except OSError:
        delete_unused(new_home)
        raise
    store.rename(table, new_name)
    delete_unused(home)


def rename(store: Store, table: Table, home: str, new_name: str) -> None:
    new_home = staging.below(fs.parent(home), new_name)
    if _has_folder(table, new_home):
        raise analysis_error("LOCATION_ALREADY_EXISTS", f"{fs.shown(new_home)} already exists. Remove it first.")
    unpark(table, home)
    if not _has_folder(table, home):
        store.rename(table, new_name)
        return
    if fs.is_s3(home):
        _rename_by_copying(store, table, home, new_name)
        return
    commits.settle(home)
    with _parked(table, home, new_name) as parked:
        store.rename(table, new_name)
    with contextlib.suppress(OSError):
        try:
            fs.rename(parked, new_home)
        except FileNotFoundError:  # A writer has unparked it, under either name.
            fs.rename(home, new_home)
