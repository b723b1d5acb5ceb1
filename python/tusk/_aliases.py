"""The modules below the shim `pyspark`: ours under PySpark's names, and stand-ins for what only Spark has.

Notebooks import much that they never use. So every import succeeds, and a stand-in complains when it is called.
"""

from __future__ import annotations

import importlib
from functools import partial
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any, NoReturn

from tusk.errors import needs_spark

_SAME = (
    "accumulators broadcast conf context errors files rdd resultiterable sql statcounter status storagelevel "
    "serializers taskcontext util"
)
_OURS = {f"pyspark.{name}": f"tusk.{name}" for name in _SAME.split()}
_OURS.update({f"pyspark.core.{name}": f"tusk.{name}" for name in ("broadcast", "context", "files", "rdd", "status")})
_OURS.update({"pyspark.core": "tusk", "pyspark.sql.session": "tusk.sql", "pyspark.sql.context": "tusk.sql"})
_OURS["pyspark.errors.exceptions.captured"] = "tusk.errors"

# What `import *` gives. Names such as sum and max are left out: they would hide Python's own.
_STARRED = {
    "pyspark.sql": "SparkSession SQLContext DataFrame Column Row Window",
    "pyspark.sql.functions": "col lit udf when expr avg mean count desc asc explode split lower upper concat",
    "pyspark.sql.types": "Row StructType StructField ArrayType MapType StringType IntegerType LongType FloatType "
    "DoubleType BooleanType DateType TimestampType",
}


class _StandIn(type):
    """Stand-ins are classes, and exceptions at that, so that annotations, isinstance and `except` take them."""

    def __call__(cls, *args: Any, **kwargs: Any) -> NoReturn:
        raise needs_spark(cls.__name__)

    def __getattr__(cls, name: str) -> Any:
        return stand_in(cls.__name__, name)


def stand_in(parent: str, name: str) -> Any:
    if name.startswith("_"):
        raise AttributeError(f"{parent} has no attribute {name}")
    full_name = f"{parent}.{name}"
    return importlib.import_module(full_name) if full_name in _OURS else _StandIn(full_name, (Exception,), {})


class Aliases:
    """A finder and loader for sys.meta_path."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        loader: Any = self
        return ModuleSpec(name, loader, is_package=True) if name.startswith("pyspark.") else None

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        name, names = module.__name__, vars(module)
        if name in _OURS:
            names.update(item for item in vars(importlib.import_module(_OURS[name])).items() if item[0][0] != "_")
        if name in _STARRED:
            names["__all__"] = _STARRED[name].split()
        names["__getattr__"] = partial(stand_in, name)
