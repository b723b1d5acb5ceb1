"""Asks Sail what type one of its functions gives for some arguments."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from pyspark.errors import AnalysisException
from pyspark.sql import types as T
from pyspark.sql.connect import proto
from pyspark.sql.connect.types import proto_schema_to_pyspark_data_type

from tusk._tables.errors import analysis_error, quoted, refusal
from tusk._tables.functions.registry import Call
from tusk._tables.plan.data_types import INT, STRING, stored
from tusk._tables.plan.expressions import Expr, in_session_zone, sail_cast
from tusk._tables.plan.messages import ExpressionWriter, name_of
from tusk._tables.sail.server import Server

_AGGREGATES = set(
    "any approx_count_distinct bit_and bit_or bit_xor bool_and bool_or corr count_min_sketch "
    "covar_pop covar_samp every "
    "histogram_numeric kurtosis listagg max_by min_by mode product skewness some std stddev stddev_pop stddev_samp "
    "try_avg try_sum var_pop var_samp variance".split()
)
_NEVER_NULL = set("approx_count_distinct regr_count current_date current_timestamp now pi e".split())
_GIVES_INT = set("instr locate position length len char_length character_length levenshtein array_size ascii".split())
# Sail answers these otherwise than Spark does.
_WRONG = set("histogram_numeric count_min_sketch sentences schema_of_csv try_parse_url".split())


class Signatures:
    def __init__(self, server: Callable[[], Server]) -> None:
        self._server, self._known = server, dict[tuple, T.DataType]()

    def _ask(self, name: str, args: Sequence[Expr]) -> T.DataType:
        relation, columns = proto.Relation(), [arg for arg in args if arg.kind == "column"]
        schema = T.StructType([T.StructField(name_of(column.value), stored(column.type)) for column in columns])
        relation.project.input.local_relation.schema = schema.json()
        ExpressionWriter().named(Expr("call", name, args, INT), "result", relation.project.expressions.add())
        try:
            return proto_schema_to_pyspark_data_type(self._server().schema(relation))[0].dataType
        except (AnalysisException, NotImplementedError) as error:
            if "unknown function" in str(error):
                text = f"Cannot resolve routine {quoted(name)}. If Spark has it, run the program with stock Spark."
                raise analysis_error("UNRESOLVED_ROUTINE", text) from None
            raise refusal(f"{name}({', '.join(arg.type.simpleString() for arg in args)})") from None

    def call(self, name: str, args: Sequence[Expr], distinct: bool = False) -> Expr:
        args = [in_session_zone(arg) for arg in args]
        kind = "aggregate" if name in _AGGREGATES or name.startswith("regr_") or "_agg" in name else "call"
        shapes = tuple(
            arg if arg.is_constant and arg.type != INT or arg.kind == "literal" else Expr("column", at, (), arg.type)
            for at, arg in enumerate(args)
        )
        key = name, shapes, tuple(arg.type.simpleString() for arg in args)
        if key not in self._known:
            self._known[key] = self._ask(name, shapes)
        nullable = name not in _NEVER_NULL and (kind == "aggregate" or any(arg.nullable for arg in args))
        found = Expr(kind, (name, distinct) if kind == "aggregate" else name, args, self._known[key], nullable)
        # Some functions give strings in a form that others do not take.
        return (
            sail_cast(found, INT if name in _GIVES_INT else STRING)
            if name in _GIVES_INT or found.type == STRING
            else found
        )

    def passed_on(self, use: Call) -> Expr:
        if use.name in _WRONG or use.order or any(callable(arg) for arg in use.args):
            raise refusal(f"The function {use.name} with these arguments")
        return self.call(use.name, use.args, use.function.distinct)
