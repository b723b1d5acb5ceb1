"""With hive.support.quoted.identifiers=none, a selected name in backticks is a pattern of columns."""

from __future__ import annotations

import dataclasses
import re

from tusk._tables.hive.macros import Macros
from tusk._tables.hive.messages import unsupported
from tusk._tables.syntax import query_tree as Q
from tusk._tables.syntax import tree

_KEY = "hive.support.quoted.identifiers"


class Patterns(Macros):
    def _select_clauses(self, select: Q.Select) -> Q.Select:
        if self.session.settings.hadoop(_KEY).strip().lower() == "none":
            select = dataclasses.replace(select, items=[self._pattern_or_same(item) for item in select.items])
        return super()._select_clauses(select)

    def _pattern_or_same(self, item: tree.Syntax) -> tree.Syntax:
        if not isinstance(item, tree.Name) or re.fullmatch(r"\w+", item.parts[-1]):
            return item
        if self._is_in_stored_view:  # Its text is read again in sessions without the key.
            raise unsupported("A pattern of columns in a stored view", "Write out their names")
        return tree.ColumnPattern(item.parts[-1], item.parts[:-1])
