"""What OPTIMIZE reports in its result and in the table's history, under Spark's names."""

from typing import Any, NamedTuple

from tusk._delta.log import properties
from tusk._delta.log.data_files import DataFile, now_ms
from tusk._delta.transaction import Transaction
from tusk._tables.analysis.frames import Frame

_SIZES = "struct<min: bigint, max: bigint, avg: double, totalFiles: bigint, totalSize: bigint>"
_TOTALS = "struct<num: bigint, size: bigint>"
_CLUSTERED_TOTALS = "struct<numFiles: bigint, size: bigint>"
_Z_ORDER = (
    f"struct<strategyName: string, inputCubeFiles: {_TOTALS}, inputOtherFiles: {_TOTALS}, inputNumCubes: bigint, "
    f"mergedFiles: {_TOTALS}, numOutputCubes: bigint, mergedNumCubes: bigint>"
)
_CLUSTERING = (
    f"struct<inputZCubeFiles: {_CLUSTERED_TOTALS}, inputOtherFiles: {_CLUSTERED_TOTALS}, inputNumZCubes: bigint, "
    f"mergedFiles: {_CLUSTERED_TOTALS}, numOutputZCubes: bigint>"
)
_AUTO_COMPACTION = (
    "struct<maxClusterActiveParallelism: bigint, minClusterActiveParallelism: bigint, "
    "maxSessionActiveParallelism: bigint, minSessionActiveParallelism: bigint>"
)
_VECTORS = "struct<numDeletionVectorsRemoved: bigint, numDeletionVectorRowsRemoved: bigint>"


class Work(NamedTuple):
    began_ms: int
    considered_files: int
    partitions: int
    bins: int
    is_z_order: bool


def _bytes(files: list[DataFile]) -> int:
    return sum(file.size for file in files)


def _sizes(files: list[DataFile]) -> tuple[Any, ...]:
    sizes = [file.size for file in files]
    return min(sizes, default=None), max(sizes, default=None), sum(sizes) / max(len(sizes), 1), len(sizes), sum(sizes)


def _deleted_rows(files: list[DataFile]) -> list[int]:
    """Returns the number of rows in each deletion vector."""
    return [file.deletion_vector["cardinality"] for file in files if file.deletion_vector]


def for_history(change: Transaction) -> dict[str, int]:
    metrics = {
        "numRemovedFiles": len(change.removed),
        "numRemovedBytes": _bytes(change.removed),
        "numAddedFiles": len(change.added),
        "numAddedBytes": _bytes(change.added),
        "numDeletionVectorsRemoved": len(_deleted_rows(change.removed)),
    }
    if sizes := sorted(file.size for file in change.added):
        metrics |= {f"p{percent}FileSize": sizes[len(sizes) * percent // 100] for percent in (25, 50, 75)}
        metrics |= {"minFileSize": sizes[0], "maxFileSize": sizes[-1]}
    return metrics


def result(change: Transaction, work: Work) -> Frame:
    """The fields of features that Tusk lacks are null or zero, as they are in Spark without these features."""
    added, removed = change.added, change.removed
    totals = len(removed), _bytes(removed)
    z_order = ("all", (0, 0), totals, 0, totals, work.bins, None) if work.is_z_order else None
    deleted_rows = _deleted_rows(removed)
    columns = len(change.table.schema)
    indexed = properties.indexed_columns(change.table)
    fields: list[tuple[str, str, Any]] = [
        ("numFilesAdded", "bigint", len(added)),
        ("numFilesRemoved", "bigint", len(removed)),
        ("filesAdded", _SIZES, _sizes(added)),
        ("filesRemoved", _SIZES, _sizes(removed)),
        ("partitionsOptimized", "bigint", work.partitions),
        ("zOrderStats", _Z_ORDER, z_order),
        ("clusteringStats", _CLUSTERING, None),
        ("numBins", "bigint", work.bins),
        ("numBatches", "bigint", 1),  # All bins are committed together.
        ("totalConsideredFiles", "bigint", work.considered_files),
        ("totalFilesSkipped", "bigint", work.considered_files - len(removed)),
        ("preserveInsertionOrder", "boolean", False),
        ("numFilesSkippedToReduceWriteAmplification", "bigint", 0),
        ("numBytesSkippedToReduceWriteAmplification", "bigint", 0),
        ("startTimeMs", "bigint", work.began_ms),
        ("endTimeMs", "bigint", now_ms()),
        ("totalClusterParallelism", "bigint", change.session.default_parallelism()),
        ("totalScheduledTasks", "bigint", 0),
        ("autoCompactParallelismStats", _AUTO_COMPACTION, None),
        ("deletionVectorStats", _VECTORS, (len(deleted_rows), sum(deleted_rows)) if deleted_rows else None),
        ("numTableColumns", "bigint", columns),
        ("numTableColumnsWithStats", "bigint", columns if indexed is None else min(indexed, columns)),
    ]
    declared = ", ".join(f"{name}: {kind}" for name, kind, _ in fields)
    metrics = tuple(value for _, _, value in fields)
    return change.session.local_frame([(change.table.name, metrics)], f"path string, metrics struct<{declared}>")
