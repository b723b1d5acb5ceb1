"""ha_stock_clients.py java|spark STOP_FILE CLASSPATH: a stock client writes, renames and reads until the file is there.

Says "running" after its first round. Any call that fails ends it with an error; no task is tried twice.
"""
import os
import sys
import time
from itertools import count


class JavaClient:
    def __init__(self, classpath):
        from py4j.java_gateway import JavaGateway
        self.gateway = JavaGateway.launch_gateway(classpath=classpath, die_on_exit=True, redirect_stderr=sys.stderr,
                                                  javaopts=["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"])
        hadoop = self.gateway.jvm.org.apache.hadoop
        self.path = hadoop.fs.Path
        self.fs = hadoop.fs.FileSystem.get(hadoop.conf.Configuration())

    def write(self, number):
        out = self.fs.create(self.path("/java/new"), False)
        out.writeInt(number)
        out.close()
        assert self.fs.rename(self.path("/java/new"), self.path(f"/java/{number}"))

    def check(self, numbers):
        for number in numbers:
            source = self.fs.open(self.path(f"/java/{number}"))
            assert source.readInt() == number
            source.close()


class Spark:
    def __init__(self):
        from pyspark import SparkConf, SparkContext
        self.context = SparkContext("local[1]", "beside", conf=SparkConf().setAll([
            ("spark.ui.enabled", "false"), ("spark.ui.showConsoleProgress", "false"),
            ("spark.driver.extraJavaOptions", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")]))

    def write(self, number):
        self.context.parallelize([number], 1).saveAsTextFile(f"hdfs://ns1/spark/{number}")

    def check(self, numbers):
        lines = self.context.textFile(",".join(f"hdfs://ns1/spark/{number}" for number in numbers)).coalesce(1)
        assert sorted(map(int, lines.collect())) == list(numbers)


kind, stop_file, jars = sys.argv[1:]
client = JavaClient(jars) if kind == "java" else Spark()
for rounds in count(1):
    client.write(rounds)
    client.check([rounds])
    if rounds == 1:
        print("running", flush=True)
    if os.path.exists(stop_file):
        break
    time.sleep(0.2)
client.check(range(1, rounds + 1))
print(f"{kind}: {rounds} rounds, no call failed, all that was written is there")
