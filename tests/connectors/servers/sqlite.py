"""A SQLite file with the interface of the database servers."""

import contextlib
import sqlite3
import tempfile


class Sqlite:
    def __enter__(self):
        self._folder = tempfile.TemporaryDirectory(prefix="tusk-sqlite-")
        self._path = f"{self._folder.name}/a shop.db"
        self.url = f"jdbc:sqlite:{self._path}"
        self.properties = {"driver": "org.sqlite.JDBC"}
        return self

    def __exit__(self, *failure):
        self._folder.cleanup()

    def sql(self, text):
        """Runs statements, and returns the rows of the last one."""
        with contextlib.closing(sqlite3.connect(self._path, isolation_level=None, timeout=60)) as connection:
            return [connection.execute(statement).fetchall() for statement in text.split(";")][-1]
