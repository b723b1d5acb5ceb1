"""with_servers.py COMMAND...: runs it beside Kafka, S3 and PostgreSQL, with the variables of docs/pipeline.md.

The servers and their data are gone afterwards.
"""

import os
import subprocess
import sys

from servers import postgres, s3
from servers.base import PROGRAMS
from servers.kafka import Kafka

with Kafka() as broker, s3.S3() as store, postgres.Postgres() as database:
    variables = {
        **{name: value for name, value in os.environ.items() if not name.startswith("AWS_")},
        "KAFKA": broker.address,
        "LOGS": "s3a://shop/logs",
        "AWS_ENDPOINT_URL": f"http://{store.address}",
        "AWS_ACCESS_KEY_ID": s3.ACCESS_KEY,
        "AWS_SECRET_ACCESS_KEY": s3.SECRET_KEY,
        "WAREHOUSE": database.url,
        "WAREHOUSE_USER": postgres.USER,
        "WAREHOUSE_PASSWORD": postgres.PASSWORD,
    }
    remote = f":s3,provider=SeaweedFS,env_auth,region=us-east-1,endpoint='http://{store.address}'"
    subprocess.run([PROGRAMS / "rclone", "-q", "mkdir", f"{remote}:shop"], env=variables, check=True)
    sys.exit(subprocess.run(sys.argv[1:], env=variables).returncode)
