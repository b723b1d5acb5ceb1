"""Columns of dates and timestamps in CSV and JSON, under a program's options. Common forms stay inside Arrow."""

from __future__ import annotations

import datetime as dt
import functools
from collections.abc import Callable

import pyarrow as pa
import pyarrow.compute as pc

from tusk._tables.errors import refusal
from tusk._tables.formats import time_patterns
from tusk._tables.formats.columns import concatenated, mapped, only, patched
from tusk._tables.formats.options import Options, bad_option
from tusk._tables.formats.time_patterns import DAY, SECOND, Pattern

WALL_CLOCK, INSTANT = pa.timestamp("us"), pa.timestamp("us", "UTC")
# Arrow knows the rules of time zones only until 2037.
_COMMON_DAY = r"^(19\d\d|20[012]\d|203[0-6])-\d\d-\d\d"
_COMMON_TIME = r"[ T]([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d{1,6})?"
_COMMON_DAYS = -25567, 24000
_ISO_PATTERNS = {
    "yyyy-MM-dd HH:mm:ss": r" \d\d:[0-5]\d:[0-5]\d$",
    "yyyy-MM-dd'T'HH:mm:ss": r"T\d\d:[0-5]\d:[0-5]\d$",
}


def is_time(kind: pa.DataType) -> bool:
    return pa.types.is_date32(kind) or pa.types.is_timestamp(kind)


class Times:
    def __init__(self, options: Options) -> None:
        options.refuse_other_than("locale", "en-us", "en", "us")
        name = options.text("timeZone", options.setting("session.timeZone", "UTC"))
        zone = time_patterns.zone_of(name)
        if zone is None:
            raise bad_option(f"The timezone: {name} is invalid. Use a region such as Europe/Paris.", "INVALID_TIMEZONE")
        self.zone: dt.tzinfo = zone
        names = {pa.date32(): "dateFormat", INSTANT: "timestampFormat", WALL_CLOCK: "timestampNTZFormat"}
        self.patterns = {kind: options.get(name) for kind, name in names.items()}
        fallback = "enableDateTimeParsingFallback"
        self._fallback = None if options.get(fallback) is None else options.flag(fallback)
        self._is_legacy = options.setting("legacy.timeParserPolicy", "").upper() == "LEGACY"
        self._infers_wall_clock = options.setting("timestampType", "").upper() == "TIMESTAMP_NTZ"

    def check_inferred(self) -> None:
        """Is called when inference has found a date or a timestamp."""
        if self._infers_wall_clock:
            raise refusal("Inferring times with spark.sql.timestampType=TIMESTAMP_NTZ")
        self._check_policy()

    def _check_policy(self) -> None:
        if self._is_legacy:
            raise refusal("Parsing times in CSV or JSON with spark.sql.legacy.timeParserPolicy=LEGACY")

    def parser(self, kind: pa.DataType, inferring: bool = False) -> Callable[[str], int | None]:
        """The function returns None for an invalid text. Inference is stricter than reading."""
        text = self.patterns[kind]
        if not inferring or text is not None:
            self._check_policy()
        lenient: Callable[[str], int | None]
        strict: Callable[[str], int | None]
        if kind == pa.date32():
            lenient, strict = time_patterns.parse_date, Pattern(text or "yyyy-MM-dd").parse_date
        else:
            zone = self.zone if kind == INSTANT else None
            lenient = functools.partial(time_patterns.parse_timestamp, zone=zone)
            strict = lenient if text is None else functools.partial(Pattern(text).parse_timestamp, zone=zone)
        if inferring or kind == WALL_CLOCK or not (text is None if self._fallback is None else self._fallback):
            return strict
        return lambda value: result if (result := strict(value)) is not None else lenient(value.replace("GMT", "", 1))

    def parse_common(self, texts: pa.Array, kind: pa.DataType) -> pa.Array:
        """Gives nulls for all that is not in the form of ISO 8601, and may do so for any other value."""
        pattern = self.patterns[kind]

        def cast(expression: str, target: pa.DataType) -> pa.Array:
            return only(texts, pc.match_substring_regex(texts, expression)).cast(target)

        try:
            if kind == pa.date32() and pattern in (None, "yyyy-MM-dd"):
                return cast(r"^\d{4}-\d\d-\d\d$", kind)
            if kind != pa.date32() and (pattern is None or pattern in _ISO_PATTERNS):
                result = cast(_COMMON_DAY + (_ISO_PATTERNS[pattern] if pattern else f"({_COMMON_TIME})?$"), WALL_CLOCK)
                if kind == INSTANT:
                    result = self._instants(result)
                    if pattern is None and result.null_count > texts.null_count:
                        zoned = cast(rf"{_COMMON_DAY}{_COMMON_TIME}(Z|[+-](0\d|1[0-7]):[0-5]\d)$", INSTANT)
                        result = pc.coalesce(result, zoned)
                return result
        except pa.ArrowInvalid:  # There is a day such as February 30, or Arrow lacks the zone.
            pass
        return pa.nulls(len(texts), kind)

    def _instants(self, wall: pa.Array) -> pa.Array:
        if isinstance(self.zone, dt.timezone):
            return pc.subtract(wall, self.zone.utcoffset(None)).cast(INSTANT)
        early, late = (
            pc.assume_timezone(wall, str(self.zone), ambiguous="earliest", nonexistent=choice).cast(INSTANT)
            for choice in ("earliest", "latest")
        )
        return only(early, pc.equal(early, late))

    def parse(self, texts: pa.Array, kind: pa.DataType) -> pa.Array:
        parser, result = self.parser(kind), self.parse_common(texts, kind)
        return patched(result, pc.and_(result.is_null(), texts.is_valid()), texts, parser)

    def format(self, array: pa.Array) -> pa.Array:
        text, is_date = self.patterns[array.type], array.type == pa.date32()
        numbers = array.view(pa.int32() if is_date else pa.int64())
        function: Callable[[int], str]
        if is_date:
            function = Pattern(text or "yyyy-MM-dd").format_date
        else:
            zone = self.zone if array.type == INSTANT else None
            pattern = Pattern(text or "yyyy-MM-dd'T'HH:mm:ss.SSS[XXXXX]")
            function = functools.partial(pattern.format_timestamp, zone=zone)
        if text is not None:
            return mapped(numbers, function, pa.string())
        first, last = (days * (1 if is_date else DAY) for days in _COMMON_DAYS)
        is_common = pc.and_(pc.greater_equal(numbers, first), pc.less(numbers, last))
        common = only(array, is_common)
        texts = common.cast(pa.string()) if is_date else self._iso_texts(common)
        return patched(texts, pc.invert(is_common), numbers, function)

    def _iso_texts(self, array: pa.Array) -> pa.Array:
        wall, suffix = array.view(WALL_CLOCK), ""
        if array.type == INSTANT:
            if isinstance(self.zone, dt.timezone):
                wall = pc.add(wall, self.zone.utcoffset(None))
            else:
                wall = pc.local_timestamp(array.view(pa.timestamp("us", str(self.zone))))
            offsets = pc.subtract(wall.view(pa.int64()), array.view(pa.int64()))
            suffix = mapped(offsets, lambda micros: time_patterns.offset_text(micros // SECOND), pa.string())
        texts = pc.binary_replace_slice(pc.binary_replace_slice(wall.cast(pa.string()), 23, 26, ""), 10, 11, "T")
        return concatenated(texts, suffix)
