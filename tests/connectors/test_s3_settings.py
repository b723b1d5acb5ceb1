"""Hadoop's keys and the AWS_* variables. The only server is a mock, which also stands for the services of roles."""

import http.server
import json
import os
import re
import ssl
import subprocess
import threading
import time
from pathlib import Path

import pytest

from tusk._fs import s3_http, s3_objects, s3_settings
from tusk._fs.s3 import Bucket
from tusk._fs.s3_client import Client

PROVIDER = "fs.s3a.aws.credentials.provider"
DEFAULT_CHAIN = {PROVIDER: "com.amazonaws.auth.DefaultAWSCredentialsProviderChain"}
KEYS = {"fs.s3a.access.key": "of-keys", "fs.s3a.secret.key": "secret"}


class _Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        self.body = self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()
        self.server.requests.append(self)
        status, text = self.server.answers.get(self.path, self.server.of_bucket)
        self.send_response_only(status)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(text.encode())

    do_GET = do_HEAD = do_PUT = do_POST = answer


@pytest.fixture(autouse=True)
def mock(scratch, monkeypatch):
    with http.server.HTTPServer(("127.0.0.1", 0), _Handler) as server:
        server.url = f"http://127.0.0.1:{server.server_port}"
        server.requests, server.answers, server.of_bucket = [], {}, (200, "")
        monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.url)
        monkeypatch.setenv("AWS_ENDPOINT_URL_STS", f"{server.url}/sts")
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield server
        server.shutdown()


def settings(keys):
    return s3_settings.of_bucket("lake", keys.get)


def bucket(mock, keys):
    return Bucket("lake", settings({"fs.s3a.endpoint": mock.url, **keys}))


def signer(mock, of_bucket):
    """Returns the access key and the token of a request."""
    of_bucket.make_folders("/a")
    headers = mock.requests[-1].headers
    return re.search("Credential=([^/]*)", headers["Authorization"])[1], headers["x-amz-security-token"]


def role(name, seconds=3600):
    expiration = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + seconds))
    return {"AccessKeyId": name, "SecretAccessKey": "secret", "Token": f"{name}-token", "Expiration": expiration}


def test_credentials_come_from_the_named_source(mock, monkeypatch):
    with pytest.raises(PermissionError, match="no credentials"):
        settings({})
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "of-variable")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "secret")
    old = {"fs.s3n.awsAccessKeyId": "old", "fs.s3n.awsSecretAccessKey": "secret"}
    assert settings({}).credentials.access_key == "of-variable"
    assert settings(old).credentials.access_key == "old"
    assert settings(old | DEFAULT_CHAIN).credentials.access_key == "of-variable"
    bucket(mock, {PROVIDER: "org.apache.hadoop.fs.s3a.AnonymousAWSCredentialsProvider"}).make_folders("/a")
    assert "Authorization" not in mock.requests[-1].headers
    Path("profiles").write_text("[work]\naws_access_key_id = of-profile\naws_secret_access_key = a%b\n")
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", os.path.abspath("profiles"))
    monkeypatch.setenv("AWS_PROFILE", "work")
    of_profile = settings({PROVIDER: "software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider"})
    assert of_profile.credentials.secret_key == "a%b"
    with pytest.raises(Exception, match="provider my.Own"):
        settings({PROVIDER: "my.Own"})
    assert len(mock.requests) == 1


@pytest.mark.parametrize("keys", [{}, DEFAULT_CHAIN])
def test_a_containers_role_is_found_and_renewed_when_it_expires(mock, monkeypatch, keys):
    monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"{mock.url}/role")
    monkeypatch.setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN", "of-container")
    lake = bucket(mock, keys)
    mock.answers["/role"] = 500, ""
    with pytest.raises(PermissionError, match="container's role could not be fetched"):
        signer(mock, lake)
    for name, seconds, expected in [("first", -1, "first"), ("second", 3600, "second"), ("third", 3600, "second")]:
        mock.answers["/role"] = 200, json.dumps(role(name, seconds))
        assert signer(mock, lake) == (expected, f"{expected}-token")
    assert mock.requests[0].headers["Authorization"] == "of-container"


def test_a_web_identity_is_exchanged_for_keys(mock, monkeypatch):
    Path("token").write_text("of-pod\n")
    monkeypatch.setenv("AWS_WEB_IDENTITY_TOKEN_FILE", os.path.abspath("token"))
    monkeypatch.setenv("AWS_ROLE_ARN", "arn:aws:iam::1:role/r")
    fields = "".join(f"<{name}>{value}</{name}>" for name, value in role("web").items()).replace(
        "Token>", "SessionToken>"
    )
    mock.answers["/sts"] = 200, f'<Response xmlns="sts"><Result><Credentials>{fields}</Credentials></Result></Response>'
    assert signer(mock, bucket(mock, DEFAULT_CHAIN)) == ("web", "web-token")
    assert mock.requests[0].body.endswith("&WebIdentityToken=of-pod")


def test_instance_metadata_is_asked_only_if_its_provider_is_named_and_it_is_not_disabled(mock, monkeypatch):
    named = {PROVIDER: "org.apache.hadoop.fs.s3a.auth.IAMInstanceCredentialsProvider"}
    with pytest.raises(PermissionError, match="AWS_EC2_METADATA_DISABLED"):
        signer(mock, bucket(mock, named))
    monkeypatch.delenv("AWS_EC2_METADATA_DISABLED")
    with pytest.raises(PermissionError, match="no credentials"):
        bucket(mock, DEFAULT_CHAIN)
    assert mock.requests == []
    roles = "/latest/meta-data/iam/security-credentials/"
    mock.answers = {"/latest/api/token": (200, "t"), roles: (200, "r"), f"{roles}r": (200, json.dumps(role("own")))}
    assert signer(mock, bucket(mock, named)) == ("own", "own-token")
    assert mock.requests[1].headers["x-aws-ec2-metadata-token"] == "t"


def test_an_expired_token_is_named_but_not_shown(mock):
    mock.of_bucket = 400, "<Error><Code>ExpiredToken</Code><Message>The token hush has expired.</Message></Error>"
    lake = bucket(mock, {**KEYS, "fs.s3a.session.token": "hush"})
    for call in (lake.status, lake.open, lake.children, lake.make_folders):
        with pytest.raises(OSError, match="has expired.*Renew fs.s3a.session.token") as caught:
            call("/a")
        assert "hush" not in str(caught.value)


def test_an_error_after_the_status_200_fails_a_copy_and_a_page_that_is_no_listing_is_refused(mock):
    mock.of_bucket = 200, " <Error><Code>InternalError</Code></Error>"
    lake = bucket(mock, {**KEYS, "fs.s3a.attempts.maximum": "0"})
    with pytest.raises(OSError, match="InternalError"):
        lake.copy_from(lake, "/a", "/b", 1)
    with pytest.raises(OSError, match="listing of lake/a/ is not valid"):
        lake.children("/a")


def test_a_copy_fails_if_the_status_200_has_no_result(mock):
    lake = bucket(mock, {**KEYS, "fs.s3a.attempts.maximum": "1"})
    with pytest.raises(OSError, match="status 200"):
        lake.copy_from(lake, "/a", "/b", 1)
    assert len(mock.requests) == 2


def test_a_servers_certificate_must_be_trusted(mock, monkeypatch):
    command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=s3 -addext subjectAltName=IP:127.0.0.1"
    subprocess.run([*command.split(), "-keyout", "key.pem", "-out", "own.pem"], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("own.pem", "key.pem")
    mock.socket = tls.wrap_socket(mock.socket, server_side=True)
    keys = {**KEYS, "fs.s3a.endpoint": mock.url.replace("http", "https")}
    with pytest.raises(OSError, match="not trusted.*SSL_CERT_FILE"):
        bucket(mock, keys).make_folders("/a")
    monkeypatch.setenv("SSL_CERT_FILE", "own.pem")
    s3_http._tls.cache_clear()
    with bucket(mock, keys).create("/a") as file:
        file.write(b"a" * 10**6)
    s3_http._tls.cache_clear()
    assert [len(request.body) for request in mock.requests] == [10**6]


def test_keys_become_headers(mock):
    keys = {
        "fs.s3a.acl.default": "BucketOwnerFullControl",
        "fs.s3a.encryption.algorithm": "AES256",
        "fs.s3a.bucket.lake.server-side-encryption-algorithm": "SSE-KMS",
        "fs.s3a.encryption.key": "alias/k",
        "fs.s3a.encryption.context": "a=b",
        "fs.s3a.requester.pays.enabled": "true",
        "fs.s3a.user.agent.prefix": "nightly",
    }
    expected = {
        "x-amz-acl": "bucket-owner-full-control",
        "x-amz-server-side-encryption": "aws:kms",
        "x-amz-server-side-encryption-aws-kms-key-id": "alias/k",
        "x-amz-server-side-encryption-context": "eyJhIjogImIifQ==",
        "x-amz-request-payer": "requester",
        "user-agent": "nightly, Tusk",
    }
    mock.of_bucket = 200, "<CopyObjectResult><ETag>e</ETag></CopyObjectResult>"
    lake = bucket(mock, KEYS | keys)
    lake.create("/a").close()
    lake.copy_from(lake, "/a", "/b", 0)
    assert [{name: request.headers[name] for name in expected} for request in mock.requests] == [expected] * 2


@pytest.mark.parametrize(
    "keys, url",
    [
        ({}, "https://lake.s3.us-east-1.amazonaws.com"),
        ({"endpoint": "s3.eu-west-2.amazonaws.com"}, "https://lake.s3.eu-west-2.amazonaws.com"),
        ({"endpoint.fips": "true", "path.style.access": "true"}, "https://s3-fips.us-east-1.amazonaws.com/lake"),
        ({"endpoint": "minio:9000", "connection.ssl.enabled": "false"}, "http://minio:9000/lake"),
        ({"endpoint": "store.example"}, "https://lake.store.example"),
        ({"endpoint": "https://store.example/s3/"}, "https://store.example/s3/lake"),
    ],
)
def test_the_keys_give_the_buckets_address(keys, url):
    """Nothing connects."""
    found = settings(KEYS | {f"fs.s3a.{name}": value for name, value in keys.items()})
    _, connections, path = Client("lake", found)._route
    assert f"{found.scheme}://{connections.host}{path}" == url


def test_a_bad_value_is_named():
    with pytest.raises(OSError, match="timeout is 'long'"):
        settings({**KEYS, "fs.s3a.connection.timeout": "long"})


@pytest.mark.parametrize("expected_size, least", [(0, 600 << 30), (5 << 40, 5 << 40)])
def test_s3s_number_of_parts_is_enough_for_a_huge_object(expected_size, least):
    usual = settings(KEYS).part_bytes
    sizes = [s3_objects.part_bytes(number, usual, expected_size) for number in range(1, 10_001)]
    assert sum(sizes) >= least and max(sizes) <= 5 << 30
