"""The names under which PySpark programs catch a failed job."""

from tusk.errors import SparkException

Py4JError = Py4JJavaError = SparkException
