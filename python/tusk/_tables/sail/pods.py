"""The part of Kubernetes' pod API by which Sail asks for workers. It has no other way to ask."""

from __future__ import annotations

import http.server
import json
from collections.abc import Callable

from tusk._tables.sail import ports, socket_hooks


class PodApi(ports.Listener):
    """Calls `launch` with the environment of each pod that Sail creates."""

    def __init__(self, launch: Callable[[dict[str, str]], None]) -> None:
        self.launch = launch
        super().__init__("127.0.0.1", lambda connection: _Request(connection, self.address, self))  # type: ignore[arg-type]

    def write_kubeconfig(self, path: str) -> None:
        parts = {
            "cluster": {"server": f"http://{socket_hooks.peer_name(self.address.host)}:{self.address.port}"},
            "user": {},
            "context": {"cluster": "tusk", "user": "tusk"},
        }
        lists = {f"{kind}s": [{"name": "tusk", kind: part}] for kind, part in parts.items()}
        with open(path, "w") as file:
            json.dump({"current-context": "tusk", **lists}, file)


class _Request(http.server.BaseHTTPRequestHandler):
    server: PodApi  # type: ignore[assignment]
    timeout = 30

    def do_POST(self) -> None:
        pod = self._body()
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
        self._body()
        self._answer(b'{"apiVersion": "v1", "kind": "PodList", "metadata": {}, "items": []}')

    def _body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", "0")))

    def _answer(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass
