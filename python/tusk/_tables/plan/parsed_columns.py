"""Which records of CSV and JSON are malformed depends on the columns that a query parses.

So where Spark reads an input once and a plan of ours reads it twice, both reads must parse the same columns.
"""

from __future__ import annotations

from tusk._tables.plan import nodes
from tusk._tables.plan.expressions import Needed, joined, test
from tusk._tables.plan.nodes import Node


def depends_on_columns(root: Node) -> bool:
    return any(isinstance(node, nodes.Scan) and node.source.depends_on_columns for node in nodes.all_nodes(root))


def always_parsing(node: Node, needed: Needed) -> Node:
    """Returns a plan with the rows that the node has if these columns are used, even for a query that uses fewer."""
    columns = nodes.columns_of(node, needed) if depends_on_columns(node) else []
    always = [test("or", test("isnull", column), test("isnotnull", column)) for column in columns]
    return nodes.Filter(node, joined("and", always)) if always else node
