"""The tables of docs/performance.md and of the README, made from bench/results.

Only what is between a pair of marking comments is replaced; all else in the documents is their authors'.
"""
import json
import pathlib
import re
from collections.abc import Callable, Container, Iterable
from typing import Any

Result = dict[str, Any]  # one line of bench/results

FIGURES = re.compile(r"(<!-- figures: (?P<names>[a-z0-9_ ]+) -->\n).*?(<!-- end of figures -->\n)", re.DOTALL)
# The benchmarks whose headline rows the README shows, in this order.
HEADLINES = ["idle_cluster", "listing", "transfer", "word_count", "regression", "everyday"]


def amount(value: float, unit: str) -> str:
    if unit == "s" and value < 1:
        value, unit = value * 1000, "ms"
    number = f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"
    return f"{number}{unit}" if unit == "/s" else f"{number} {unit}"


def markdown(header: list[str], lines: Iterable[list[str]]) -> str:
    return "".join(f"| {' | '.join(cells)} |\n" for cells in [header, ["---"] * len(header), *lines])


def cells(row: dict[str, Any], above: dict[str, Any]) -> dict[str, str]:
    """By column. A figure that the row above has shown is not shown again."""
    def figure(key: str, label: str = "") -> str:
        if key not in row:
            return ""
        return "as above" if row[key] == above.get(key) else amount(row[key], row["unit"]) + label

    target = ""
    if "met" in row:
        bound = f"ratio {row['ratio_at_most']:g}" if "ratio_at_most" in row else amount(row["at_most"], row["unit"])
        target = f"{bound}: {'met' if row['met'] else '**missed**'}"
    return {
        "what": row["what"] + (f" ({row['note']})" if "note" in row else ""),
        "Tusk": figure("figure"),
        "Hadoop": figure("hadoop"),
        "Spark": figure("spark"),
        "reference": figure("reference", f": {row.get('reference_is')}"),
        "ratio": f"{row['ratio']:.2f}" if "ratio" in row else "",
        "target": target,
    }


def table(found: Result, hidden: Container[str] = ()) -> str:
    """Leaves out the hidden columns and those that no row fills."""
    lines = [cells(row, above) for row, above in zip(found["rows"], [{}, *found["rows"]])]
    header = [column for column in lines[0] if column not in hidden and any(line[column] for line in lines)]
    return (f"\n`bench/run {found['bench']}` ({found['runs']}): {found['question']}\n\n"
            + markdown(header, ([line[column] for column in header] for line in lines)))


def published_table(found: Result) -> str:
    """Targets and comparisons with older commits are for developers, who see them on the terminal."""
    return table(found, ("target", "reference", "ratio") if found["bench"] == "build_time" else ("target",))


def origins(results: Iterable[Result]) -> dict[tuple[str, str], list[Result]]:
    """The results by their commit and their machine in words."""
    groups: dict[tuple[str, str], list[Result]] = {}
    for found in sorted(results, key=lambda found: str(found["date"])):
        machine = "{cpu}, {cores} cores, {memory_gib} GiB, Linux {kernel}, {disk}".format(**found["machine"])
        groups.setdefault((found["commit"], machine), []).append(found)
    return groups


def days(results: list[Result]) -> str:
    first, last = (found["date"].split()[0] for found in (results[0], results[-1]))
    return str(first) if first == last else f"{first} to {last}"


def origin(results: list[Result]) -> str:
    """Says where the figures come from, and says so plainly if that is not one commit on one machine."""
    groups = origins(results)
    if not groups:
        return "Nothing has been measured yet.\n"
    if len(groups) == 1:
        [((commit, machine), group)] = groups.items()
        text = f"All tables of `bench/run` were measured at commit `{commit}` on one machine ({machine}), {days(group)}.\n"
    else:
        text = ("**These tables were measured at different commits or on different machines, so figures of different "
                "tables cannot be compared.**\n\n"
                + markdown(["commit", "machine", "date", "tables"],
                           ([f"`{commit}`", machine, days(group), ", ".join(found["bench"] for found in group)]
                            for (commit, machine), group in groups.items())))
    if any(commit.endswith("+") for commit, _ in groups):
        text += "\nA + after a commit means that the sources had changes that were not committed.\n"
    versions = sorted({f"{name} {version}" for found in results for name, version in found.get("stock", {}).items()})
    return text + (f"\nTusk was compared with {', '.join(versions)}.\n" if versions else "")


def headline(results: list[Result]) -> str:
    def line(row: dict[str, Any]) -> list[str]:
        duckdb = row.get("reference") if row.get("reference_is", "").startswith("DuckDB") else None
        figures = [row["figure"], row.get("hadoop"), row.get("spark"), duckdb]
        return [row["headline"], *("–" if figure is None else amount(figure, row["unit"]) for figure in figures)]

    lines = [line(row) for found in results for row in found["rows"] if "headline" in row]
    where = (f"Run by turns on one machine with {results[0]['machine']['cores']} cores" if len(origins(results)) == 1
             else "**The rows come from different commits or machines**")
    return (f"\n{markdown(['', 'Tusk', 'Hadoop', 'Spark', 'DuckDB'], lines)}\n"
            f"{where}; [docs/performance.md](docs/performance.md) has the method and more figures.\n")


def load_results(folder: pathlib.Path) -> dict[str, Result]:
    return {path.stem: json.loads(path.read_text()) for path in sorted(folder.glob("*.jsonl"))}


def between(text: str, marker: str, content: str) -> str:
    before, begin, rest = text.partition(f"<!-- {marker} -->\n")
    _, end, after = rest.partition(f"<!-- end of {marker} -->")
    if not end:
        raise ValueError(f"the comments <!-- {marker} --> and <!-- end of {marker} --> are missing")
    return before + begin + content + end + after


def with_tables(text: str, results: dict[str, Result]) -> str:
    def tables(match: re.Match[str]) -> str:
        return match[1] + "".join(published_table(results[name]) if name in results
                                  else f"\n`bench/run {name}`: not measured yet.\n"
                                  for name in match["names"].split()) + "\n" + match[3]

    missing = results.keys() - {name for match in FIGURES.finditer(text) for name in match["names"].split()}
    if missing:
        raise ValueError(f"no <!-- figures: ... --> comment names {', '.join(sorted(missing))}")
    return between(FIGURES.sub(tables, text), "origin", f"\n{origin(list(results.values()))}\n")


def rewrite(root: pathlib.Path, results: dict[str, Result]) -> None:
    """The README is left alone until all of its benchmarks have a result."""
    def change(name: str, changed: Callable[[str], str]) -> None:
        (root / name).write_text(changed((root / name).read_text()))

    change("docs/performance.md", lambda text: with_tables(text, results))
    if results.keys() >= set(HEADLINES):
        change("README.md", lambda text: between(text, "headline figures", headline([results[n] for n in HEADLINES])))
