"""Implements spark.read.format("delta"): the latest version, an earlier one, or the change feed."""

import re
from collections.abc import Mapping, Sequence

from pyspark.sql import types as T

from tusk._delta import change_feed, schemas, targets
from tusk._delta.log.folder import log_of
from tusk._delta.log.snapshot import Snapshot
from tusk._delta.sources import DeltaFiles, LatestFiles, frame_of, inputs_of
from tusk._fs import delta_folders
from tusk._fs import file_systems as fs
from tusk._fs.s3 import access as s3_access
from tusk._pyspark.errors import analysis_error, error
from tusk._tables.analysis.frames import Frame
from tusk._tables.catalog.store import as_statement_failure
from tusk._tables.plan import data_types as D
from tusk._tables.session import Session

_WITH_VERSION = re.compile(r"(.*)@(?:[vV](\d+)|(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d{3}))", re.DOTALL)


def readable_table(root: str, schema: T.StructType | None) -> Snapshot:
    """Returns the latest version for a reader, which may have been given a schema."""
    delta_folders.check_none_above(root)
    table = log_of(root).existing()
    if not table.schema.fields:
        text = f"{table.name} has no columns yet. Write to it with the option mergeSchema."
        raise analysis_error("DELTA_READ_TABLE_WITHOUT_COLUMNS", text)
    if schema is not None and not D.same(D.stored(schema), D.stored(schemas.visible(table.schema))):
        text = f"The Delta table {table.name} has a schema of its own. Remove the call to schema()."
        raise analysis_error("DELTA_READ_SOURCE_SCHEMA_CONFLICT", text)
    return table


def _without_suffix(uri: str, options: dict[str, str]) -> str:
    """Moves the version or time of a path such as /table@v5 into the options."""
    found = _WITH_VERSION.fullmatch(uri)
    if not found or fs.status(uri):
        return uri
    if options.keys() & {"versionasof", "timestampasof"}:
        raise analysis_error("", f"A version is given both in the path {fs.shown(uri)} and as an option. Remove one.")
    if found[2]:
        options["versionasof"] = found[2]
    else:
        options["timestampasof"] = "{}-{}-{} {}:{}:{}.{}".format(*found.groups()[2:])
    return found[1]


@as_statement_failure()
def read(session: Session, uris: Sequence[str], options: Mapping[str, str], schema: T.StructType | None) -> Frame:
    if len(uris) != 1:
        text = "A Delta table is read from exactly one path. To read some of its partitions, use where()."
        raise error("IllegalArgumentException", "", text if uris else "'path' is not specified for the format delta.")
    options = s3_access.take_options(uris, options)
    root = _without_suffix(uris[0], options)
    table = readable_table(root, schema)
    if change_feed.is_wanted(options):
        return change_feed.read(session, table, options)
    version, time = options.get("versionasof"), options.get("timestampasof")
    if version is None and time is None:
        return frame_of(session, table, LatestFiles(session, table, options))
    table = targets.snapshot_as_of(session, log_of(root), version, time)
    return frame_of(session, table, DeltaFiles(session, table, inputs_of(table, table.files.values()), options))
