"""capture.py NEEDLES: watches all interfaces of this network namespace, and prints the name of each needle that passes.

NEEDLES is a folder. Each of its files holds the bytes to look for.
"""

import socket
import sys
from pathlib import Path

ALL_PROTOCOLS = 3
SO_RCVBUFFORCE = 33

needles = {path.name: path.read_bytes() for path in Path(sys.argv[1]).iterdir()}
packets = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
packets.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 512 << 20)
print("listening", flush=True)
while True:
    packet = packets.recv(1 << 17)
    for name, needle in needles.items():
        if needle in packet:
            print(name, flush=True)
