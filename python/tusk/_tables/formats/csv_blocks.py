"""Cuts a split of CSV into blocks of records, and those into columns of text.

A record is regular if it has the expected number of fields and only such quotes as Arrow's parser reads like Spark's.
Regular records go through Arrow and the others through the tokenizer.
"""

from __future__ import annotations

import codecs
import contextlib
import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.csv

from tusk._tables.errors import refusal
from tusk._tables.formats import streams
from tusk._tables.formats.base import Split
from tusk._tables.formats.columns import only
from tusk._tables.formats.csv_tokenizer import Tokenizer
from tusk._tables.formats.java_text import WHITE_SPACE
from tusk._tables.formats.options import Options, bad_option

_STAND_IN = "\x1f"  # It replaces a delimiter of several bytes, which Arrow's parser does not take.


class Fields(NamedTuple):
    columns: list[pa.Array]
    is_ragged: np.ndarray  # For each record, whether it has too few or too many fields.


class CsvBlocks:
    def __init__(self, options: Options) -> None:
        self.tokenizer = tokenizer = Tokenizer(options)
        self.is_multiline = options.flag("multiLine")
        self.separator, self._encoding = options.line_separator(), options.encoding()
        if self.separator and len(self.separator) > 2:
            raise bad_option("'lineSep' can contain only 1 character.")
        self._comment = options.character("comment", "").strip("\0")
        self.null_value, self._empty_value = options.text("nullValue", ""), options.text("emptyValue", "")
        self._most_characters = int(options.number("maxCharsPerColumn", -1))
        self._most_columns = int(options.number("maxColumns", 20480))
        self._delimiter = tokenizer.delimiter if len(tokenizer.delimiter.encode()) == 1 else _STAND_IN
        self.uses_arrow = (
            (tokenizer.quote + tokenizer.escape).isascii()
            and tokenizer.escape_escape in ("\0", tokenizer.escape)
            and self._delimiter not in ("\0", tokenizer.escape)
        )

    def records(self, split: Split) -> Iterator[pa.Array]:
        """Gives arrays of records, each with an LF at its end, without empty lines and comments."""
        blocks = self._multiline_records(split) if self.is_multiline else self._lines(split)
        return (records for records in blocks if len(records))

    def _with_line_feeds(self, block: bytes, separator: bytes, uri: str) -> bytes:
        if (
            separator != b"\n"
            and not self.is_multiline
            and block.count(b"\n") > block.count(separator) * (b"\n" in separator)
        ):
            raise refusal(f"A line feed within a line that ends with lineSep={self.separator!r}, as in {uri},")
        return block.replace(separator, b"\n")

    def _lines(self, split: Split) -> Iterator[pa.Array]:
        for block in streams.line_blocks(split, self.separator, self._encoding):
            if self.separator:
                block = self._with_line_feeds(block, self.separator.encode(), split.uri)
            offsets = streams.line_offsets(block)
            lines = streams.strings_at(block, offsets)
            if np.frombuffer(block, np.uint8)[offsets[:-1]].min() <= 32:
                lines = lines.filter(pc.match_substring_regex(lines, r"[^\x00-\x20]"))
            yield lines.filter(pc.invert(pc.starts_with(lines, self._comment))) if self._comment else lines

    def _multiline_records(self, split: Split) -> Iterator[pa.Array]:
        pieces = streams.chunks(split)
        if self._encoding != "utf-8":
            pieces = streams.transcoded(pieces, self._encoding)
        separator = self.separator.encode() if self.separator else None
        rest, waits_for = b"", 0
        for index, block in enumerate(streams.whole_lines(pieces, separator, split.uri)):
            if index == 0:
                block = block.removeprefix(codecs.BOM_UTF8)
                found = re.search(rb"\r\n?|\n", block)  # The first line end decides for the whole file.
                ending = separator or (found[0] if found else b"\n")
            rest += self._with_line_feeds(streams.valid_utf8(block), ending, split.uri)
            if len(rest) > min(waits_for, streams.MAX_RECORD_BYTES):
                records, rest = self._complete_records(rest)
                waits_for = 2 * len(rest)  # Otherwise a quote that is never closed would cost quadratic time.
                if len(rest) > streams.MAX_RECORD_BYTES:
                    raise streams.too_long(split.uri)
                yield records
        records, rest = self._complete_records(rest)
        yield records
        if rest:
            yield pa.array([rest.decode() + "\n"])

    def _complete_records(self, block: bytes) -> tuple[pa.Array, bytes]:
        """Returns the records that end in this block, and the bytes after them."""
        if self.uses_arrow and not (self._comment and self._comment.encode() in block):
            # If all the pieces are regular, then the line ends after an even number of quotes were the records' ends.
            offsets = streams.line_offsets(block)
            quotes = np.flatnonzero(np.frombuffer(block, np.uint8) == ord(self.tokenizer.quote))
            offsets = offsets[np.searchsorted(quotes, offsets) % 2 == 0]
            records, tail = streams.strings_at(block, offsets), block[offsets[-1] :]
            if self._delimiter == self.tokenizer.delimiter and not self._are_regular(records, "*").false_count:
                last, tail = self._tokenized_records(tail)
                return pa.concat_arrays([records.filter(pc.not_equal(records, "\n")), last]), tail
        return self._tokenized_records(block)

    def _tokenized_records(self, block: bytes) -> tuple[pa.Array, bytes]:
        text, at, records = block.decode(), 0, []
        while at < len(text):
            if text[at] in ("\n", self._comment):
                at = text.find("\n", at) + 1 or len(text)
                continue
            end = self.tokenizer.record(text, at)[1]
            if end >= len(text):
                break
            records.append(text[at : end + 1])
            at = end + 1
        return pa.array(records, pa.string()), text[at:].encode()

    def _are_regular(self, records: pa.Array, repeat: str) -> pa.Array:
        """`repeat` says in the form of regular expressions how many fields follow the first."""
        tokenizer = self.tokenizer
        delimiter, quote, escape = (rf"\x{ord(c):02x}" for c in (self._delimiter, tokenizer.quote, tokenizer.escape))
        doubled = f"|{quote}{quote}" if quote == escape else ""
        inside, plain = rf"(?:[^{quote}{escape}\r]{doubled})", rf"[^{delimiter}\r\n]"
        quoted, unquoted = f"{inside}*", rf"[^{delimiter}{quote}\r\n]{plain}*"
        if tokenizer.trims_left or tokenizer.trims_right:  # Whole columns are trimmed, which must spare quoted values.
            edge = rf"(?:[^{quote}{escape}\x00-\x20]{doubled})"
            quoted = f"{edge}(?:{inside}*{edge})?"
            blank = "".join(rf"\x{ord(c):02x}" for c in WHITE_SPACE if c not in self._delimiter + "\r\n")
            unquoted = rf"[{blank}]*(?:[^{delimiter}{quote}\x00-\x20]{plain}*)?"
        if self._delimiter != tokenizer.delimiter:  # The tokenizer knows what becomes of quotes in such fields.
            unquoted = unquoted.replace(plain, rf"[^{delimiter}{quote}\r\n]")
        field = f"(?:{quote}{quoted}{quote}|{unquoted})?"
        return pc.match_substring_regex(records.view(pa.binary()), rf"^{field}(?:{delimiter}{field}){repeat}\n$")

    def fields_of(self, record: str, uri: str) -> list[str | None]:
        fields, end = self.tokenizer.record(record if self.is_multiline else record[:-1])
        if end == len(record):  # A quote is open at the file's end, and the last LF is not the file's.
            fields = self.tokenizer.record(record[:-1])[0]
        self._check_limits(len(fields), 0, uri)
        return fields

    def _check_limits(self, columns: int, characters: int, uri: str) -> None:
        if columns > self._most_columns or 0 <= self._most_characters < characters:
            raise streams.unreadable(uri, "A record exceeds maxColumns or maxCharsPerColumn.", "MALFORMED_CSV_RECORD")

    def _by_arrow(self, data: bytes, width: int, wanted: Sequence[int]) -> list[pa.Array]:
        tokenizer, names = self.tokenizer, [str(index) for index in range(width)]
        table = pyarrow.csv.read_csv(
            pa.BufferReader(b"\n" + data if data.startswith(codecs.BOM_UTF8) else data),
            pyarrow.csv.ReadOptions(use_threads=False, block_size=len(data) + 2, column_names=names),
            pyarrow.csv.ParseOptions(
                delimiter=self._delimiter,
                quote_char=tokenizer.quote != "\0" and tokenizer.quote,
                newlines_in_values=self.is_multiline,
            ),
            pyarrow.csv.ConvertOptions(
                check_utf8=False,
                column_types=dict.fromkeys(names, pa.string()),
                null_values=[""],
                strings_can_be_null=True,
                quoted_strings_can_be_null=False,
                include_columns=[names[index] for index in wanted or [0]],
            ),
        )
        columns = [c.chunk(0) if c.num_chunks == 1 else c.combine_chunks() for c in table.columns[: len(wanted)]]
        for trims, trim in ((tokenizer.trims_left, pc.ascii_ltrim), (tokenizer.trims_right, pc.ascii_rtrim)):
            if trims:
                columns = [_without(trim(column, WHITE_SPACE), "") for column in columns]
        return columns

    def _regular_fields(
        self, records: pa.Array, width: int, wanted: Sequence[int]
    ) -> tuple[list[pa.Array], np.ndarray]:
        """Returns the columns of the regular records, and which records those are."""
        tokenizer, data = self.tokenizer, streams.joined_bytes(records)
        none = [pa.array([], pa.string())] * len(wanted), np.zeros(len(records), bool)
        if not self.uses_arrow or b"\0" in data:
            return none
        has_stand_in = self._delimiter != tokenizer.delimiter
        if has_stand_in:
            if _STAND_IN.encode() in data:
                return none
            records = pc.replace_substring(records, tokenizer.delimiter, _STAND_IN)
            data = streams.joined_bytes(records)
        if tokenizer.quote.encode() not in data and b"\r" not in data:
            with contextlib.suppress(pa.ArrowInvalid):  # A record has another number of fields.
                return self._by_arrow(data, width, wanted), np.ones(len(records), bool)
        is_regular = self._are_regular(records, f"{{{width - 1}}}" if width <= 1000 else "*")
        if has_stand_in or tokenizer.trims_left:  # The tokenizer knows what an empty last field after quotes is.
            quote, delimiter = (rf"\x{ord(letter):02x}" for letter in (tokenizer.quote, self._delimiter))
            ends_empty = pc.match_substring_regex(records, rf"{quote}{delimiter}[{delimiter}\x00-\x20]*\n$")
            is_regular = pc.and_not(is_regular, ends_empty)
        if is_regular.false_count:
            data = streams.joined_bytes(records.filter(is_regular))
        try:
            columns = self._by_arrow(data, width, wanted)
        except pa.ArrowInvalid:  # No record is regular, or one of more than 1000 fields is ragged.
            return none
        if has_stand_in:
            columns = [pc.replace_substring(column, _STAND_IN, tokenizer.delimiter) for column in columns]
        return columns, is_regular.to_numpy(zero_copy_only=False)

    def fields(self, records: pa.Array, width: int, wanted: Sequence[int], uri: str) -> Fields:
        """Gives the `wanted` of `width` columns. Missing fields and those that equal nullValue are null."""
        columns, is_regular = self._regular_fields(records, width, wanted)
        is_ragged = np.zeros(len(records), bool)
        if not is_regular.all():
            others = np.flatnonzero(~is_regular)
            rows = [self.fields_of(record, uri) for record in records.take(others).to_pylist()]
            is_ragged[others] = [len(row) != width for row in rows]
            order = np.argsort(np.concatenate((np.flatnonzero(is_regular), others)), kind="stable")
            slow = (pa.array([row[i] if i < len(row) else None for row in rows], pa.string()) for i in wanted)
            columns = [pa.concat_arrays(pair).take(order) for pair in zip(columns, slow)]
        sizes = [pc.max(pc.utf8_length(column)).as_py() or 0 for column in columns if self._most_characters >= 0]
        self._check_limits(width if is_regular.any() else 0, max(sizes, default=0), uri)
        if self._empty_value:
            columns = [pc.if_else(pc.equal(column, ""), self._empty_value, column) for column in columns]
        return Fields([_without(column, self.null_value) for column in columns], is_ragged)


def _without(column: pa.Array, value: str) -> pa.Array:
    differs = pc.not_equal(column, value)
    return only(column, differs) if differs.false_count else column
