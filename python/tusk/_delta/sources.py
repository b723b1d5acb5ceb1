"""The files of a Delta table as the source of a plan. They come from the log; the folder is never listed."""

import datetime
import functools
import itertools
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from pyspark.sql import types as T

from tusk._delta import schemas
from tusk._delta.log import properties
from tusk._delta.log.data_files import DataFile
from tusk._delta.log.deletion_vectors import RowChoice, vector_of
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.skipping import FileTests
from tusk._fs import file_systems as fs
from tusk._fs import partition_names
from tusk._pyspark.errors import analysis_error, replaced_input
from tusk._tables import connectors
from tusk._tables.analysis import projections as P
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.store import as_statement_failure
from tusk._tables.files.listing import DECLARED_COLUMNS, File, Listing
from tusk._tables.files.locality import Part
from tusk._tables.files.scans import Files
from tusk._tables.plan import nodes
from tusk._tables.plan.expressions import Expr
from tusk._tables.session import Session

# Whoever rewrites or streams files must not leave one out, whatever the session's settings allow for queries.
EVERY_FILE = {"ignoremissingfiles": "false", "ignorecorruptfiles": "false"}


class Input(NamedTuple):
    file: DataFile
    rows: RowChoice | None  # None stands for all.
    constants: tuple = ()


def inputs_of(table: Snapshot, files: Iterable[DataFile], *constants: Any) -> list[Input]:
    vectors = ((file, vector_of(table.root, file)) for file in files)
    return [Input(file, vector and RowChoice(vector), constants) for file, vector in vectors]


def _partition_value(text: str | None, field: T.StructField, zone: datetime.tzinfo) -> Any:
    if not text:
        return None
    if isinstance(field.dataType, T.TimestampType) and text.endswith("Z"):
        text, zone = text[:-1], datetime.UTC
    return partition_names.parse_value(partition_names.escape(text), field, zone)


def partition_of(table: Snapshot, zone: datetime.tzinfo) -> Callable[[DataFile], tuple]:
    """Returns a function that gives the values of a file's partition columns, however its writer has spelled them."""
    schema = schemas.physical(table)
    fields = [schema[name] for name in schemas.physical_partition_by(table)]

    @functools.cache
    def parsed(partition: tuple) -> tuple:
        texts = dict(partition)
        return tuple(_partition_value(texts.get(field.name), field, zone) for field in fields)

    return lambda file: parsed(file.partition) if fields else ()


def _constant_columns(types: Sequence[T.DataType], others: T.StructType) -> list[T.StructField]:
    """A scan tells its columns apart by name, so these get names that none of the `others` has."""
    names = (f"_constant_{number}" for number in itertools.count())
    unused = (name for name in names if not schemas.find(others, name))
    return [T.StructField(name, kind) for kind, name in zip(types, unused)]


class DeltaFiles(Files):
    """Reads a fixed list of a table's files, with the columns as the files name them.

    `stored` are further columns of the files. A last column follows for each of the inputs' constants.
    """

    _keeps_given_order = True
    _has_immutable_files = True

    def __init__(
        self,
        session: Session,
        table: Snapshot,
        inputs: Sequence[Input],
        options: Mapping[str, str] = EVERY_FILE,
        stored: Sequence[T.StructField] = (),
        constant_types: Sequence[T.DataType] = (),
    ) -> None:
        self.table = table
        self.inputs = inputs
        schema = schemas.without_inner_ids(schemas.physical(table))
        self._partition_of = partition_of(table, session.settings.zone)
        constant = _constant_columns(constant_types, schema)
        declared = "\0".join([*schemas.physical_partition_by(table), *(field.name for field in constant)])
        schema = T.StructType([*schema, *stored, *constant])
        super().__init__(session, "parquet", [table.root], {**options, DECLARED_COLUMNS: declared}, schema)

    def _format_settings(self) -> dict[str, str]:
        by_id = self.table.maps_columns and self.table.properties[properties.MAPPING_MODE].lower() == "id"
        return {**self._session.settings, "spark.sql.parquet.fieldId.read.enabled": str(by_id)}

    def _listed(self, must_exist: bool) -> Listing:
        files = []
        for file, _, constants in self.inputs:
            entry = fs.Entry(file.uri(self.table.root), file.size, False, file.fields.get("modificationTime", 0), "", 0)
            files.append(File(entry, (*self._partition_of(file), *constants)))
        return Listing(files, T.StructType())

    def _take(self, files: Sequence[File]) -> None:
        self._input_of = {(file.entry.uri, file.values): given for file, given in zip(files, self.inputs)}
        self._has_deleted_rows = any(given.rows for given in self.inputs)
        if self._has_deleted_rows:
            connectors.require("pyroaring")
        self.files = files
        self._direct_reads = None
        self._parts = [self._with_chosen_rows(part) for part in self._planned(files)]

    def _with_chosen_rows(self, part: Part) -> Part:
        if not self._has_deleted_rows:
            return part
        return [(split._replace(choose_rows=self._input_of[split.uri, values].rows), values) for split, values in part]

    def _suits_engine(self) -> bool:
        return not self._has_deleted_rows and super()._suits_engine()

    def _chosen(self, scan: nodes.Scan, filters: Sequence[Expr]) -> list[tuple[int, Part]]:
        input_of = self._input_of
        parts = super()._chosen(scan, filters)
        names: dict[Expr, str] = dict(zip(self._outputs(scan), self.data_schema.names))
        tests = list(map(FileTests(names, self._session.executor.evaluate).of, filters))

        @functools.cache
        def may_match(uri: str, values: tuple) -> bool:
            given = input_of.get((uri, values))  # Another thread's query may just have found a newer version.
            return given is None or all(test(given.file) for test in tests)

        chosen = ((at, [each for each in part if may_match(each[0].uri, each[1])]) for at, part in parts)
        return [(at, part) for at, part in chosen if part] if tests else parts

    def matching(self, scan: nodes.Scan, filters: Sequence[Expr]) -> list[DataFile]:
        """Returns the files except for those whose partition or statistics show that no row meets all conditions."""
        chosen = dict.fromkeys((split.uri, values) for _, part in self._chosen(scan, filters) for split, values in part)
        return [self._input_of[each].file for each in chosen]

    def skipping(self, scan: nodes.Scan) -> str:
        return f"reads {len(self.matching(scan, scan.hints))} of {len(self.files)} files"

    def first_position(self, partition: Expr) -> None:
        """Positions have gaps, because a query may skip any file."""

    def describe(self) -> str:
        return f"FileScan delta {self.table.name}"

    def identity(self) -> object:
        return self.table.root, self.schema, [(given.file.key, given.constants) for given in self.inputs]

    def prepare(self, session: Any) -> None:
        pass

    def has_other_files(self) -> bool:
        return False


class LatestFiles(DeltaFiles):
    """Reads the version that is the latest when a query begins, as a DataFrame does in Spark."""

    def __init__(self, session: Session, table: Snapshot, options: Mapping[str, str]) -> None:
        self._version = table
        super().__init__(session, table, inputs_of(table, table.files.values()), options)

    @as_statement_failure()
    def prepare(self, session: Any) -> None:
        latest = log_of(self.table.root).latest()
        if latest is self._version:
            return
        if not latest.exists:
            raise replaced_input(latest.name)
        if latest.layout != self.table.layout and not schemas.has_only_grown(self.table, latest):
            text = f"The columns of {latest.name} have changed since this DataFrame was created. Create it again."
            raise analysis_error("DELTA_SCHEMA_CHANGE_SINCE_ANALYSIS", text)
        self.inputs = inputs_of(latest, latest.files.values())
        self._take(self._listed(must_exist=False).files)
        self._version = latest

    def has_other_files(self) -> bool:
        """Tells a view whether it must be planned again. New rows do not need that."""
        return log_of(self.table.root).latest().layout != self.table.layout


def frame_of(session: Session, table: Snapshot, source: nodes.Source) -> Frame:
    """Returns the rows of a source under the table's names. Further columns of the source follow unchanged."""
    wanted = [*schemas.visible(table.schema), *source.schema[len(table.schema) :]]
    stored = [schemas.changed(field, dataType=own.dataType) for field, own in zip(wanted, source.schema)]
    frame = Frame.of(source, T.StructType(stored))
    if stored == wanted:
        return frame
    values = (session.resolver.cast(column, field.dataType) for column, field in zip(frame.columns, wanted))
    items = [P.Item(value, [field.name], field.metadata) for value, field in zip(values, wanted)]
    return P.project(session.resolver, frame, items)


def scan_of(frame: Frame) -> nodes.Scan:
    """Returns the scan below a result of `frame_of`."""
    return next(node for node in nodes.all_nodes(frame.node) if isinstance(node, nodes.Scan))


def rows_of(session: Session, table: Snapshot, files: Iterable[DataFile]) -> Frame:
    return frame_of(session, table, DeltaFiles(session, table, inputs_of(table, files)))
