"""Runs SQL from a text, a file or a prompt, and prints the rows with tabs between their values."""

from __future__ import annotations

import contextlib
import sys
from typing import Any


def _run(spark: Any, statement: str) -> bool:
    """Returns whether it succeeded."""
    try:
        frame = spark.sql(statement)
        if spark.conf.get("spark.sql.cli.print.header", "false") == "true" and frame.columns:
            print("\t".join(frame.columns))
        for row in frame._text_rows():
            print("\t".join(row))
        sys.stdout.flush()
    except BrokenPipeError:
        raise
    except Exception as error:
        print("tusk sql:", " ".join(str(error).splitlines()), file=sys.stderr)
        return False
    return True


def run(script: str | None, database: str | None) -> int:
    """Returns the exit code. A script ends at its first error, and the prompt goes on."""
    from tusk.sql import SparkSession

    spark = SparkSession.builder.getOrCreate()
    spark.sql("SELECT 1")  # The first query finds the packages that the next import needs.
    from tusk._tables.syntax.tokens import is_blank, split_statements

    if database and not _run(spark, f"USE `{database.replace('`', '``')}`"):
        return 1
    if script is not None:
        return int(not all(_run(spark, text) for text in split_statements(script) if not is_blank(text)))
    at_terminal, pending = sys.stdin.isatty(), ""
    if at_terminal:
        with contextlib.suppress(ImportError):
            import readline  # noqa: F401
    while True:
        try:
            prompt = f"tusk-sql ({spark.catalog.currentDatabase()})> " if at_terminal else ""
            line = input(prompt if is_blank(pending) or not prompt else "> ".rjust(len(prompt)))
            *statements, pending = split_statements(f"{pending}{line}\n")
            for text in statements:
                if text.strip().lower() in ("quit", "exit"):
                    return 0
                if not is_blank(text):
                    _run(spark, text)
        except KeyboardInterrupt:
            if not at_terminal:
                raise
            pending = ""
            print()
        except EOFError:
            return 0 if is_blank(pending) else int(not _run(spark, pending))
