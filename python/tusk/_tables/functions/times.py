"""Dates and timestamps."""

from __future__ import annotations

import re

from pyspark.sql import types as T

from tusk._tables.errors import refusal
from tusk._tables.functions.registry import Call, define, templates
from tusk._tables.plan import data_types as D
from tusk._tables.plan.expressions import Expr, literal, sail_cast
from tusk._tables.syntax.literals import interval_of_text
from tusk._tables.syntax.type_names import parse_type
from tusk._tables.value_text import text_of

templates({"datediff date_diff": "sail_datediff($0, $1)::int", "window_time": "$0.end - INTERVAL 1 MICROSECOND"})


@define("typed-literal")
def _typed_literal(c: Call) -> Expr:
    """Takes a literal of the client, or a type's name and a text."""
    value = c.args[0] if len(c.args) == 1 else sail_cast(c.args[1], parse_type(c.args[0].value))
    value = literal(c.resolver.constant(value), value.type)
    name = "TIME" if isinstance(value.type, T.TimeType) else D.sql_name(value.type)
    return value.but(label=f"{name} '{text_of(value.value, value.type, c.settings.zone)}'")


@define("to_date try_to_date to_timestamp try_to_timestamp to_timestamp_ltz to_timestamp_ntz")
def _parse_time(c: Call) -> Expr:
    kind = D.DATE if "date" in c.name else D.TIMESTAMP_NTZ if "ntz" in c.name else D.TIMESTAMP
    or_null, value = c.name.startswith("try") or not c.ansi, c.args[0]
    if len(c.args) == 1 or isinstance(value.type, D.DATETIMES):
        return c.cast(value, kind, or_null).but(nullable=True)
    if or_null and c.settings.get("spark.sql.legacy.timeParserPolicy", "").upper() == "LEGACY":
        raise refusal("Lenient parsing of times (spark.sql.legacy.timeParserPolicy=LEGACY)")
    pattern = c.args[1]
    if pattern.kind == "literal" and pattern.value:  # To Java, three letters mean a year of three digits or more.
        pattern = literal(re.sub(r"('[^']*')|(?<!y)yyy(?!y)", lambda match: match[1] or "yyyy", pattern.value))
    found = c.sail("try_to_timestamp" if or_null else "to_timestamp", c.cast(value, D.STRING), pattern)
    return c.cast(found, kind).but(nullable=True)


@define("unix_timestamp to_unix_timestamp")
def _unix_timestamp(c: Call) -> Expr:
    value = c.args[0] if c.args else c.sql("current_timestamp()")
    pattern = c.args[1] if len(c.args) > 1 else literal("yyyy-MM-dd HH:mm:ss")
    return c.sql("to_timestamp($0, $1)::bigint", value, pattern)


@define("timestamp_seconds")
def _timestamp_seconds(c: Call) -> Expr:
    return c.cast(c.args[0], D.TIMESTAMP)


@define("date_trunc")
def _date_trunc(c: Call) -> Expr:
    return c.cast(c.sail(c.name, *c.args), D.TIMESTAMP).but(nullable=True)


@define("window")
def _time_window(c: Call) -> Expr:
    """A row belongs to several windows if they slide, so this is a generator of structs."""
    micros = [interval_of_text(c.constant(at)) for at in range(1, len(c.args))]
    if not all(isinstance(each.type, T.DayTimeIntervalType) for each in micros):
        raise refusal("A time window of months")
    length = micros[0].value
    slide, start = (micros[1].value if len(micros) > 1 else length), (micros[2].value if len(micros) > 2 else 0)
    moment = c.sql("unix_micros($0)", c.cast(c.args[0], D.TIMESTAMP))
    starts = f"filter(transform(sequence({-(-length // slide) - 1}L, 0L, -1L), n -> $1 - n * {slide}L), s -> s + {length}L > $0)"
    window = f"named_struct('start', timestamp_micros(s), 'end', timestamp_micros(s + {length}L))"
    last = c.sql(f"$0 - pmod($0 - {start}L, {slide}L)", moment)
    return c.sql(f"explode(transform({starts}, s -> {window}))", moment, last).but(label="window", nullable=False)
