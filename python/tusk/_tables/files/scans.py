"""Files as the source of a plan. Tusk's own readers read them, except that the engine reads large Parquet files
itself."""

import functools
import itertools
import pickle
import time
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

import pyarrow as pa
from pyspark.errors import PySparkException
from pyspark.sql import types as T

from tusk._fs import file_systems, stream_logs
from tusk._fs.s3 import access as s3_access
from tusk._properties import is_true
from tusk._pyspark.errors import analysis_error, quoted, refusal, replaced_input
from tusk._tables.files import locality
from tusk._tables.files.host import Host
from tusk._tables.files.listing import (
    DECLARED_COLUMNS,
    GLOB,
    File,
    Listing,
    PartitionTest,
    find_roots,
    list_files,
    plan_splits,
)
from tusk._tables.files.locality import Part
from tusk._tables.files.readers import POSITIONS_PER_PARTITION, Reader, Run, pickled_result, reading_ahead
from tusk._tables.formats import WITH_COLUMN_NAMES, format_of, streams
from tusk._tables.formats.base import OF_RDD, ORC_BY_POSITION, Format, Split
from tusk._tables.formats.nesting import check_depth
from tusk._tables.plan import data_types as D
from tusk._tables.plan import nodes
from tusk._tables.plan.expressions import Column, Expr, call, joined, literal, name_of, new_column, numbers, plain_cast
from tusk._tables.plan.nodes import ScanTask, Source
from tusk._tables.sources import INLINE_BYTES, Memory

SEARCH_SECONDS = 20  # The time limit for finding a damaged file.
_FEW_FILES = 8


class _Calls(Source):
    """A source that calls a function for each group of splits, for example to infer the schema of a large input in
    parallel."""

    schema = T.StructType().add("result", D.BINARY)

    def __init__(self, function: Callable[[Run], Any], runs: Sequence[Run]) -> None:
        self._function, self._runs = function, runs

    def describe(self) -> str:
        return "InferSchema"

    def size(self) -> int:
        return sum(split.length for run in self._runs for split in run)

    def tasks(self, scan: nodes.Scan, needed: frozenset[int], filters: Sequence[Expr], query: Any) -> list[ScanTask]:
        name = name_of(scan.outputs[0].number)
        reads = [partial(pickled_result, self._function, name, at, run) for at, run in enumerate(self._runs)]
        return _beside_blocks(reads, self._runs, query.on_workers)


def _beside_blocks(reads: Sequence[Callable[[], Any]], runs: Sequence[Run], on_workers: bool) -> list[ScanTask]:
    asks = on_workers and locality.is_worth_asking([split for run in runs for split in run])
    blocks = locality.Blocks()
    return [
        ScanTask(read, blocks.best_hosts(run) if asks else (), sum(split.length for split in run))
        for read, run in zip(reads, runs)
    ]


def _are_worth_checking(parts: Sequence[tuple[int, Part]]) -> bool:
    """Returns whether the files are few or large enough that a direct read saves more than the look at their
    footers."""
    splits = [split for _, part in parts for split, _ in part]
    return sum(split.length for split in splits) > max(len(splits) - _FEW_FILES, 0) * INLINE_BYTES


class Files(Source):
    """A source that reads a set of files.

    For a path, the files are those that existed when the program called `read`. For a table, they are listed again for
    each query, in the folder that `locate` returns. A source whose old files were kept through an overwrite is
    "frozen", and is not listed again.
    """

    data_schema: T.StructType
    partition_schema: T.StructType
    has_files = True
    refreshes_caches = True  # Whether a write to the folder invalidates the caches that read this source.
    _keeps_given_order = False
    _has_immutable_files = False
    _last_choice: tuple[Any, Sequence[Expr], set[tuple]] = (None, (), set())  # The files, the tests, and what passed.

    def __init__(
        self,
        session: Host,
        format: str,
        uris: Sequence[str],
        options: Mapping[str, str],
        schema: T.StructType | None,
        locate: Callable[[], str] | None = None,
        partition_test: PartitionTest | None = None,
    ) -> None:
        self._session = session
        self.uris = list(uris)
        self._locate = locate
        self._partition_test = partition_test
        self._is_outdated = False
        # Objects that preserve this source's overwritten files for as long as they are alive.
        self.keepers: list[Any] = []
        self._options = s3_access.take_options(uris, options)
        if "basepath" in options:
            self._options["basepath"] = session.uri(options["basepath"])
        self._has_own_zone = "timezone" in self._options
        self._zone = self._options.setdefault("timezone", session.settings["spark.sql.session.timeZone"])
        if format.lower() == "orc":
            self._options.setdefault(ORC_BY_POSITION, session.settings.hadoop(ORC_BY_POSITION) or "false")
        declared = [name for name in self._options.get(DECLARED_COLUMNS, "").split("\0") if name]
        self._make_format = functools.partial(format_of, format, settings=self._format_settings())
        self.format: Format = self._make_format(self._options)
        self._given = given = None if schema is None else D.stored(schema, keep_udts=True)
        self._infers_partition_types = session.settings.is_on("sources.partitionColumnTypeInference.enabled")
        listing = self._listed(must_exist=not locate)
        # Remembered so that a table that is later renamed or dropped causes an error, rather than looking empty.
        self._had_folder = bool(locate) and all(map(file_systems.status, self.uris))
        self.partition_schema = (
            T.StructType([given[name] for name in declared]) if declared and given else listing.partition_schema
        )
        if given is None and D.contains(self.partition_schema, T.TimestampType):
            if D.session_timestamp(session.settings) != D.TIMESTAMP:
                raise refusal("Inferring times with spark.sql.timestampType=TIMESTAMP_NTZ")
        self._take(listing.files)
        fold = session.settings.fold
        whole = self._inferred() if given is None else given
        self.data_schema = T.StructType(
            [field for field in whole if fold(field.name) not in map(fold, self.partition_schema.names)]
        )
        fields = [*self.data_schema, *self.partition_schema]
        check_names([field.name for field in fields], fold)
        by_name = {fold(field.name): field for field in fields}
        # A partition column that is also stored in the files keeps its position, unless the program gave a schema.
        leading = whole if given is None or self._keeps_given_order else self.data_schema
        order = {name: at for at, name in enumerate(dict.fromkeys([*map(fold, leading.names), *by_name]))}
        self._output_places = [order[name] for name in by_name]
        self.schema = D.stored(T.StructType([by_name[name] for name in order]), keep_udts=True)
        self.format.check_readable(self.data_schema)
        self._check_settings()
        self.expansion = 1 if self.format.name in ("csv", "json", "text") else 4
        skips_files = self.format.ignores("Corrupt") or self.format.ignores("Missing")
        self.has_stable_rows = self.format.name in ("parquet", "orc") and not skips_files
        self.depends_on_columns = self.format.depends_on_columns(self.data_schema)

    def _format_settings(self) -> dict[str, str]:
        return dict(self._session.settings)

    def _check_settings(self) -> None:
        settings = self._session.settings
        uses = self.format.uses("reading", self.data_schema)
        uses += [f"{use} in hive" for use in uses if settings.is_hive]
        if is_true(settings.get("spark.sql.streaming.fileStreamSink.ignoreMetadata")):
            uses += ["reading a stream's output" for uri in self.uris if stream_logs.has_log(uri)]
        settings.require(*uses, options=self._options)

    def identity(self) -> object:
        paths = [file.entry.uri for file in self.files] if self.is_frozen else self.uris
        return paths, type(self.format), sorted(self._options.items()), self.schema

    @property
    def is_table(self) -> bool:
        return self._locate is not None

    @property
    def is_frozen(self) -> bool:
        return bool(self.keepers)

    def is_usable(self) -> bool:
        return not self._session.context._services.link.ended

    def paths(self) -> set[str]:
        """Returns the paths that the source was given, and the folders of its files."""
        return {*self.uris, *(file.entry.uri.rpartition("/")[0] for file in self.files)}

    def freeze(self, moved: Mapping[str, str], keeper: object) -> None:
        """Switches to the preserved copies of overwritten files. `moved` maps their old URIs to the new ones."""
        if any(file.entry.uri in moved for file in self.files):
            self._take([File(entry._replace(uri=moved.get(entry.uri, entry.uri)), row) for entry, row in self.files])
            self.keepers.append(keeper)

    def thaw(self) -> None:
        """Makes the next query list the files again, even if the source was frozen."""
        self.keepers = []
        self.invalidate()

    def _take(self, files: Sequence[File]) -> None:
        if files != getattr(self, "files", None):
            self.files = files
            self._direct_reads: Any = None
            self._parts = self._planned(files)

    def _planned(self, files: Sequence[File]) -> list[Part]:
        if OF_RDD in self._options:
            files = sorted(files, key=lambda file: (len(file.entry.uri), file.entry.uri))
            return [[(file.whole(), ())] for file in files]
        return plan_splits(files, self.format, self._session.context.defaultParallelism, self._session.settings)

    def refresh(self) -> None:
        listing = self._listed(must_exist=False)
        is_replaced = self.files and listing.files and set(self.files).isdisjoint(listing.files)
        if is_replaced and not self._finds_columns_in(listing):
            raise replaced_input(file_systems.shown(self.uris[0]))
        self._take(listing.files)
        self._is_outdated = False

    def invalidate(self) -> None:
        """Makes the next query list the files again. Listing is deferred so that it cannot fail the statement that
        changed them."""
        self._had_folder = False
        self._is_outdated = True

    def is_within(self, uri: str) -> bool:
        """Returns whether one of the source's paths, or a match of one of its patterns, is the folder `uri` or is
        inside it."""
        if any(f"{each}/".startswith(f"{uri}/") for each in self.uris):
            return True
        may_match = any(GLOB.search(each) and each.count("/") >= uri.count("/") for each in self.uris)
        return may_match and self._has_files_within(uri)

    def reads(self, uri: str) -> bool:
        """Like `is_within`, but also true if `uri` is a subfolder, such as a partition, that contains files of this
        source."""
        return self.is_within(uri) or self._has_files_within(uri)

    def overlaps(self, uri: str) -> bool:
        """Returns whether a new read of the source's paths could find files in the folder `uri`."""
        fixed_parts = [GLOB.split(each)[0] if GLOB.search(each) else f"{each}/" for each in self.uris]
        return self.is_within(uri) or f"{uri}/".startswith(tuple(fixed_parts))

    def _has_files_within(self, uri: str) -> bool:
        return any(f"{file.entry.uri}/".startswith(f"{uri}/") for file in self.files)

    def present_files(self) -> set[str]:
        """Returns the URIs of the files that a new read would find, plus those in unregistered partitions."""
        if self.is_table:
            _, roots = find_roots(self.uris, self._options, must_exist=False)
            return {leaf.uri for _, leaves in roots for leaf in leaves}
        return {file.entry.uri for file in self._listed(must_exist=False).files}

    def has_other_files(self) -> bool:
        """Returns whether a new read of the source's paths would find different files, or none."""
        listed = self._listed(must_exist=False).files
        return listed != self.files or not listed

    def follow_overwrite(self) -> None:
        """Called before this source's files are overwritten with rows read from it. If some files were replaced since
        they were listed and ignoreMissingFiles is on, the read would skip them, and the rows of their replacements
        would be lost. In that case the files are listed again."""
        if self.format.ignores("Missing") and not self._locate:
            if not set(self.files) <= set(self._listed(must_exist=False).files):
                self.invalidate()

    def _finds_columns_in(self, listing: Listing) -> bool:
        if listing.partition_schema.names != self.partition_schema.names:
            return False
        if self.format.name not in WITH_COLUMN_NAMES:
            return not listing.files[0].entry.name.endswith((".avro", ".orc", ".parquet"))
        if self._given is not None:
            return True
        splits = [split for part in self._planned(listing.files) for split, _ in part]
        fold = self._session.settings.fold
        stored = self.format.infer(splits, self._run) if splits else self.data_schema
        return set(map(fold, self.data_schema.names)) <= set(map(fold, stored.names))

    def _listed(self, must_exist: bool) -> Listing:
        try:
            return list_files(
                self.uris, self._options, self._given, must_exist, self._infers_partition_types, self._partition_test
            )
        except OSError as failure:
            raise streams.unreadable(", ".join(self.uris[:3]), failure) from None

    def raise_if_damaged(self) -> None:
        """Searches for a damaged Parquet file with Tusk's reader, because the engine's error may not name it. Footers
        are checked first, then data."""
        if self.format.name != "parquet" or any(map(file_systems.is_s3, self.uris)):
            return
        deadline = time.monotonic() + SEARCH_SECONDS
        for wanted in (range(0), range(len(self.data_schema))):
            for split in (split for part in self._parts for split, _ in part):
                for _ in self.format.read(split, self.data_schema, wanted):
                    if time.monotonic() > deadline:
                        return

    def _inferred(self) -> T.StructType:
        if splits := [split for part in self._parts for split, _ in part]:
            return self.format.infer(splits, self._run)
        if self.format.name == "text":
            return T.StructType().add("value", D.STRING)
        if self.files and self.format.name in ("csv", "json"):
            return T.StructType()
        raise analysis_error(
            "UNABLE_TO_INFER_SCHEMA",
            f"Unable to infer schema for {self.format.name}: {', '.join(self.uris)} has no files.",
        )

    def _run(self, function: Callable[[Run], Any], splits: Sequence[Split]) -> list[Any]:
        executor = self._session.executor
        function = partial(reading_ahead, function, s3_access.Access(self.uris))
        partition_of = {split: at for at, part in enumerate(self._parts) for split, _ in part}
        groups = itertools.groupby(splits, lambda split: partition_of.get(split, split))
        parts: list[Part] = [[(split, ()) for split in group] for _, group in groups]
        most_here = executor.small_bytes if executor.has_workers else 2 * executor.small_bytes
        is_large = sum(split.length for split in splits) > most_here
        runs = [[split for split, _ in part] for part in parts]
        if len(runs) == 1 or not is_large:
            return list(map(function, runs))
        calls = _Calls(function, runs)
        result = new_column(D.BINARY)
        scan = nodes.Compute(nodes.Scan(calls, [result], *(new_column(D.LONG) for _ in range(3))), [], nodes.Layout())
        found = dict(pickle.loads(each) for batch in executor.batches(scan, [result]) for each in batch[0].to_pylist())
        return [found[at] for at in range(len(runs))]

    def describe(self) -> str:
        return f"FileScan {self.format.name} {', '.join(map(file_systems.shown, self.uris[:3]))}{', ...' * (len(self.uris) > 3)}"

    def partitions(self) -> int:
        return max(len(self._parts), 1)

    def size(self) -> int:
        return sum(file.entry.size for file in self.files)

    def first_position(self, partition: Expr) -> Expr | None:
        # Row positions would have gaps if a filter later skipped some partition folders.
        if self.partition_schema.names:
            return None
        return call("*", D.LONG, plain_cast(partition, D.LONG), literal(POSITIONS_PER_PARTITION, D.LONG))

    def _follow_zone(self, zone: str) -> None:
        """Switches CSV and JSON parsing to the time zone that is set when the query runs, as in Spark. Partition values
        keep their zone."""
        if zone != self._zone and not self._has_own_zone and self.format.name in ("csv", "json"):
            self.format = self._make_format({**self._options, "timezone": zone})
            self._zone = zone

    def prepare(self, session: Host) -> None:
        self._follow_zone(session.settings["spark.sql.session.timeZone"])
        if self.is_frozen:
            return
        if self._locate:
            self.uris = [self._locate()]
            self._take(self._listed(must_exist=self._had_folder).files)
        elif self._is_outdated:
            self.refresh()

    def _outputs(self, scan: nodes.Scan) -> list[Column]:
        """Returns the scan's data columns, followed by its partition columns."""
        return [scan.outputs[at] for at in self._output_places]

    def _kept_values(self, scan: nodes.Scan, filters: Sequence[Expr]) -> set[tuple] | None:
        """Returns the partition values that pass `filters`, or None if these do not test them."""
        columns = self._outputs(scan)[len(self.data_schema) :]
        tests = [test for test in filters if test.columns and test.columns <= numbers(columns)]
        if not tests or not self.files:
            return None
        earlier_files, earlier_tests, kept = self._last_choice
        if earlier_files is self.files and earlier_tests == tests:
            return kept
        values = list({file.values: None for file in self.files})
        arrays = [pa.array(each, D.arrow_type(column.type)) for each, column in zip(zip(*values), columns)]
        table = pa.Table.from_arrays(arrays, self.partition_schema.names)
        folders = nodes.Scan(Memory(table, self.partition_schema), columns, scan.position, scan.partition, scan.file)
        try:
            passed = list(
                self._session.executor.batches(nodes.Filter(folders, joined("and", tests)), [scan.position], quiet=True)
            )
        except PySparkException:  # The query itself decides, since other conditions may keep that folder's rows away.
            if not any(test.may_fail for test in tests):
                raise
            return self._kept_values(scan, [test for test in tests if not test.may_fail])
        kept = {values[at] for batch in passed for at in batch[0].to_pylist()}
        self._last_choice = self.files, tests, kept
        return kept

    def _chosen(self, scan: nodes.Scan, filters: Sequence[Expr]) -> list[tuple[int, Part]]:
        """Returns (partition number, splits) pairs to read, omitting files whose partition values fail one of
        `filters`."""
        kept = self._kept_values(scan, filters)
        if kept is None:
            return list(enumerate(self._parts))
        chosen = ((at, [each for each in part if each[1] in kept]) for at, part in enumerate(self._parts))
        return [(at, splits) for at, splits in chosen if splits]

    def skipping(self, scan: nodes.Scan) -> str:
        if not self.partition_schema.names:
            return ""
        folders = len({file.values for file in self.files})
        kept = self._kept_values(scan, scan.hints)
        return f"reads {folders if kept is None else len(kept)} of {folders} folders"

    def _needed(self, scan: nodes.Scan, needed: frozenset[int]) -> tuple[list[int], list[Column]]:
        """Returns the indexes of the needed columns in the order that `Reader` uses, and these columns."""
        every = [*self._outputs(scan), scan.position, scan.partition, scan.file]
        for field, column in zip(self.data_schema, every):
            if column.number in needed:
                check_depth(field)
        places = [at for at, column in enumerate(every) if column.number in needed]
        return places, [every[at] for at in places]

    def tasks(self, scan: nodes.Scan, needed: frozenset[int], filters: Sequence[Expr], query: Any) -> list[ScanTask]:
        places, columns = self._needed(scan, needed)
        parts = self._chosen(scan, filters)
        read = self._reader(parts, places, [name_of(column.number) for column in columns])
        reads = [read.only(at) for at in range(len(parts))]
        found = _beside_blocks(reads, [[split for split, _ in part] for _, part in parts], query.on_workers)
        if not query.in_stages or not query.reads_directly or not self._suits_engine():
            return found
        as_files = partial(self._direct().planned, wanted=list(zip(columns, places)), as_split=True)
        return [
            task._replace(as_files=partial(as_files, [part])) if _are_worth_checking([part]) else task
            for task, part in zip(found, parts)
        ]

    def _reader(self, parts: Sequence[tuple[int, Part]], places: Sequence[int], names: Sequence[str]) -> Reader:
        return Reader(self, parts, places, names)

    def parquet_files(
        self, scan: nodes.Scan, needed: frozenset[int], in_order: bool, query: nodes.ScanContext
    ) -> nodes.ParquetFiles | None:
        if not query.reads_directly or not self._suits_engine():
            return None
        places, columns = self._needed(scan, needed)
        parts = self._chosen(scan, scan.hints)
        # With several threads, even a small table is worth reading directly, because the engine then knows its size
        # when it plans joins.
        is_tiny = query.threads == 1 and sum(split.length for _, part in parts for split, _ in part) <= INLINE_BYTES
        if is_tiny or not _are_worth_checking(parts):
            return None
        return self._direct().planned(parts, list(zip(columns, places)), in_order)

    def _direct(self) -> Any:
        from tusk._tables.files import direct_reads  # Imported late because it loads Arrow's Parquet library.

        if self._direct_reads is None:
            format: Any = self.format
            schemas = self.data_schema, self.partition_schema
            self._direct_reads = direct_reads.DirectReads(format, *schemas, self._has_immutable_files)
        return self._direct_reads

    def _suits_engine(self) -> bool:
        if self.format.name != "parquet" or self.format.finds_by_id(self.data_schema):  # type: ignore[attr-defined]
            return False
        return self.has_stable_rows and not any(map(file_systems.is_s3, self.uris))


def files_in(root: nodes.Node) -> list[Files]:
    """Returns the file sources of a plan."""
    scans = [node for node in nodes.all_nodes(root) if isinstance(node, nodes.Scan)]
    return [scan.source for scan in scans if isinstance(scan.source, Files)]


def check_names(names: Sequence[str], fold: Callable[[str], str]) -> None:
    seen: set[str] = set()
    for name in map(fold, names):
        if name in seen:
            raise analysis_error(
                "COLUMN_ALREADY_EXISTS",
                f"The column {quoted(name)} already exists. Choose another name or rename the existing column.",
            )
        seen.add(name)
