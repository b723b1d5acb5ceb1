"""Makes the table and the chart of docs/performance.md, and the README's table, from selected benchmark results."""

import math
from collections.abc import Iterator
from html import escape
from typing import Any, NamedTuple

from harness.figures import Result, amount, markdown, quotient, with_spread


class Line(NamedTuple):
    bench: str
    row: str  # The row's text in its benchmark begins with this.
    label: str
    is_in_readme: bool = False


# A dagger says that Hadoop's and Spark's times are mostly their start.
LINES = [
    Line("idle_cluster", "start of a cluster", "start a cluster of 3 workers †", True),
    Line("idle_cluster", "its memory", "memory of an idle cluster of 3 workers", True),
    Line("listing", "`dfs -ls /`, wall", "list a directory with `hdfs dfs -ls /` †", True),
    Line("transfer", "put of 1 GiB, replication 1", "copy a file of 1 GiB into HDFS, with one replica", True),
    Line("empty_jobs", "word count of one word, disk", "overhead of a job in disk mode (input: one word) †", True),
    Line("empty_jobs", "word count of one word, memory", "overhead of a job in memory mode (input: one word) †", True),
    Line("word_count", "word count of 256 MB", "count the words in 256 MB of text (Tusk's job is in C++)", True),
    Line("java_word_count", "word count", "count the words in 256 MB of text with an unchanged Hadoop jar", True),
    Line("regression", "an iteration as", "logistic regression: one pass over 5 million points in files", True),
    Line("regression", "an iteration over", "logistic regression: one pass over 5 million points in memory", True),
    Line("one_machine", "word count, one worker", "word count as an RDD program in C++"),
    Line("one_machine", "sort, one worker", "sort as an RDD program in C++"),
    Line("one_machine", "join, one worker", "join as an RDD program in C++"),
    Line("python", "word count of 256 MB", "word count of 256 MB in Python"),
    Line("everyday", "CSV with `inferSchema`", "SQL: read 100 MB of CSV, infer the column types and group", True),
    Line("tpch", "wall time on `local[2]`", "SQL: the 22 queries of TPC-H at scale 1"),
    Line("tpch", "wall time beside DuckDB", "SQL: the 22 queries of TPC-H at scale 1"),
    Line("training", "random forest", "train a random forest on 2 million rows"),
    Line("stream_batch", "100 rows", "streaming: process a batch of 100 rows"),
    Line("stream_batch", "groups updated", "streaming: groups updated per second"),
]
BENCHMARKS = list(dict.fromkeys(line.bench for line in LINES))
COLOURS = {"Hadoop": "#c98a00", "Spark": "#d1495b", "DuckDB": "#2a7fbf", "Polars": "#2a9d6f"}


class Comparison(NamedTuple):
    line: Line
    row: dict[str, Any]
    peer: str
    key: str  # The row has the peer's figure under it.


def comparisons(results: dict[str, Result]) -> Iterator[Comparison]:
    for line in LINES:
        row = next(row for row in results[line.bench]["rows"] if row["what"].startswith(line.row))
        for peer in COLOURS:
            if peer.lower() in row:
                yield Comparison(line, row, peer, peer.lower())
            elif peer in row.get("reference_is", ""):
                yield Comparison(line, row, peer, "reference")


def table(results: dict[str, Result]) -> str:
    lines = []
    label = ""
    for line, row, peer, key in comparisons(results):
        ours = ["", ""] if line.label == label else [line.label, with_spread(row, "figure")]
        lines.append([*ours, f"{peer}: {with_spread(row, key)}", f"{quotient(row, key):.2g}"])
        label = line.label
    return markdown(["what", "Tusk", "peer", "ratio"], lines)


def readme_table(results: dict[str, Result]) -> str:
    columns = ["Tusk", "Hadoop", "Spark", "DuckDB"]
    lines: dict[str, dict[str, str]] = {}
    for line, row, peer, key in comparisons(results):
        if line.is_in_readme:
            cells = lines.setdefault(line.label, {"Tusk": amount(row["figure"], row["unit"])})
            cells[peer] = amount(row[key], row["unit"])
    return markdown(
        ["", *columns], ([label, *(cells.get(column, "–") for column in columns)] for label, cells in lines.items())
    )


def chart(results: dict[str, Result]) -> str:
    """Returns an SVG picture with a bar for each ratio, on a logarithmic scale."""
    bars = list(comparisons(results))
    width, top, step = 900, 44, 20
    par_x, decade = 500, 110  # Where the ratio is 1, and the width of a factor of ten.
    height = top + step * len(bars) + 8
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" font-family="sans-serif" font-size="12">',
        f'<rect width="{width}" height="{height}" fill="white"/>',
        f'<text x="{par_x - 8}" y="16" text-anchor="end" font-weight="bold">the peer is better</text>',
        f'<text x="{par_x + 8}" y="16" font-weight="bold">Tusk is better, by a factor of</text>',
    ]
    for power in range(-1, 4):
        x = par_x + power * decade
        parts.append(f'<path d="M{x} {top - 6}V{height - 6}" stroke="{"#ddd" if power else "#555"}"/>')
        parts.append(f'<text x="{x}" y="{top - 10}" text-anchor="middle" fill="#555">{10 ** abs(power)}</text>')
    label = ""
    for place, (line, row, peer, key) in enumerate(bars):
        y = top + place * step
        length = -math.log10(quotient(row, key)) * decade
        factor = 10 ** (abs(length) / decade)
        if line.label != label:
            parts.append(f'<text x="8" y="{y + 12}">{escape(line.label.replace("`", ""))}</text>')
        label = line.label
        left = par_x + min(length, 0)
        parts.append(f'<rect x="{left:.0f}" y="{y}" width="{abs(length):.0f}" height="15" fill="{COLOURS[peer]}"/>')
        number = f"{factor:.0f}" if factor >= 10 else f"{factor:.1f}"
        parts.append(f'<text x="{par_x + max(length, 0) + 5:.0f}" y="{y + 12}">{peer}, {number}</text>')
    return "\n".join([*parts, "</svg>\n"])
