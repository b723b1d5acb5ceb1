"""A session's ports (tusk._tables.sail.ports), on listeners that the tests open on this machine's loopback."""

import contextlib
import os
import select
import socket
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from tusk._tables.sail import ports

MAX_HANDSHAKES = 128
START_OF_HELLO = b"\x16\x03\x01\x02"
PATIENCE_SECONDS = 60


def read_all(connection):
    data = b""
    with contextlib.suppress(ConnectionResetError):
        while piece := connection.recv(1 << 20):
            data += piece
    return data


def forward(listener, target):
    """Joins the listener's next connection to `target`, and returns what its client has sent."""
    sent = b""
    with listener.accept()[0] as client, socket.create_connection(target) as server:
        with contextlib.suppress(ConnectionError):
            while True:
                source = select.select([client, server], [], [])[0][0]
                piece = source.recv(1 << 16)
                if not piece:
                    break
                if source is client:
                    sent += piece
                (server if source is client else client).sendall(piece)
    return sent


class Plain(unittest.TestCase):
    encrypts = False

    def setUp(self):
        self.secret = os.urandom(ports.KEY_BYTES)
        ports.join_session(ports.pack_key(self.secret, self.encrypts))
        self.admitted = 0
        self.address = self.listen(self.echo)

    def listen(self, serve):
        listener = ports.Listener("127.0.0.1", serve)
        self.addCleanup(listener.stop)
        return listener.address

    def echo(self, connection):
        self.admitted += 1
        while piece := connection.recv(1 << 16):
            connection.sendall(piece)

    def assert_echoes(self, data=b"tea"):
        with ports.connect(self.address) as connection:
            sender = threading.Thread(target=connection.sendall, args=(data,))
            sender.start()
            self.assertTrue(connection.recv(len(data), socket.MSG_WAITALL) == data)
            sender.join()

    def assert_nobody_else_was_admitted(self):
        ports.join_session(ports.pack_key(self.secret, self.encrypts))
        self.assert_echoes()
        self.assertEqual(self.admitted, 1)

    def stranger(self, data):
        connection = socket.create_connection(self.address, PATIENCE_SECONDS)
        self.addCleanup(connection.close)
        connection.sendall(data)
        return connection

    def test_bytes_flow_both_ways_at_once(self):
        self.assert_echoes(os.urandom(20 << 20))

    def test_what_was_sent_before_a_close_arrives(self):
        data = os.urandom(3 << 20)
        with ports.connect(self.listen(lambda connection: connection.sendall(data))) as connection:
            self.assertTrue(read_all(connection) == data)

    def test_many_tasks_may_connect_at_once(self):
        with ThreadPoolExecutor(150) as pool:
            list(pool.map(self.assert_echoes, [b"tea"] * 150))

    def test_another_key_or_mode_is_refused(self):
        for secret, encrypts in ((os.urandom(ports.KEY_BYTES), self.encrypts), (self.secret, not self.encrypts)):
            ports.join_session(ports.pack_key(secret, encrypts))
            self.assertRaisesRegex(OSError, "Key was rejected", ports.connect, self.address)
        self.assert_nobody_else_was_admitted()

    def test_other_protocols_are_refused(self):
        for greeting in (b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", b"GET / HTTP/1.0\r\n\r\n", self.secret.hex().encode()):
            read_all(self.stranger(greeting))
        self.assert_nobody_else_was_admitted()

    def test_a_handshake_cannot_be_forwarded_to_another_port(self):
        with socket.create_server(("127.0.0.1", 0)) as other, ThreadPoolExecutor() as pool:
            sent = pool.submit(forward, other, self.address)
            self.assertRaisesRegex(OSError, "Key was rejected", ports.connect, ports.Address(*other.getsockname()))
        self.assertNotIn(self.secret, sent.result())
        self.assert_nobody_else_was_admitted()

    def test_stalled_strangers_delay_nobody_and_the_oldest_are_dropped(self):
        stalled = [self.stranger(START_OF_HELLO) for _ in range(MAX_HANDSHAKES + 10)]
        self.assert_nobody_else_was_admitted()
        self.assertEqual(select.select(stalled[:10], [], [], 0)[0], stalled[:10])

    @unittest.skipUnless(os.environ.get("TUSK_DEEP"), "it waits for the deadline")
    def test_a_stalled_handshake_ends_on_both_sides(self):
        stalled = self.stranger(START_OF_HELLO)
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.assertRaises(TimeoutError, ports.connect, ports.Address(*silent.getsockname()))
        self.assertEqual(read_all(stalled), b"")

    def test_a_stopped_listener_frees_its_port(self):
        listener = ports.Listener("127.0.0.1", self.echo)
        listener.stop()
        self.assertRaises(ConnectionRefusedError, ports.connect, listener.address)


class Encrypted(Plain):
    encrypts = True
