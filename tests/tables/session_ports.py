"""Checks each port of its own session, and what crosses its host's cable. tables_ports_test.sh runs it on node1."""

import collections
import contextlib
import os
import re
import socket
import struct
import subprocess
import sys
import threading
import time

from pyspark.sql import SparkSession
from pyspark.sql import functions as F

from tusk._tables.sail import ports

IS_ENCRYPTED = sys.argv[1] == "true"
HTTP2_GREETING = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
TLS_ALERT = b"\x15"
ALL_PROTOCOLS, ETHERNET_BYTES = 3, 14
captured = collections.defaultdict(bytearray)  # By source and destination port.


def capture(cable):
    while frame := cable.recv(1 << 17):
        packet = frame[ETHERNET_BYTES:]
        if packet[0] == 0x45 and packet[9] == socket.IPPROTO_TCP:
            segment = packet[20:]
            captured[struct.unpack_from("!HH", segment)] += segment[4 * (segment[12] >> 4) :]


def python_ports(_=None):
    """Returns the addresses at which Python listens on this host."""
    listing = subprocess.check_output(["ss", "-Hltnp"], text=True)
    return re.findall(r'(\S+:\d+) .*\(\("python', listing)


def worker_port(_):
    return int(os.environ["SAIL_CLUSTER__WORKER_LISTEN_PORT"])


def use_own_sockets(_):
    assert "TUSK_SAIL_KEY" not in os.environ
    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()) as client:
        client.sendall(b"plain")
        return server.accept()[0].recv(5).decode()


def on_worker(function, result_type):
    return table.where("id = 0").select(F.udf(function, result_type)("id")).collect()[0][0]


def answer_to_stranger(address, data):
    """Fails unless the port closes the connection."""
    answer = b""
    with socket.create_connection(address, 60) as stranger, contextlib.suppress(ConnectionError):
        stranger.sendall(data)
        while piece := stranger.recv(4096):
            answer += piece
    return answer


def check_port(address):
    ports.connect(address).close()
    assert answer_to_stranger(address, HTTP2_GREETING)[:1] in (b"", TLS_ALERT), address
    ports.join_session(ports.pack_key(os.urandom(ports.KEY_BYTES), IS_ENCRYPTED))
    try:
        ports.connect(address)
        raise AssertionError(f"{address} admits another session")
    except OSError as refusal:
        assert "Key was rejected" in str(refusal), refusal
    finally:
        ports.join_session(key)


def check_replay(address):
    with ports.connect(address) as own:
        own.sendall(HTTP2_GREETING)
        settings = own.recv(4096)
        recording = captured[own.getsockname()[1], address.port]
    while HTTP2_GREETING not in recording:
        time.sleep(0.01)
    assert settings and settings not in answer_to_stranger(address, bytes(recording))


spark = SparkSession.builder.getOrCreate()
spark.range(0, 100, 1, 2).write.mode("overwrite").csv("numbers")
cable = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
cable.bind(("eth0", ALL_PROTOCOLS))
threading.Thread(target=capture, args=(cable,), daemon=True).start()

table = spark.read.csv("numbers", "id long").cache()
rows = table.select(F.upper(F.concat(F.lit("private row "), "id"))).collect()
assert ("PRIVATE ROW 42",) in rows
assert on_worker(use_own_sockets, "string") == "plain"

key = ports.session_key()
found = sorted([*python_ports(), *on_worker(python_ports, "array<string>")])
addresses = [ports.Address(host, int(port)) for host, port in (each.split(":") for each in found)]
# They are the driver and the coordinator, the worker and its cache, and the pod API.
assert [host for host, _ in addresses] == ["10.77.0.1", "10.77.0.1", "10.77.0.2", "10.77.0.2", "127.0.0.1"], found
for each in addresses:
    check_port(each)
if not IS_ENCRYPTED:
    check_replay(ports.Address("10.77.0.2", on_worker(worker_port, "int")))

traffic = b"".join(map(bytes, captured.copy().values()))
assert traffic and (b"PRIVATE ROW 42" in traffic) != IS_ENCRYPTED
secret = key[: ports.KEY_BYTES]
assert secret not in traffic and secret.hex().encode() not in traffic
