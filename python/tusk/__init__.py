"""PySpark's RDD interface on Tusk's engine: `from tusk import SparkContext`.

Names, signatures and results are PySpark's, so its documentation applies. docs/python.md says what differs.
"""

from tusk.accumulators import Accumulator, AccumulatorParam
from tusk.broadcast import Broadcast
from tusk.conf import SparkConf
from tusk.context import SparkContext
from tusk.files import SparkFiles
from tusk.rdd import RDD, RDDBarrier
from tusk.serializers import CPickleSerializer, MarshalSerializer
from tusk.status import SparkJobInfo, SparkStageInfo, StatusTracker
from tusk.storagelevel import StorageLevel
from tusk.taskcontext import BarrierTaskContext, BarrierTaskInfo, TaskContext
from tusk.util import InheritableThread, inheritable_thread_target

__all__ = [
    "RDD",
    "Accumulator",
    "AccumulatorParam",
    "BarrierTaskContext",
    "BarrierTaskInfo",
    "Broadcast",
    "CPickleSerializer",
    "InheritableThread",
    "MarshalSerializer",
    "RDDBarrier",
    "SparkConf",
    "SparkContext",
    "SparkFiles",
    "SparkJobInfo",
    "SparkStageInfo",
    "StatusTracker",
    "StorageLevel",
    "TaskContext",
    "inheritable_thread_target",
]
