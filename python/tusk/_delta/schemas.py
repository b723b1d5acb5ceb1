"""The rules for a Delta table's columns: which data fits them, how they grow, and what the files call them."""

import itertools
import uuid
from collections.abc import Callable, Iterator
from typing import Any

from pyspark.sql import types as T

from tusk._delta.log import properties
from tusk._delta.log.snapshot import Snapshot
from tusk._pyspark.errors import analysis_error, quoted
from tusk._tables.formats import columns, udts
from tusk._tables.plan import data_types as D
from tusk._tables.syntax.type_names import parse_type

PHYSICAL_NAME, COLUMN_ID = "delta.columnMapping.physicalName", "delta.columnMapping.id"
GENERATED = "delta.generationExpression"
PARQUET_ID = "parquet.field.id"
CHANGE_TYPE = "_change_type"
FEED_COLUMNS = CHANGE_TYPE, "_commit_version", "_commit_timestamp"
_TYPES = columns.SCALARS | columns.NESTED | udts.TYPE_NAMES | {"void"}
_SMALL_INTEGERS = (D.BYTE, D.SHORT, D.INT)  # Parquet stores these alike, so a column can grow from one to the next.
_FORBIDDEN_IN_NAMES = set(" ,;{}()\n\t=")


def changed(field: T.StructField, **parts: Any) -> T.StructField:
    return T.StructField(**{**vars(field), **parts})


def with_fields(kind: Any, change: Callable[[T.StructField], T.StructField]) -> Any:
    """Returns a type in which `change` was applied to each struct field, to outer fields before inner ones."""
    if isinstance(kind, T.ArrayType):
        return T.ArrayType(with_fields(kind.elementType, change), kind.containsNull)
    if isinstance(kind, T.MapType):
        return T.MapType(with_fields(kind.keyType, change), with_fields(kind.valueType, change), kind.valueContainsNull)
    if not isinstance(kind, T.StructType):
        return kind
    return T.StructType([changed(field, dataType=with_fields(field.dataType, change)) for field in map(change, kind)])


def all_fields(kind: T.DataType) -> Iterator[T.StructField]:
    for struct in columns.types_within(kind):
        yield from struct if isinstance(struct, T.StructType) else ()


def find(struct: T.StructType, name: str) -> T.StructField | None:
    """Looks up a column or field. Delta's names never differ only in case."""
    return next((field for field in struct if field.name.lower() == name.lower()), None)


def _without(field: T.StructField, *prefixes: str) -> T.StructField:
    return changed(
        field, metadata={key: value for key, value in field.metadata.items() if not key.startswith(prefixes)}
    )


def visible(schema: T.StructType) -> T.StructType:
    """Returns the schema as a DataFrame has it."""
    plain = with_fields(D.stored(schema, keep_udts=True), lambda field: _without(field, "delta."))
    return T.StructType([changed(field, nullable=stored.nullable) for field, stored in zip(plain, schema)])


def of_data(schema: T.StructType) -> T.StructType:
    """Returns the columns that a table gets for a DataFrame's. All may be null."""
    return with_fields(D.stored(schema, keep_udts=True), lambda field: _without(field, "delta.", "spark.watermark"))


def for_log(schema: T.StructType) -> T.StructType:
    """Replaces CHAR and VARCHAR by STRING, and notes the declared type in the column's metadata."""

    def noted(field: T.StructField) -> T.StructField:
        if not D.contains(field.dataType, (T.CharType, T.VarcharType)):
            return field
        metadata = {**field.metadata, D.DECLARED_TYPE: field.dataType.simpleString()}
        return changed(field, dataType=D.stored(field.dataType, keep_udts=True), metadata=metadata)

    return T.StructType(list(map(noted, schema)))


def declared_type(field: T.StructField) -> T.DataType:
    """Returns the type to which a column's values are cast."""
    if text := field.metadata.get(D.DECLARED_TYPE):
        # A struct may have gained fields since.
        if D.same(D.stored(declared := parse_type(text)), field.dataType):
            return declared
    return visible(T.StructType([field]))[0].dataType


def physical(table: Snapshot) -> T.StructType:
    """Returns the schema as the table's files have it."""

    def mapped(field: T.StructField) -> T.StructField:
        return T.StructField(
            field.metadata[PHYSICAL_NAME], field.dataType, True, {PARQUET_ID: field.metadata[COLUMN_ID]}
        )

    return with_fields(D.stored(table.schema, keep_udts=True), mapped) if table.maps_columns else of_data(table.schema)


def without_inner_ids(schema: T.StructType) -> T.StructType:
    """Fields inside a column are found by their names, in either mode of column mapping."""
    plain = with_fields(schema, lambda field: _without(field, PARQUET_ID))
    return T.StructType([changed(column, dataType=other.dataType) for column, other in zip(schema, plain)])


def physical_partition_by(table: Snapshot) -> list[str]:
    names = dict(zip(table.schema.names, physical(table).names))
    return [names[name] for name in table.partition_by]


def with_mapping(schema: T.StructType, last_id: int, keeps_names: bool) -> tuple[T.StructType, int]:
    """Gives each new field an id and a name for the files. Returns the schema and the last id that is in use."""
    ids = itertools.count(last_id + 1)

    def mapped(field: T.StructField) -> T.StructField:
        if COLUMN_ID in field.metadata:
            return field
        name = field.name if keeps_names else f"col-{uuid.uuid4()}"
        return changed(field, metadata={**field.metadata, COLUMN_ID: next(ids), PHYSICAL_NAME: name})

    return with_fields(schema, mapped), next(ids) - 1


def merged(table: Any, data: Any, casts: bool = False, name: str = "") -> Any:
    """Returns the table's type with the fields that only the data has. Other differences are an error, unless the
    caller `casts` the data."""
    if isinstance(table, T.StructType) and isinstance(data, T.StructType):
        fields = []
        for field in table:
            if given := find(data, field.name):
                field = changed(field, dataType=merged(field.dataType, given.dataType, casts, field.name))
            fields.append(field)
        return T.StructType([*fields, *(field for field in data if not find(table, field.name))])
    if isinstance(table, T.ArrayType) and isinstance(data, T.ArrayType):
        return T.ArrayType(merged(table.elementType, data.elementType, casts, name), table.containsNull)
    if isinstance(table, T.MapType) and isinstance(data, T.MapType):
        key, value = (
            merged(table.keyType, data.keyType, casts, name),
            merged(table.valueType, data.valueType, casts, name),
        )
        return T.MapType(key, value, table.valueContainsNull)
    if table == D.NULL:
        return data
    if casts or table == data or data == D.NULL:
        return table
    if table in _SMALL_INTEGERS and data in _SMALL_INTEGERS:
        return max(table, data, key=_SMALL_INTEGERS.index)
    text = (
        f"Failed to merge fields '{name}' and '{name}': the table has {D.sql_name(table)}, and the data has "
        f"{D.sql_name(data)}. Cast the column, or overwrite the table with the option overwriteSchema."
    )
    raise analysis_error("DELTA_FAILED_TO_MERGE_FIELDS", text)


def _holds(wide: Any, narrow: Any) -> bool:
    if isinstance(wide, T.StructType) and isinstance(narrow, T.StructType):
        pairs = ((find(wide, field.name), field) for field in narrow)
        return all(found is not None and _holds(found.dataType, field.dataType) for found, field in pairs)
    if isinstance(wide, T.ArrayType) and isinstance(narrow, T.ArrayType):
        return _holds(wide.elementType, narrow.elementType)
    if isinstance(wide, T.MapType) and isinstance(narrow, T.MapType):
        return _holds(wide.keyType, narrow.keyType) and _holds(wide.valueType, narrow.valueType)
    return wide == narrow


def _with_both_names(table: Snapshot) -> T.StructType:
    """Returns a schema in which a field's name also includes its name in the files."""

    def renamed(field: T.StructField) -> T.StructField:
        in_files = field.metadata[PHYSICAL_NAME] if table.maps_columns else field.name
        return changed(field, name=f"{field.name}\0{in_files}")

    return with_fields(D.stored(table.schema, keep_udts=True), renamed)


def has_only_grown(older: Snapshot, newer: Snapshot) -> bool:
    """Returns whether each column of the older version is still in the newer one, with the same name and type."""
    is_partitioned_alike = physical_partition_by(older) == physical_partition_by(newer)
    return is_partitioned_alike and _holds(_with_both_names(newer), _with_both_names(older))


def check_distinct(schema: T.StructType) -> None:
    for struct in columns.types_within(schema):
        names = [name.lower() for name in struct.names] if isinstance(struct, T.StructType) else []
        if len(set(names)) < len(names):
            twice = next(name for name in names if names.count(name) > 1)
            text = f"Found duplicate column(s) in the data to save: {quoted(twice)}. Rename or drop one of them."
            raise analysis_error("DELTA_DUPLICATE_COLUMNS_FOUND", text)


def check_feed_names_are_free(table: Snapshot) -> None:
    for name in FEED_COLUMNS:
        if find(table.schema, name):
            text = f"{table.name} cannot have a change feed, because the feed adds its own column {name}. Rename yours."
            raise analysis_error("DELTA_TABLE_ALREADY_CONTAINS_CDC_COLUMNS", text)


def check_storable(table: Snapshot) -> None:
    check_distinct(table.schema)
    if table.is_on(properties.CHANGE_FEED):
        check_feed_names_are_free(table)
    columns.check_types("Delta", table.schema, _TYPES, frozenset(kind.typeName() for kind in D.INTERVALS))
    for field in () if table.maps_columns else all_fields(table.schema):
        if _FORBIDDEN_IN_NAMES.intersection(field.name):
            text = (
                f"The column name {quoted(field.name)} has one of the characters ' ,;{{}}()\\n\\t='. Rename the column, "
                "or set the table property delta.columnMapping.mode to name."
            )
            raise analysis_error("DELTA_INVALID_CHARACTERS_IN_COLUMN_NAMES", text)
    if table.partition_by and len(table.partition_by) == len(table.schema):
        raise analysis_error(
            "DELTA_CANNOT_USE_ALL_COLUMNS_FOR_PARTITION", "Cannot use all columns for partition columns."
        )
    if nested := [
        name for name in table.partition_by if isinstance(table.schema[name].dataType, (*D.NESTED, T.NullType))
    ]:
        text = f"{quoted(nested[0])} has a type that cannot be a partition column."
        raise analysis_error("DELTA_INVALID_PARTITION_COLUMN_TYPE", text)
