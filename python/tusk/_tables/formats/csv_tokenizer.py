"""Cuts one record of CSV into fields, with all the habits of Spark's parser. csv_blocks.py is the fast way."""

from __future__ import annotations

import re

from tusk._tables.errors import refusal
from tusk._tables.formats.java_text import WHITE_SPACE
from tusk._tables.formats.options import Options, bad_option

_ESCAPES = {"t": "\t", "r": "\r", "b": "\b", "f": "\f", '"': '"', "'": "'", "\\": "\\", "u0000": "\0"}
_HANDLINGS = ("STOP_AT_DELIMITER", "STOP_AT_CLOSING_QUOTE", "BACK_TO_DELIMITER", "SKIP_VALUE", "RAISE_ERROR")


def delimiter_of(options: Options) -> str:
    text = options.text("sep", options.text("delimiter", ","))

    def unescape(found: re.Match) -> str:
        if found[1] not in _ESCAPES:
            raise bad_option(f"Unsupported special character for delimiter: {text}. A backslash is written twice.")
        return _ESCAPES[found[1]]

    if not text:
        raise bad_option("Delimiter cannot be empty.")
    return re.sub(r"\\(u0000|.?)", unescape, text)


class Tokenizer:
    def __init__(self, options: Options) -> None:
        self.delimiter = delimiter_of(options)
        self.quote, self.escape = options.character("quote", '"'), options.character("escape", "\\")
        self.escape_escape = options.character(
            "charToEscapeQuoteEscaping", "" if self.escape == self.quote else self.escape
        )
        self.trims_left = options.flag("ignoreLeadingWhiteSpace")
        self.trims_right = options.flag("ignoreTrailingWhiteSpace")
        self._handling = options.text("unescapedQuoteHandling", _HANDLINGS[0]).upper()
        if self._handling not in _HANDLINGS:
            raise bad_option(f"unescapedQuoteHandling must be one of {', '.join(_HANDLINGS)}.")
        if {self.quote, "\n", "\r"}.intersection(self.delimiter) - {"\0"}:
            raise refusal(f"The delimiter {self.delimiter!r}, which holds the quote or a line end,")
        delimiter = re.escape(self.delimiter)
        self._field_end = re.compile(rf"{delimiter}|\n|\Z")
        self._blanks = re.compile(rf"(?:(?!{delimiter})[\x00-\x09\x0b-\x20])*")
        self._ordinary = re.compile(f"[^{re.escape(self.quote + self.escape + self.escape_escape)}]*")

    @staticmethod
    def _matched(found: re.Match | None) -> re.Match:
        assert found, "These expressions also match an empty text."
        return found

    def _end_of_field(self, text: str, at: int) -> int:
        return self._matched(self._field_end.search(text, at)).start()

    def record(self, text: str, at: int = 0) -> tuple[list[str | None], int]:
        """Returns the fields from `at` on, and the position of the LF or the text's end that has ended the record.

        An empty field is None, unless it is in quotes.
        """
        fields: list[str | None] = []
        last_empty = None  # What an empty field at the input's end is; after some quoted fields Spark makes it "".
        while True:
            begin = at
            if self.trims_left:
                at = self._matched(self._blanks.match(text, at)).end()
            if text.startswith(self.quote, at):
                start, (value, at) = at, self._quoted(text, at + 1)
                fields.append(value)
                is_simple = len(self.delimiter) == 1 and text[start:at] == self.quote + value + self.quote
                last_empty = None if is_simple else ""
            elif at == len(text) and (at > begin or len(self.delimiter) > 1):
                fields.append(last_empty)
            else:
                start, at = at, self._end_of_field(text, at)
                # With a delimiter of several characters, Spark's parser repeats a quote that ends the input.
                repeats = len(self.delimiter) > 1 and at == len(text) and text.endswith(self.quote, start)
                fields.append(self._trimmed(text[start:at] + self.quote * repeats) or None)
                last_empty = last_empty if at == start else None
            if at >= len(text) or text[at] == "\n":
                return fields, at
            at += len(self.delimiter)

    def _trimmed(self, value: str) -> str:
        return value.rstrip(WHITE_SPACE) if self.trims_right else value

    def _quoted(self, text: str, at: int) -> tuple[str, int]:
        """`pending` is a quote or an escape character whose meaning the next character decides."""
        quote, escape = self.quote, self.escape
        value, pending, is_stray = "", "", False
        if at == len(text):
            return quote, at
        while at < len(text):
            letter = text[at]
            if pending == quote and letter not in (quote, escape):
                after = self._matched(self._blanks.match(text, at)).end()
                if self._field_end.match(text, after):
                    return value, after
                if self._handling not in _HANDLINGS[:2]:
                    raise refusal(f"unescapedQuoteHandling={self._handling} for the quote in {text[:at + 1][-40:]!r}")
                if after > at and len(self.delimiter) > 1:
                    raise refusal(f"With a delimiter of several characters, the stray quote in {text[:after][-40:]!r}")
                if self._handling == "STOP_AT_DELIMITER":  # The field is taken as it stands, up to the next delimiter.
                    end = self._end_of_field(text, after + 1)
                    # At the end of the input Spark's parser repeats a quote that follows blanks and another character.
                    repeats = after > at and end == len(text) and text[after] != quote == text[after + 1 : after + 2]
                    return self._trimmed(quote + value + quote + text[at:end] + quote * repeats), end
                value += quote + text[at:after] + text[after].strip(quote + escape)
                pending, is_stray, at = text[after], is_stray or after == at, after + 1
            elif letter not in (quote, escape):
                end = self._matched(self._ordinary.match(text, at)).end()
                value += (escape if pending == escape != "\0" else "") + text[at:end]
                pending, at = text[end : end + 1], min(end + 1, len(text))
            else:
                if letter == escape and pending == self.escape_escape != "\0":
                    value, pending = value + escape, ""
                elif pending == escape:
                    value, pending = value + (quote if letter == quote else escape), "" if letter == quote else letter
                elif pending == quote and letter == escape:
                    raise refusal(f"An escape character after an unescaped quote, as in {text[:at + 1][-40:]!r},")
                else:
                    value, pending = value + (quote if pending == quote else ""), letter
                at += 1
                if is_stray and self._field_end.match(text, at):
                    break
        return value, at
