"""Translates the properties of PostgreSQL's JDBC driver for libpq."""

from __future__ import annotations

import datetime as dt
import math
import re

from tusk._jdbc.database import Database
from tusk._tables.formats.options import Options

_SAME_NAMES = ("user", "password", "sslcert", "sslkey", "sslpassword", "sslrootcert", "gssencmode", "options")
_NON_VALIDATING = "org.postgresql.ssl.nonvalidatingfactory"
_KEEPALIVE_SECONDS = 60


def _ssl_mode(options: Options) -> str | None:
    options.refuse_other_than("sslfactory", "org.postgresql.ssl.libpqfactory", _NON_VALIDATING)
    if mode := options.get("sslmode"):
        return mode.lower()
    if options.text("ssl", "false").lower() == "false":
        return None
    return "require" if options.text("sslfactory", "").lower() == _NON_VALIDATING else "verify-full"


def connection_string(database: Database, login_seconds: float) -> str:
    options = database.options
    options.refuse("socketFactory", "sslhostnameverifier", "authenticationPluginClassName", "plugin_name")
    settings = {
        **{name: options.get(name) for name in _SAME_NAMES},
        "host": database.host,
        "port": database.port,
        "dbname": database.name,
        "sslmode": _ssl_mode(options),
        "channel_binding": options.get("channelBinding"),
        "application_name": options.text("ApplicationName", "Tusk"),
        "client_encoding": "UTF8",
        "connect_timeout": math.ceil(2 * login_seconds),  # It only ends an attempt that nobody waits for any more.
        "keepalives_idle": _KEEPALIVE_SECONDS,
    }
    if database.product == "redshift":
        settings |= {"user": options.get("user", "UID"), "password": options.get("password", "PWD")}
    escaped = {name: re.sub(r"[\\']", r"\\\g<0>", str(value)) for name, value in settings.items() if value}
    return " ".join(f"{name}='{value}'" for name, value in escaped.items())


def zone_name(zone: dt.tzinfo) -> str:
    """PostgreSQL takes a fixed offset as a number of hours."""
    offset = zone.utcoffset(None)
    return f"{offset / dt.timedelta(hours=1):g}" if offset else str(zone)
