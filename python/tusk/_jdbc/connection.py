"""What the databases have in common: standard SQL, and calls that do not wait for a dead server."""

from __future__ import annotations

import contextlib
import math
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent import futures
from typing import Any, TypeVar

import pyarrow as pa
from pyspark.sql import types as T

from tusk._jdbc import literals
from tusk._jdbc.database import Database
from tusk._jdbc.schemas import STANDARD_NAMES, Column, Relation, Table
from tusk.errors import SparkException

_FIRST_FETCH_ROWS = 32
_MOST_FETCH_ROWS = 8192
_FETCH_BYTES = 1 << 20
_LOGIN_SECONDS = 30
_CANCEL_SECONDS = 2
_MESSAGE_LENGTH = 600
_Result = TypeVar("_Result")


def _in_background(function: Callable[..., _Result], *args: Any) -> futures.Future[_Result]:
    """Unlike an executor's thread, this one does not keep the program from ending."""
    future: futures.Future[_Result] = futures.Future()

    def run() -> None:
        try:
            future.set_result(function(*args))
        except BaseException as error:
            future.set_exception(error)

    threading.Thread(target=run, name="jdbc", daemon=True).start()
    return future


class Connection:
    """One thread uses it at a time. Every failure is a SparkException of one line that names the database."""

    TYPE_NAMES = STANDARD_NAMES
    QUOTE = '"'
    AS_TEXT = "CAST({} AS text)"
    BEGIN = "BEGIN"
    TIMEOUT_UNIT = 1.0  # The seconds in one unit of connectTimeout and socketTimeout.
    DRIVER_ERRORS: tuple[type[Exception], ...] = ()
    MISSING_TABLE_CODES: tuple[object, ...] = ()
    LOADS_IN_TASKS = False
    KEEPS_WALL_CLOCKS = False  # Otherwise Spark takes a TIMESTAMP_NTZ for a time in UTC.

    def __init__(self, database: Database) -> None:
        options = database.options
        self.database = database
        self.zone = database.zone
        self.login_seconds = options.number("connectTimeout", 0) * self.TIMEOUT_UNIT or _LOGIN_SECONDS
        timeouts = (options.number("queryTimeout", 0), options.number("socketTimeout", 0) * self.TIMEOUT_UNIT)
        self._call_seconds = min(filter(None, timeouts), default=math.inf)
        self._error_code: object = None
        self._last_call = _in_background(self._log_in)
        if not futures.wait([self._last_call], self.login_seconds).done:
            raise self._no_answer()
        self._driver = self._result()

    def _log_in(self) -> Any:
        """Returns a new connection of the driver's, in autocommit mode."""
        raise NotImplementedError

    def _cancel(self) -> None:
        """Stops the statement that another thread waits for."""
        raise NotImplementedError

    def _diagnosis(self, error: Exception) -> tuple[object, str]:
        """Returns the code and the text of one of DRIVER_ERRORS."""
        raise NotImplementedError

    def execute(self, statement: str) -> None:
        raise NotImplementedError

    def rows(self, query: str) -> list[tuple]:
        raise NotImplementedError

    def batches(self, query: str) -> Iterator[list[pa.Array]]:
        """A caller that stops early must close the connection."""
        raise NotImplementedError

    def column_names(self, relation: Relation) -> list[str]:
        return [column.name for column in self.describe(relation)]

    def describe(self, relation: Relation) -> list[Column]:
        raise NotImplementedError

    def estimated_rows(self, relation: Relation) -> int:
        raise NotImplementedError

    def _literals(self, values: pa.Array, kind: T.DataType) -> pa.Array:
        """Returns each value as SQL. Nulls stay."""
        raise NotImplementedError

    def failure(self, text: str) -> SparkException:
        return SparkException(f"{self.database}: {' '.join(text.split())[:_MESSAGE_LENGTH]}")

    def _no_answer(self) -> SparkException:
        return self.failure(f"No answer within {self.login_seconds:g} s. Check the server, or raise connectTimeout.")

    def _call(self, function: Callable[..., _Result], *args: Any) -> _Result:
        """Runs a blocking function of the driver's in another thread, so that this one can give up."""
        if not self._last_call.done():
            raise self._no_answer()
        self._error_code = None
        self._last_call = _in_background(function, *args)
        try:
            self._wait()
        except BaseException:
            futures.wait([_in_background(self._cancel), self._last_call], _CANCEL_SECONDS)
            raise
        return self._result()

    def _wait(self) -> None:
        """A statement may take hours. A stalled server differs from a busy one in that it answers no login."""
        deadline = time.monotonic() + self._call_seconds
        while not futures.wait([self._last_call], min(self.login_seconds, deadline - time.monotonic())).done:
            if time.monotonic() >= deadline:
                raise self.failure(f"No result within {self._call_seconds:g} s. Raise queryTimeout or socketTimeout.")
            probe = _in_background(lambda: self._log_in().close())
            if not futures.wait([self._last_call, probe], self.login_seconds, futures.FIRST_COMPLETED).done:
                raise self._no_answer()

    def _result(self) -> Any:
        try:
            return self._last_call.result()
        except self.DRIVER_ERRORS as error:
            self._error_code, text = self._diagnosis(error)
        raise self.failure(text)

    def _fetch_batches(self, cursor: Any, to_array: Callable[[Sequence], pa.Array]) -> Iterator[list[pa.Array]]:
        """Reads a DB-API cursor. The size of each batch decides how many rows the next one has."""
        count = _FIRST_FETCH_ROWS
        while rows := self._call(cursor.fetchmany, count):
            arrays = [to_array(values) for values in zip(*rows)]
            size = sum(array.nbytes for array in arrays)
            count = min(count * _FETCH_BYTES // (size + 1) + 1, _MOST_FETCH_ROWS)
            yield arrays

    def close(self) -> None:
        """The server rolls back an open transaction."""
        self._last_call.add_done_callback(lambda _: self._close())

    def _close(self) -> None:
        self._driver.close()

    def succeeds(self, statement: str) -> bool:
        try:
            self.execute(statement)
        except SparkException:
            return False
        return True

    def is_alive(self) -> bool:
        return self.succeeds("SELECT 1")

    def execute_script(self, statements: str) -> None:
        self.execute(statements)

    @classmethod
    def quoted(cls, *names: str) -> str:
        return ", ".join(cls.QUOTE + name.replace(cls.QUOTE, 2 * cls.QUOTE) + cls.QUOTE for name in names)

    def text_literal(self, text: str) -> str:
        return self._literals(pa.array([text]), T.StringType())[0].as_py()

    @classmethod
    def type_name(cls, kind: T.DataType) -> str | None:
        if isinstance(kind, (T.DecimalType, T.CharType, T.VarcharType)):
            return kind.simpleString()
        return cls.TYPE_NAMES.get(kind)

    def existing_columns(self, table: Table) -> list[str] | None:
        """Returns None if there is no such table."""
        try:
            return self.column_names(Relation(str(table)))
        except SparkException:
            if self._error_code not in self.MISSING_TABLE_CODES:
                raise
        return None

    def insert(self, table: Table, schema: T.StructType, rows: pa.RecordBatch) -> None:
        """The schema has the table's names for the columns, and the types of the rows."""
        columns = [self._literals(values, field.dataType) for values, field in zip(rows.columns, schema)]
        for values in literals.value_lists(columns):
            self.execute(f"INSERT INTO {table} ({self.quoted(*schema.names)}) VALUES {values}")

    def truncate(self, table: Table) -> None:
        """Most databases cannot roll back a TRUNCATE."""
        self.execute(f"DELETE FROM {table}")

    def comment(self, table: Table, text: str) -> None:
        self.execute(f"COMMENT ON TABLE {table} IS {self.text_literal(text)}")

    @contextlib.contextmanager
    def transaction(self, table: Table) -> Iterator[None]:
        self.execute(self.BEGIN)
        try:
            transaction = self._transaction_id()
            yield
            self._commit("COMMIT", table, transaction)
        except BaseException:
            self.succeeds("ROLLBACK")
            raise

    @contextlib.contextmanager
    def new_table(self, table: Table, definition: str, replaces: bool) -> Iterator[Table]:
        """Gives an empty table to fill. Others see it under the name of `table` unless an exception is raised."""
        with self.transaction(table):
            if replaces:
                self.execute(f"DROP TABLE {table}")
            self._create(table, definition)
            yield table

    def _create(self, table: Table, definition: str) -> None:
        self.execute(f"CREATE TABLE {table} {definition}")
        if text := self.database.options.get("tableComment"):
            self.comment(table, text)

    def _transaction_id(self) -> Sequence[Any]:
        return ()

    def _was_committed(self, transaction: Sequence[Any]) -> bool | None:
        """Asks by another connection. Returns None if the database cannot tell."""
        return None

    def _commit(self, statement: str, table: Table, transaction: Sequence[Any] = ()) -> None:
        try:
            self.execute(statement)
        except SparkException:
            if self._error_code is not None and self.is_alive():  # The server has refused.
                raise
            was_committed = self._was_committed(transaction)
            if was_committed is None:
                text = f"The commit was not answered, so {table} has all new rows or none. Look before you write again."
                raise self.failure(text) from None
            if not was_committed:
                raise self.failure(f"The connection was lost, and {table} is unchanged. Write again.") from None
