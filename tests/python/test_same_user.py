"""libtusk_same_user.so, in front of listeners that the tests start on this machine's loopback."""

import contextlib
import os
import platform
import socket
import struct
import subprocess
import sys
import unittest

from tusk._installation import home

STRANGER = 54321
SOCKET_CALL = {"x86_64": 41, "aarch64": 198}.get(platform.machine())

# It prints its port, waits for a line, and then prints what each connection that it gets has sent.
LISTENER = """
import ctypes, select, socket, struct, sys
host, style, forbidden_call = sys.argv[1:]
libc = ctypes.CDLL(None)
if forbidden_call:  # A seccomp filter takes netlink away from this process, as some containers do.
    steps = [(0x20, 0, 0, 0), (0x15, 0, 3, int(forbidden_call)), (0x20, 0, 0, 16), (0x15, 0, 1, socket.AF_NETLINK),
             (6, 0, 0, 0x50001), (6, 0, 0, 0x7FFF0000)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    assert libc.prctl(38, 1, 0, 0, 0) == 0
    assert libc.prctl(22, 2, struct.pack("HP", len(steps), ctypes.addressof(code)), 0, 0) == 0
server = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
server.bind((host, 0))
server.listen()
server.setblocking(style != "polling")
print(server.getsockname()[1], flush=True)
input()
while True:
    if style == "accept":
        connection = socket.socket(fileno=libc.accept(server.fileno(), None, None))
    else:
        select.select([server], [], [])
        try:
            connection, peer = server.accept()
        except BlockingIOError:
            continue
        assert peer == connection.getpeername()
    print(connection.recv(100).decode(), flush=True)
"""


def has_ipv6():
    with contextlib.suppress(OSError), socket.socket(socket.AF_INET6) as probe:
        probe.bind(("::1", 0))
        return True
    return False


@unittest.skipUnless(os.geteuid() == 0, "only root can act as a second user")
class SameUser(unittest.TestCase):
    forbidden_call = ""

    def listen(self, host, style="blocking", allowed=""):
        variables = {"LD_PRELOAD": f"{home()}/lib/libtusk_same_user.so", "TUSK_ALLOWED_UIDS": allowed}
        command = [sys.executable, "-c", LISTENER, host, style, self.forbidden_call]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        self.listener = subprocess.Popen(command, env={**os.environ, **variables}, text=True, **pipes)
        self.addCleanup(self.listener.__exit__, None, None, None)
        self.addCleanup(self.listener.kill)
        self.port = int(self.listener.stdout.readline())

    def send(self, host, text, uid=0, source=None):
        os.seteuid(uid)  # A socket belongs to whoever has made it.
        try:
            connection = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
        finally:
            os.seteuid(0)
        self.addCleanup(connection.close)
        connection.settimeout(60)
        if source:
            connection.bind((source, 0))
        connection.connect((host, self.port))
        connection.sendall(text.encode())
        return connection

    def accepted(self, host):
        """Lets the listener work off the connections so far, and returns the texts of those that it has got."""
        self.send(host, "last")
        print(file=self.listener.stdin, flush=True)
        return [line.strip() for line in iter(lambda: self.listener.stdout.readline() or self.fail(), "last\n")]

    def check(self, listener, client, style="blocking"):
        with self.subTest(listener=listener, client=client, style=style):
            self.listen(listener, style)
            refused = self.send(client, "stranger", STRANGER)
            self.send(client, "owner")
            self.assertEqual(self.accepted(client), ["owner"])
            self.assertRaises(ConnectionResetError, refused.recv, 1)

    def test_another_user_is_refused_however_the_server_accepts(self):
        for style in ("blocking", "polling", "accept"):
            self.check("127.0.0.1", "127.0.0.1", style)

    @unittest.skipUnless(has_ipv6(), "this machine has no IPv6")
    def test_ipv6_and_mapped_addresses(self):
        self.check("::1", "::1")
        self.check("::ffff:127.0.0.1", "127.0.0.1")
        self.check("127.0.0.1", "::ffff:127.0.0.1")

    def test_listed_users_pass(self):
        self.listen("127.0.0.2", allowed=f"7,,{STRANGER + 1}x,{STRANGER}")
        for uid in (7, STRANGER, STRANGER + 1, 5432):
            self.send("127.0.0.2", str(uid), uid)
        self.assertEqual(self.accepted("127.0.0.2"), ["7", str(STRANGER)])

    def test_a_peer_that_has_gone_is_not_taken_for_root(self):
        self.listen("127.0.0.1")
        self.send("127.0.0.1", "closed", STRANGER).close()
        # On 127.0.0.1, a connection of another test may have the same port.
        with self.send("127.0.0.1", "reset", STRANGER, source="127.0.22.1") as reset:
            reset.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            address = reset.getsockname()
        self.send("127.0.0.1", "still listening").shutdown(socket.SHUT_WR)
        with socket.create_server(address):  # Root now has the port from which the stranger came.
            self.assertEqual(self.accepted("127.0.0.1"), ["still listening"])


@unittest.skipUnless(SOCKET_CALL, "the number of the system call is not known for this processor")
class WithoutNetlink(SameUser):
    forbidden_call = str(SOCKET_CALL)
