"""Makes directories through hdfs-native until a file appears; exits non-zero when a call fails.

hdfs-native goes through its list of NameNodes once for each call, without waiting.
"""
import os
import sys
import time
from itertools import count

from hdfs_native import Client

client = Client("hdfs://ns1")
stop = sys.argv[1]


def make(path):
    for tries_left in reversed(range(10)):
        try:
            return client.mkdirs(path, 0o755, True)
        except OSError as error:
            # Whether a write has happened whose connection broke is left to the caller to find out. A process
            # that is killed loses its sockets one by one, so the next connection may be taken and break too.
            if tries_left == 0 or not any(word in str(error) for word in ("disconnected", "reset by peer")):
                raise
            time.sleep(0.1)


for number in count(1):
    make(f"/native/{number}")
    assert client.get_file_info(f"/native/{number}").isdir
    if os.path.exists(stop):
        break
print(number)
