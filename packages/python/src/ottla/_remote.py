"""Finds a broker that another process runs, and describes it as the ready line of a child process would."""

import base64
import contextlib
import json
import os
import re
import ssl
from collections.abc import Sequence
from typing import Any

from ._errors import OttlaError, invalid_argument
from ._http import ControlPort

__tracebackhide__ = True

Found = tuple[ControlPort, dict[str, Any]]

_ADDRESS = re.compile(r"(?:(https?)://)?((?:[\w.-]+|\[[\da-f:.]+\]):(\d{1,5}))(?:/api/v1)?/?", re.IGNORECASE)
_MECHANISMS = ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")


def find_broker(
    bootstrap: str | Sequence[str] | None, *, tls: bool, ca: str | None, username: str | None, password: str | None
) -> Found:
    if (username is None) != (password is None) or ":" in (username or ""):
        raise invalid_argument("username and password must be given together, and username cannot have a colon.")
    if bootstrap is None:
        if not (bootstrap := os.environ.get("OTTLA_BOOTSTRAP")):
            raise invalid_argument('connect needs an address, such as "localhost:9092", outside of "ottla run".')
        if (ready := _described(bootstrap)) is not None:
            # The control port would bypass the permissions of a login.
            if username is None:
                port = ControlPort(ready["controlUrl"], f"Bearer {ready['controlToken']}")
                port.request("GET", "")
                return port, ready
            ca = ca or ready["client"]["caCertificate"]
    addresses, tls = _parse(bootstrap, tls or ca is not None)
    try:
        context = ssl.create_default_context(cadata=ca) if tls else None
    except (ssl.SSLError, TypeError):
        raise invalid_argument("ca must be the text of a PEM certificate, not its path.") from None
    login = None if username is None else "Basic " + base64.b64encode(f"{username}:{password}".encode()).decode()
    client = {"username": username, "password": password, "caCertificate": ca, "caFile": None}
    failures = []
    for address in addresses:
        url = f"{'https' if tls else 'http'}://{address}"
        port = ControlPort(url, login, tls=context)
        try:
            return port, {**_describe(port, url, client), "bootstrapServers": ",".join(addresses)}
        except OttlaError as error:
            if error.code != "OTTLA_UNREACHABLE":
                raise
            failures.append(error.message)
    raise OttlaError("OTTLA_UNREACHABLE", " ".join([*failures, "Check that Ottla runs there. For TLS, pass ca."]))


def _described(bootstrap: str) -> dict[str, Any] | None:
    """A script may have pointed OTTLA_BOOTSTRAP to another broker than that of `ottla run`."""
    with contextlib.suppress(ValueError):
        ready = json.loads(os.environ.get("OTTLA_BROKER_INFO", ""))
        if isinstance(ready, dict) and ready.get("bootstrapServers") == bootstrap:
            return ready
    return None


def _parse(bootstrap: str | Sequence[str], tls: bool) -> tuple[list[str], bool]:
    addresses, schemes = [], set()
    for entry in (bootstrap if isinstance(bootstrap, str) else ",".join(bootstrap)).split(","):
        match = _ADDRESS.fullmatch(entry.strip())
        if match is None or not 0 < int(match[3]) <= 65535:
            # The entry is not quoted, because a URL may hold a password.
            raise invalid_argument('An address must be host:port, or a URL such as "http://localhost:9092".')
        addresses.append(match[2])
        schemes.add((match[1] or "").lower())
    tls = tls or "https" in schemes
    if tls and "http" in schemes:
        raise invalid_argument("An http URL cannot be combined with TLS. Use https for every address.")
    return addresses, tls


def _describe(port: ControlPort, url: str, client: dict[str, Any]) -> dict[str, Any]:
    index = port.request("GET", "")
    if not isinstance(index, dict) or index.get("name") != "Ottla":
        raise OttlaError("OTTLA_UNREACHABLE", f"{url} is not Ottla.")
    try:
        members = port.request("GET", "/cluster")["brokers"]
    except OttlaError as error:
        if error.code != "OTTLA_NOT_AUTHORIZED":
            raise
        members = []
    mechanism = next((name for name in _MECHANISMS if name in index["saslMechanisms"]), None)
    return {
        **index,
        "httpUrl": url,
        "schemaRegistryUrl": url,
        "pid": 0,
        "metricsPort": None,
        "brokers": [{**each, "address": _address(each["host"], each["port"])} for each in members if each["host"]],
        "client": {**client, "securityProtocol": index["securityProtocol"], "saslMechanism": mechanism},
    }


def _address(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
