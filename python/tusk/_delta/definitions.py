"""Creates and replaces tables, by name or by path. The catalog records only where a table is; its log has the rest."""

import dataclasses

from pyspark.sql import types as T

from tusk._delta import saving, schemas, values
from tusk._delta.log import properties
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.saving import Write
from tusk._delta.sources import rows_of
from tusk._delta.transaction import Transaction, default_properties
from tusk._fs import file_systems as fs
from tusk._fs import staging
from tusk._fs.s3 import access as s3_access
from tusk._pyspark.errors import analysis_error, quoted
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.catalog import already_exists, not_found
from tusk._tables.catalog.store import Table
from tusk._tables.plan import data_types as D
from tusk._tables.session import Session

# The name in the history for each mode. "overwrite" and "append" are those of saveAsTable, which keep the columns.
_OPERATIONS = {
    "error": "CREATE TABLE",
    "ignore": "CREATE TABLE",
    "append": "CREATE TABLE",
    "replace": "REPLACE TABLE",
    "create or replace": "CREATE OR REPLACE TABLE",
    "overwrite": "CREATE OR REPLACE TABLE",
}


def shown_properties(table: Snapshot) -> dict[str, str]:
    protocol = table.protocol
    versions = {
        properties.READER_VERSION: protocol["minReaderVersion"],
        properties.WRITER_VERSION: protocol["minWriterVersion"],
    }
    named = {properties.FEATURE + name: "supported" for name in protocol.get("writerFeatures") or ()}
    return {**table.properties, **{key: str(value) for key, value in versions.items()}, **named}


def described(record: Table, root: str) -> Table:
    """Returns a catalog's record with the columns and properties that the table has now."""
    table = log_of(root).existing()
    return dataclasses.replace(
        record,
        schema=schemas.visible(table.schema),
        partition_by=table.partition_by,
        comment=table.metadata.get("description"),
        properties=shown_properties(table),
    )


def _given_properties(wanted: Table) -> dict[str, str]:
    return properties.checked({**saving.properties_in(wanted.options), **wanted.properties})


def _check_same(existing: Snapshot, wanted: Table) -> None:
    """Checks a definition that only gives a name to the table in a folder."""

    def columns(schema: T.StructType) -> list[str]:
        return sorted(field.simpleString().lower() for field in D.stored(schema))

    given = _given_properties(wanted)
    has = shown_properties(existing)
    partition_by = saving.spelled_partitions(existing.schema, wanted.partition_by)
    for condition, differs, what in (
        ("SCHEME_MISMATCH", wanted.schema.fields and columns(wanted.schema) != columns(existing.schema), "columns"),
        (
            "WITH_DIFFERENT_PARTITIONING",
            (partition_by or wanted.schema.fields) and partition_by != existing.partition_by,
            "partitions",
        ),
        ("WITH_DIFFERENT_PROPERTY", any(has.get(key) != value for key, value in given.items()), "properties"),
    ):
        if differs:
            text = f"The Delta table in {existing.name} has other {what}. Omit them, or use CREATE OR REPLACE."
            raise analysis_error(f"DELTA_CREATE_TABLE_{condition}", text)


def _check_empty(root: str) -> None:
    if any(not staging.is_staging(entry.name) for entry in fs.children(root)):
        text = f"Cannot create the table, since {fs.shown(root)} is not empty. Empty it, or choose another location."
        raise analysis_error("DELTA_CREATE_TABLE_WITH_NON_EMPTY_LOCATION", text)


def _define(change: Transaction, wanted: Table, rows: Frame | None) -> None:
    schema = schemas.of_data(rows.schema) if rows else schemas.for_log(wanted.schema)
    schemas.check_distinct(schema)
    settings = {**properties.checked(default_properties(change.session)), **_given_properties(wanted)}
    if change.before.maps_columns:
        settings[properties.MAPPING_MODE] = change.before.properties[properties.MAPPING_MODE]
    partition_by = saving.spelled_partitions(schema, wanted.partition_by)
    change.define(schema=schema, partitionColumns=partition_by, configuration=settings, description=wanted.comment)
    if schema.fields:  # Reports a mistake in a constraint or a generated column now, and not at the first write.
        list(values.violations(change.session.resolver, rows_of(change.session, change.table, []), change.table))


def _check_keeps_columns(change: Transaction) -> None:
    if not schemas.has_only_grown(change.before, change.table):
        text = (
            f"replaceWhere keeps the other rows of {change.before.name}, so the table's columns and partitions must "
            "stay. Use writeTo(...).overwrite(condition), or remove the option."
        )
        raise analysis_error("DELTA_METADATA_MISMATCH", text)


def _commit(session: Session, root: str, wanted: Table, rows: Frame | None, mode: str) -> None:
    write = rows and Write(rows, mode != "append", wanted.options, wanted.partition_by)
    is_partial = mode == "append" or write and write.replaced
    operation = _OPERATIONS[mode] + (" AS SELECT" if rows else "")
    with Transaction(session, root, operation, wanted.options) as change:
        if change.is_repeated:
            return
        if not change.before.exists:
            _check_empty(root)
        elif is_partial:
            change.operation = "WRITE"
        elif mode in ("error", "ignore"):
            if rows or not wanted.location:
                _check_empty(root)
            return _check_same(change.before, wanted)
        if not change.before.exists or mode not in ("append", "overwrite"):
            _define(change, wanted, rows)
            if change.before.exists and is_partial:
                _check_keeps_columns(change)
            else:
                change.reads()
                change.remove(change.before.files.values())
                write = write and write._replace(overwrites=False)
        metrics = saving.write_rows(change, write) if write else {}
        table = change.table
        parameters = {
            "partitionBy": table.partition_by,
            "properties": table.properties,
            "isManaged": not wanted.location,
        }
        change.commit(parameters, metrics)


def create_table(session: Session, wanted: Table, rows: Frame | None, mode: str) -> None:
    """A table without a name is known only by its location. `mode` is a key of _OPERATIONS."""
    catalog = session.catalog
    if wanted.buckets:
        raise analysis_error(
            "DELTA_OPERATION_NOT_ALLOWED", "Delta tables have no buckets. Remove bucketBy or CLUSTERED BY."
        )
    old = catalog.rival(wanted) if wanted.name else None
    root = catalog.writable_folder(old) if old and not wanted.location else catalog.home(wanted)
    wanted.options = s3_access.take_options([root], wanted.options)
    exists = bool(old) if wanted.name else log_of(root).latest().exists
    if exists and mode == "ignore":
        return
    if exists and (mode == "error" or old and old.query):
        raise already_exists(wanted if wanted.name else Table("delta", fs.shown(root)))
    if not exists and mode == "replace":
        raise not_found(wanted.parts if wanted.name else ("delta", fs.shown(root)))
    if old and not old.is_delta:
        text = f"The format of the existing table {quoted(*old.parts)} is {old.format}. Drop it, or CONVERT TO DELTA."
        raise analysis_error("", text)
    if old and catalog.home(old) != root:
        raise analysis_error(
            "", f"The location of the existing table {quoted(*old.parts)} is {catalog.home(old)}, not {root}."
        )
    catalog.store.check_outside(root)
    _commit(session, root, wanted, rows, mode)
    if wanted.name and not old:
        record = Table(wanted.database, wanted.name, format="delta", location=wanted.location, comment=wanted.comment)
        try:
            catalog.store.add_table(record)
        except FileExistsError:
            if mode == "error":
                raise already_exists(wanted) from None
