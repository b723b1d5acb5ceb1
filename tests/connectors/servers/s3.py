"""SeaweedFS, which speaks S3."""

import contextlib
import http.client
import http.server
import json
import signal
import sys
import threading
from pathlib import Path

from servers.base import PROGRAMS, Server

ACCESS_KEY = "test-access-key"
SECRET_KEY = "test/secret+key"
_PARTS = ("s3", "master", "volume", "filer")


class S3(Server):
    def format(self):
        keys = {"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}
        identity = {"name": "test", "credentials": [keys], "actions": ["Admin", "Read", "Write", "List"]}
        (self.folder / "s3.json").write_text(json.dumps({"identities": [identity]}))

    def command(self):
        options = "-dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=1024"
        options += " -volume.max=200 -s3 -s3.port.iceberg=0 -s3.config=s3.json"
        for at, part in enumerate(_PARTS):
            options += f" -{part}.port={self.port + at} -{part}.port.grpc={self.port + len(_PARTS) + at}"
        return [PROGRAMS / "weed", "server", *options.split()]

    def kill(self):
        super().kill()
        for port in range(self.port, self.port + 2 * len(_PARTS)):
            for socket in Path("/tmp").glob(f"seaweedfs-*-{port}.sock"):
                socket.unlink()

    def keys(self):
        """Returns Hadoop's keys for this server."""
        return {
            "fs.s3a.endpoint": f"http://{self.address}",
            "fs.s3a.endpoint.region": "us-east-1",
            "fs.s3a.path.style.access": "true",
            "fs.s3a.access.key": ACCESS_KEY,
            "fs.s3a.secret.key": SECRET_KEY,
        }

    def client(self):
        """Returns pyarrow's own, whose create_dir makes buckets."""
        from pyarrow.fs import S3FileSystem

        place = {"endpoint_override": self.address, "scheme": "http", "region": "us-east-1"}
        return S3FileSystem(access_key=ACCESS_KEY, secret_key=SECRET_KEY, allow_bucket_creation=True, **place)


class _Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def _body(self):
        """Chunks keep their framing."""
        if self.headers["Transfer-Encoding"] != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = bytearray()
        while True:
            line = self.rfile.readline()
            size = int(line, 16)
            body += line + self.rfile.read(size + len(b"\r\n"))
            if not size:
                return body

    def _forward(self):
        body = self._body()
        self.server.requests.append((self.command, self.path))
        status, headers, content = self.server.intercept(self) or self._answer_of_server(body)
        self.send_response_only(status)
        for name, value in {"Content-Length": len(content), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def _answer_of_server(self, body):
        with contextlib.closing(http.client.HTTPConnection(self.server.target)) as connection:
            connection.request(self.command, self.path, body, dict(self.headers))
            answer = connection.getresponse()
            headers = {name: value for name, value in answer.getheaders() if name != "Transfer-Encoding"}
            return answer.status, headers, answer.read()

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = _forward


class Proxy(http.server.ThreadingHTTPServer):
    """Records the requests to a server. `intercept` may answer one itself, with a status, headers and content."""

    request_queue_size = 128

    def __init__(self, server, intercept=lambda request: None):
        super().__init__(("127.0.0.1", 0), _Forwarder)
        self.target = server.address
        self.intercept = intercept
        self.requests = []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def handle_error(self, request, client_address):
        """Tests kill clients and servers."""

    def server_close(self):
        self.shutdown()
        super().server_close()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *arguments: sys.exit())
    with S3() as running:
        running.client().create_dir(sys.argv[1])
        print(f"http://{running.address} {ACCESS_KEY} {SECRET_KEY}", flush=True)
        running.process.wait()
