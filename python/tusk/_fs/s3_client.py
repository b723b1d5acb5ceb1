"""Requests to one bucket: their address, their retries, and their failures as OSErrors that say what to do.

No library fits. Arrow's client asks for rights outside of the prefix that it uses, and cannot demand encryption.
A copy of botocore among the packages for tables would hide the version that a program's boto3 needs.
"""

from __future__ import annotations

import base64
import email.utils
import errno
import hashlib
import itertools
import random
import re
import ssl
import time
from collections.abc import Mapping
from urllib.parse import quote

from tusk._fs import s3_http, s3_signatures
from tusk._fs.libhdfs import os_error
from tusk._fs.s3_http import Body, Response
from tusk._fs.s3_roles import CurrentKeys
from tusk._fs.s3_settings import S3Settings, aws_domain

_FIRST_PAUSE_SECONDS = 0.5
_LONGEST_PAUSE_SECONDS = 20
_HOST_LABEL = re.compile(r"[a-z0-9][a-z0-9-]+[a-z0-9]")
_TRANSIENT_STATUSES = (200, 408, 429, 500, 502, 503, 504)
_TRANSIENT_CODES = ("InternalError", "SlowDown", "RequestTimeout", "OperationAborted", "BadDigest")
_BAD_TOKEN_CODES = ("ExpiredToken", "InvalidToken", "InvalidTokenId", "TokenRefreshRequired")
_DETAIL_CHARACTERS = 300
_TOLERATED_SKEW_SECONDS = 240


def escaped(key: str) -> str:
    return quote(key, errors="surrogateescape")


def _has_failed(method: str, query: Mapping[str, str], headers: Mapping[str, str], response: Response) -> bool:
    """A request that takes long gets the status 200 at once, and later its result, an error or nothing."""
    if response.status >= 300:
        return True
    if "x-amz-copy-source" in headers or (method == "POST" and "uploadId" in query):
        return not response.xml().findtext("ETag")
    if "uploads" in query:
        return not response.xml().findtext("UploadId")
    return method in ("PUT", "POST") and response.xml().tag == "Error"


class Client:
    """Any number of threads may use it."""

    def __init__(self, bucket: str, settings: S3Settings) -> None:
        self.bucket = bucket
        self.settings = settings
        self._keys = CurrentKeys(settings.credentials, settings.region)
        self._route = self._route_in(settings.region)
        self._clock_offset = 0.0  # How far the server's clock is ahead, if that has made it refuse a request.

    def _route_in(self, region: str) -> tuple[str, s3_http.Connections, str]:
        """Returns the region, the connections to the bucket's server, and the bucket's path there."""
        settings = self.settings
        service = "s3-fips" if settings.uses_fips else "s3"
        host, slash, base = (settings.endpoint or f"{service}.{region}.{aws_domain(region)}").partition("/")
        path = slash + base
        if settings.has_virtual_hosts and _HOST_LABEL.fullmatch(self.bucket):
            host = f"{self.bucket}.{host}"
        else:
            path += f"/{self.bucket}"
        return region, s3_http.Connections(settings.scheme, host, settings.connect_seconds), path

    def request(
        self,
        method: str,
        key: str = "",
        query: Mapping[str, str] | None = None,
        headers: Mapping[str, str] | None = None,
        body: Body = b"",
        working_seconds: float = 0,
    ) -> Response:
        """`working_seconds` is how long the server may need before it answers, if that is longer than usual."""
        query = query or {}
        headers = {**dict(self.settings.request_headers), **(headers or {})}
        if method in ("PUT", "POST") and "x-amz-copy-source" not in headers:
            headers["content-md5"] = base64.b64encode(hashlib.md5(body, usedforsecurity=False).digest()).decode()
        corrections = 0
        for attempt in itertools.count(1):
            region, clock_offset = self._route[0], self._clock_offset
            outcome = self._send(method, key, query, headers, body, working_seconds)
            if isinstance(outcome, Response):
                if not _has_failed(method, query, headers, outcome):
                    return outcome
                if corrections < 2 and (self._adopt_region(outcome, region) or self._adopt_time(outcome, clock_offset)):
                    corrections += 1
                    continue
            if attempt >= self.settings.attempts or not _is_transient(outcome):
                break
            time.sleep(min(_FIRST_PAUSE_SECONDS * 2 ** min(attempt - 1, 10), _LONGEST_PAUSE_SECONDS) * _jitter())
        if isinstance(outcome, Response):
            raise self._refusal(key or query.get("prefix", ""), outcome)
        raise self._outage(outcome)

    def _send(
        self,
        method: str,
        key: str,
        query: Mapping[str, str],
        headers: Mapping[str, str],
        body: Body,
        working_seconds: float,
    ) -> Response | Exception:
        region, connections, path = self._route
        target = f"{path}/{escaped(key)}" if key else path or "/"
        if query:
            target += "?" + s3_signatures.query_string(query)
        headers = {**headers, "host": connections.host}
        keys = self._keys.get()
        if keys.source != "anonymous":
            now = time.time() + self._clock_offset
            headers = s3_signatures.signed_headers(method, target, headers, body, keys, region, now)
        headers["user-agent"] = self.settings.user_agent
        silence_seconds = max(self.settings.silence_seconds, working_seconds)
        try:
            return connections.request(method, target, headers, body, silence_seconds)
        except s3_http.FAILURES as failure:
            return failure
        except ValueError:  # Its message would quote the header.
            raise os_error(errno.EINVAL, "A credential or a key fs.s3a.* has characters that HTTP forbids") from None

    def _adopt_time(self, refusal: Response, used_offset: float) -> bool:
        """Returns whether the request was signed with a time that is far from the server's."""
        date = email.utils.parsedate_tz(refusal.headers.get("Date"))
        if refusal.status != 403 or not date:
            return False
        offset = email.utils.mktime_tz(date) - time.time()
        if abs(offset - used_offset) < _TOLERATED_SKEW_SECONDS:
            return False
        self._clock_offset = offset
        return True

    def _adopt_region(self, refusal: Response, asked: str) -> bool:
        """Returns whether the bucket is in another region."""
        if refusal.status not in (301, 307, 400):
            return False
        region = refusal.headers["x-amz-bucket-region"] or refusal.xml().findtext("Region") or asked
        if region == asked or not re.fullmatch(r"[\w-]+", region):
            return False
        self._route = self._route_in(region)
        return True

    @property
    def _server(self) -> str:
        settings = self.settings
        return f"{settings.scheme}://{settings.endpoint}" if settings.endpoint else f"S3 in {self._route[0]}"

    def _outage(self, failure: Exception) -> OSError:
        if isinstance(failure, ssl.SSLCertVerificationError):
            text = f"The certificate of {self._server} is not trusted ({failure.verify_message})"
            return os_error(errno.ENOTCONN, f"{text}. Check fs.s3a.endpoint, or name its authority in SSL_CERT_FILE")
        reason = " ".join(str(failure).split())[:_DETAIL_CHARACTERS]
        text = f"{self._server} does not answer. Check the server and fs.s3a.endpoint ({reason})"
        return os_error(errno.ETIMEDOUT, text)

    def _refusal(self, key: str, response: Response) -> OSError:
        error = response.xml()
        return self.failure(key, response.status, error.findtext("Code", ""), error.findtext("Message", ""))

    def failure(self, key: str, status: int, code: str, message: str) -> OSError:
        """Explains an error that the server has reported."""
        path = f"{self.bucket}/{key}".rstrip("/")
        server = self._server
        reason = " ".join(f"{code or f'HTTP status {status}'}: {message}".split()).rstrip(".:")
        keys = self._keys.get()
        for secret in filter(None, (keys.access_key, keys.session_token)):
            reason = reason.replace(secret, "***")
        reason = reason[:_DETAIL_CHARACTERS]
        if code == "NoSuchBucket":
            text = f"The bucket {self.bucket} does not exist at {server}. Create it, or correct its name"
            return os_error(errno.ENXIO, text)
        if status == 404 and code != "NoSuchUpload":
            return os_error(errno.ENOENT, f"{path} does not exist at {server}")
        if code in _BAD_TOKEN_CODES:
            text = f"The session token for {server} has expired or is not valid"
            return os_error(errno.EKEYEXPIRED, f"{text}. Renew fs.s3a.session.token or AWS_SESSION_TOKEN ({reason})")
        if status in (401, 403) or code == "AccessDenied":
            text = f"{server} denies access to {path}. Check the credentials and their rights ({reason})"
            return os_error(errno.EACCES, text)
        if status in (429, 503) or code == "SlowDown":
            text = f"{server} is overloaded. Try later, or raise fs.s3a.attempts.maximum ({reason})"
            return os_error(errno.EBUSY, text)
        number = {400: errno.EINVAL, 416: errno.ERANGE}.get(status, errno.EIO)
        return os_error(number, f"The request for {path} to {server} failed: {reason}")


def _jitter() -> float:
    """Spreads the retries of many clients. It does not draw from the program's seeded random numbers."""
    return random.SystemRandom().uniform(0.5, 1.5)


def _is_transient(outcome: Response | Exception) -> bool:
    if isinstance(outcome, Response):
        return outcome.status in _TRANSIENT_STATUSES or outcome.xml().findtext("Code") in _TRANSIENT_CODES
    return not isinstance(outcome, ssl.SSLCertVerificationError)
