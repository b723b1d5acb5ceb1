"""Between strings and their bytes in Sail, with the escapes that formats/invalid_bytes.py describes.

Valid values cost one test. The others are rewritten as hex digits, in which an escape is F39FBH9L. That cannot match in
the middle of a byte, since UTF-8 has no byte FB.
"""

from __future__ import annotations

import re

from tusk._tables.formats import invalid_bytes
from tusk._tables.functions.registry import Call, known_value
from tusk._tables.plan import data_types as D
from tusk._tables.plan import expressions as E
from tusk._tables.plan.expressions import Expr, call, case, literal, sail_cast, test

_ESCAPES = literal("[\U000dfe10-\U000dffdf]")
_TAIL = "[89AB]."
# The hex digits of a valid character that is no escape.
_CHARACTER = "|".join(
    [
        "[0-7].",
        f"(?:C[2-9A-F]|D.){_TAIL}",
        f"(?:E0[AB].|E[1-9ABCEF]{_TAIL}|ED[89].){_TAIL}",
        f"(?:F0[9AB].|F[12]{_TAIL}|F3(?:[8AB].|9[0-9A-E])|F48.){_TAIL}{_TAIL}",
        f"F39F(?:(?:[89A].|B[0-7]){_TAIL}|B[89A-F][8AB].)",
    ]
)
_MENTIONS_REPLACEMENT = re.compile("\ufffd|(?i:fffd)")
_WITH_PATTERN = "rlike regexp regexp_like regexp_replace regexp_extract regexp_extract_all regexp_count".split()
_WITH_PATTERN += "regexp_substr regexp_instr split translate".split()


def _replace(text: Expr, pattern: str, replacement: str) -> Expr:
    return call("regexp_replace", D.STRING, text, literal(pattern), literal(replacement))


def _if_without_escapes(text: Expr, usual: Expr, other: Expr) -> Expr:
    """A pattern costs several times as much as the test for ASCII, so it is tried second."""
    is_ascii = test("==", call("octet_length", D.INT, text), call("length", D.INT, text))
    return case(is_ascii, usual, test("not", test("rlike", text, _ESCAPES)), usual, other)


def _restored(text: Expr) -> Expr:
    return call("unhex", D.BINARY, _replace(call("hex", D.STRING, text), "F39FB([89A-F])9(.)", "${1}${2}"))


def _is_plain(text: Expr) -> bool:
    return isinstance(text, E.Literal) and (text.value or "").isascii()


def bytes_of(text: Expr) -> Expr:
    plain = sail_cast(text, D.BINARY)
    return plain if _is_plain(text) else _if_without_escapes(text, plain, _restored(text)).but(nullable=text.nullable)


def on_bytes(c: Call) -> Expr:
    """Defines a function by Sail's of the same name, which gets the bytes of a string."""
    (value,) = c.args
    return c.sail(c.name, bytes_of(value) if value.type == D.STRING else value)


def string_of(data: Expr) -> Expr:
    if isinstance(data, E.Literal):
        return literal(invalid_bytes.escaped(bytes(data.value)).decode())
    # Each match takes valid characters and then one invalid byte. An added FF ends the last, and is dropped again.
    digits = call("concat", D.STRING, call("hex", D.STRING, data), literal("FF"))
    escaped = _replace(_replace(digits, f"((?:{_CHARACTER})*)(.)(.)", "${1}F39FB${2}9${3}"), ".{8}$", "")
    valid = sail_cast(data, D.STRING, or_null=True)
    found = _if_without_escapes(valid, valid, sail_cast(call("unhex", D.BINARY, escaped), D.STRING))
    return found.but(nullable=data.nullable)


def with_replacements(text: Expr) -> Expr:
    """Has U+FFFD in place of invalid bytes."""
    if _is_plain(text):
        return text
    replaced = call("make_valid_utf8", D.STRING, _restored(text))
    return _if_without_escapes(text, text, replaced).but(nullable=text.nullable)


def looks_for_replacements(c: Call) -> bool:
    """Spark's patterns see U+FFFD in place of invalid bytes, and programs use that to find or remove them."""
    return c.name in _WITH_PATTERN and bool(_MENTIONS_REPLACEMENT.search(known_value(c.args[1]) or ""))
