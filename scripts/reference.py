#!/usr/bin/env python3
"""Writes docs/reference/commands.md from the programs' help, and keys.md from conf/*-default.xml."""

import argparse
import os
import re
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
NAME_COLUMNS = slice(2, 26)
# The help of these commands is printed by Java, and is left out of the page.
WITHOUT_HELP = ("distcp", "fetchdt", "classpath", "bench")
SHARED_OPTIONS = re.compile(r"(?s)\n+Generic options supported are:.*?\[commandOptions\]\n")


def help_of(programs: Path, words: list[str]) -> str:
    environment = {"PATH": os.environ["PATH"], "COLUMNS": "120", "TUSK_CONF_DIR": str(ROOT / "conf")}
    result = subprocess.run(
        [programs / "tusk", *words], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    )
    return SHARED_OPTIONS.sub("\n", result.stdout).strip("\n")


def usage_of(programs: Path, command: str) -> str:
    """Returns a command's usage text. Some of Hadoop's commands accept only -help, and some print an error first."""
    usage = help_of(programs, [*command.split(), "--help"])
    if not usage.lower().startswith("usage"):
        usage = help_of(programs, [*command.split(), "-help"])
    return usage[max(0, usage.lower().find("usage")) :]


def section(title: str, summary: str, usage: str) -> str:
    return f"### {title}\n{summary}\n" + (f"```text\n{usage}\n```\n" if usage else "")


def without_options_of(submit: str, usage: str) -> str:
    """Removes the options of `tusk submit` from `usage`, because the Python commands share most of them."""
    shared = set(re.split(r"\n(?=  -)", submit))
    own = [entry for entry in re.split(r"\n(?=  -)", usage.partition("\n\n")[2]) if entry not in shared]
    return "\n".join([*own, "  and those of tusk submit"])


def commands_page(programs: Path) -> str:
    listing, _, daemons = help_of(programs, ["help"]).partition("\ndaemons")
    parts = [
        "# Commands\n\nThis page is generated from the commands' help by `scripts/reference.py`.\n\n"
        "`hdfs X` and `hadoop X` are `tusk X`; `yarn X` is `tusk yarn X`, and `mapred X` is `tusk mapred X`.\n"
        "Most commands take Hadoop's generic options `-D key=value`, `-conf FILE`, `-fs URI` and `-jt HOST:PORT`.\n"
    ]
    submit = help_of(programs, ["submit", "--help"])
    seen = set()
    for line in filter(None, listing.splitlines()[1:]):
        if not line.startswith(" "):
            parts.append(f"## {line.removesuffix(':')}\n")
            continue
        name = line[NAME_COLUMNS].strip()
        summary = line[NAME_COLUMNS.stop :].strip()
        usage = ""
        if name not in WITHOUT_HELP and summary not in seen and not summary.startswith(("the same", "not supported")):
            usage = usage_of(programs, name)
        if name != "submit" and "--executor-memory" in usage:
            usage = without_options_of(submit, usage)
        seen.add(summary)
        parts.append(section(name, f"{summary[0].upper()}{summary[1:]}.", usage))
    parts.append("## Daemons\n")
    parts.append(section("In the background", "", help_of(programs, ["--daemon", "start", "all", "--help"])))
    parts += [section(name, "", help_of(programs, [name, "--help"])) for name in daemons.splitlines()[1].split()]
    return "\n".join(parts)


def keys_page() -> str:
    page = (
        "# Configuration keys\n\nThis page is generated from the code's tables by `scripts/reference.py`.\n\n"
        "Set a key in a site file, or with `-D key=value`. Spark's keys are in [python.md](../python.md) and "
        "[sql.md](sql.md), and the `stream.*` keys in [hadoop-streaming.md](../hadoop-streaming.md).\n"
    )
    for part in ("core", "hdfs", "yarn", "mapred"):
        rows = []
        for key in ElementTree.parse(ROOT / f"conf/{part}-default.xml").iter("property"):
            default = key.findtext("value", "").replace("|", "\\|").replace("\t", "\\t")
            meaning = re.sub(r"[|*<_]", r"\\\g<0>", key.findtext("description", ""))
            rows.append(f"| `{key.findtext('name')}` | {default and f'`{default}`'} | {meaning} |\n")
        page += f"\n## {part}-site.xml\n\n| key | default | meaning |\n|---|---|---|\n" + "".join(sorted(rows))
    return page


def words_of(page: str) -> set[str]:
    """Returns the set of words in `page`, to compare help texts that Python versions lay out differently."""
    return set(re.findall(r"[\w.-]+", page)) - {"optional", "arguments", "options"}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder bin of a build")
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if a page is out of date")
    given = parser.parse_args()
    for name, page in {"commands": commands_page(given.programs), "keys": keys_page()}.items():
        file = ROOT / f"docs/reference/{name}.md"
        if not given.check:
            file.write_text(page)
        stored = file.read_text()
        is_same = stored == page
        if name == "commands":
            is_same = list(map(words_of, stored.split("\n### "))) == list(map(words_of, page.split("\n### ")))
        if not is_same:
            sys.exit(f"{file} is out of date: run scripts/reference.py {given.programs}")


if __name__ == "__main__":
    main()
