"""SeaweedFS, which speaks S3."""

import json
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
