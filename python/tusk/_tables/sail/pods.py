"""The part of Kubernetes' pod API by which Sail asks for workers. It has no other way to ask."""

from __future__ import annotations

import http.server
import json
import os
import secrets
import threading
from collections.abc import Callable

MAX_REQUEST_BYTES = 1 << 20


class PodApi(http.server.ThreadingHTTPServer):
    """Calls `launch` with the environment of each pod that Sail creates. It listens on loopback, and wants a token."""

    def __init__(self, launch: Callable[[dict[str, str]], None]) -> None:
        super().__init__(("127.0.0.1", 0), _Request)
        self.launch, self.token = launch, secrets.token_hex(16)
        threading.Thread(target=self.serve_forever, args=(0.1,), name="SQL pods", daemon=True).start()

    def write_kubeconfig(self, path: str) -> None:
        parts = {
            "cluster": {"server": f"http://127.0.0.1:{self.server_port}"},
            "user": {"token": self.token},
            "context": {"cluster": "tusk", "user": "tusk"},
        }
        lists = {f"{kind}s": [{"name": "tusk", kind: part}] for kind, part in parts.items()}
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w") as file:
            json.dump({"current-context": "tusk", **lists}, file)

    def handle_error(self, request: object, client_address: object) -> None:
        """A peer that goes away is no news for the user."""

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


class _Request(http.server.BaseHTTPRequestHandler):
    server: PodApi
    timeout = 30

    def do_POST(self) -> None:
        if (pod := self._body()) is None:
            return
        try:
            given = json.loads(pod)["spec"]["containers"][0]["env"]
            variables = {each["name"]: each["value"] for each in given if "value" in each}
        except (ValueError, LookupError, TypeError):
            self.send_error(400)
            return
        self.server.launch(variables)
        self._answer(pod)

    def do_DELETE(self) -> None:
        """Sail asks this at the end of a session, whose workers we have ended already."""
        if self._body() is not None:
            self._answer(b'{"apiVersion": "v1", "kind": "PodList", "metadata": {}, "items": []}')

    def _body(self) -> bytes | None:
        """Returns None for a request that it has refused."""
        shown, length = self.headers.get("Authorization", ""), self.headers.get("Content-Length", "0")
        if not secrets.compare_digest(shown.encode(), f"Bearer {self.server.token}".encode()):
            self.send_error(401)
        elif not length.isdecimal() or int(length) > MAX_REQUEST_BYTES:
            self.send_error(400)
        else:
            return self.rfile.read(int(length))
        return None

    def _answer(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass
