"""Publishes the cluster's pages on a port of the container, for visitors who know the token in $JUPYTER_TOKEN.

usage: token_proxy.py PORT HOST:PORT

As with Jupyter, the token comes as ?token=TOKEN, or in the header `Authorization: token TOKEN`, and a browser then gets
a cookie. Without that variable everything is passed on, which is for a secure cluster: it has a login of its own.
"""

from __future__ import annotations

import asyncio
import hashlib
import hmac
import http.client
import io
import os
import re
import sys
from contextlib import closing, suppress
from urllib.parse import unquote_plus

TOKEN = os.environ.get("JUPYTER_TOKEN", "")
# Browsers send cookies to all ports of a host, so the cookie must not reveal the notebook's token.
COOKIE = hmac.new(TOKEN.encode(), b"cookie", hashlib.sha256).hexdigest()
# The pages are sandboxed, so that their forms count as another site's. Those need the second cookie.
COOKIE_ATTRIBUTES = {"tusk-pages": "SameSite=Lax", "tusk-forms": "SameSite=None; Secure"}
# Visitors get a source address of their own, so that no rule that trusts 127.0.0.1 applies to them.
SOURCE_ADDRESS = ("127.0.11.1", 0)
HEADER_SECONDS = 60
LOGIN_PAGE = """<!doctype html><title>Tusk</title>
<p>These pages need the token that the container has printed: <code>docker compose logs</code> shows it.</p>
<form><label>Token <input name="token" type="password" autofocus></label> <button>Log in</button></form>
"""


def answer(status: str, headers: list[str], page: str = "") -> bytes:
    lines = [f"HTTP/1.1 {status}", *headers, "Content-Type: text/html", f"Content-Length: {len(page)}"]
    return "\r\n".join([*lines, "Connection: close", "", page]).encode("latin-1")


def is_among(secret: str, given: list[str]) -> bool:
    return any(hmac.compare_digest(secret.encode(), text.encode()) for text in given)


def take_tokens(target: str) -> tuple[str, list[str]]:
    """Returns the target without its parameters called token, and their values."""
    path, _, query = target.partition("?")
    fields = query.split("&")
    tokens = [unquote_plus(field.removeprefix("token=")) for field in fields if field.startswith("token=")]
    rest = "&".join(field for field in fields if not field.startswith("token="))
    return (f"{path}?{rest}" if rest else path), tokens


def judge(head: bytes) -> tuple[bool, bytes]:
    """Returns True and the head to pass on, or False and the answer for the visitor."""
    first_line, _, fields = head.partition(b"\r\n")
    method, target, version = first_line.decode("latin-1").split()
    headers = http.client.parse_headers(io.BytesIO(fields))
    target, in_link = take_tokens(target)
    if is_among(TOKEN, in_link) and "text/html" in headers.get("Accept", ""):
        cookies = [f"Set-Cookie: {name}={COOKIE}; Path=/; HttpOnly; {more}" for name, more in COOKIE_ATTRIBUTES.items()]
        return False, answer("302 Found", [f"Location: /{target.lstrip('/')}", *cookies])
    in_header = re.findall(r"(?i)^(?:token|bearer) +(.+)", headers.get("Authorization", ""))
    in_cookies = re.findall(r"tusk-\w+=(\w+)", headers.get("Cookie", ""))
    if not is_among(TOKEN, in_link + in_header) and not is_among(COOKIE, in_cookies):
        return False, answer("403 Forbidden", [], LOGIN_PAGE)
    # Only a connection's first request is checked, so there must be no second one.
    kept = [f"{name}: {value}" for name, value in headers.items() if name.lower() != "connection"]
    return True, "\r\n".join([f"{method} {target} {version}", *kept, "Connection: close", "", ""]).encode("latin-1")


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with suppress(OSError):
        while piece := await reader.read(1 << 16):
            writer.write(piece)
            await writer.drain()
    with suppress(OSError):
        writer.write_eof()


async def serve(from_visitor: asyncio.StreamReader, to_visitor: asyncio.StreamWriter) -> None:
    bad_visit = (OSError, EOFError, ValueError, asyncio.LimitOverrunError, http.client.HTTPException)
    with closing(to_visitor), suppress(*bad_visit):
        head = b""
        if TOKEN:
            is_admitted, head = judge(await asyncio.wait_for(from_visitor.readuntil(b"\r\n\r\n"), HEADER_SECONDS))
            if not is_admitted:
                to_visitor.write(head)
                return
        host, port = sys.argv[2].rsplit(":", 1)
        from_cluster, to_cluster = await asyncio.open_connection(host, port, local_addr=SOURCE_ADDRESS)
        with closing(to_cluster):
            to_cluster.write(head)
            await asyncio.gather(copy(from_visitor, to_cluster), copy(from_cluster, to_visitor))


async def main() -> None:
    server = await asyncio.start_server(serve, "0.0.0.0", int(sys.argv[1]))
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
