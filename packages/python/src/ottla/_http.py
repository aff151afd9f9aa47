"""Calls the broker's control port.

http.client ignores proxy variables. Each call has its own connection, so threads and forked children can share a port.
"""

import contextlib
import http.client
import json
import re
import ssl
import warnings
from typing import Any, cast
from urllib.parse import quote, urlencode, urlsplit

from ._connection import new_connection
from ._conversions import camel_case, decode, plain, to_json, without_none
from ._errors import OttlaError, with_log
from ._event_loop import close_on_cancel
from ._process import BrokerProcess
from ._routes import ROUTES

# pytest then shows a failure at the test's own line.
__tracebackhide__ = True

# The time that the broker may take beyond the wait that the caller asked for.
_RESPONSE_TIMEOUT_SECONDS = 120

NULL = object()
"""Sends a field as null, whereas None leaves it out."""


class ControlPort:
    def __init__(
        self,
        url: str,
        authorization: str | None,
        *,
        process: BrokerProcess | None = None,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self._process = process
        self._tls = tls
        self._address = urlsplit(url).netloc
        self._headers = without_none({"Authorization": authorization, "Content-Type": "application/json"})

    def call[Result](self, operation: str, result: type[Result], /, **fields: Any) -> Result:
        """Runs an operation. Its fields are given in snake case, and those that are None are left out."""
        method, template = ROUTES[operation]
        given = without_none({camel_case(name): value for name, value in fields.items()})
        path = re.sub(r"\{(\w+)\}", lambda match: _segment(match[1], given.pop(match[1], None)), template)
        wait = max(given.get("timeoutMs", 0), given.get("waitMs", 0)) / 1000
        body = None
        if operation == "produce":
            body = to_json(given.pop("records")).encode()
        elif method == "POST":
            body = to_json({name: None if value is NULL else value for name, value in given.items()}).encode()
            given = {}
        if given:
            path += "?" + urlencode(plain(given), doseq=True, quote_via=quote)
        return cast(Result, decode(result, self.request(method, path, body, wait)))

    def request(self, method: str, path: str, body: bytes | None = None, wait: float = 0) -> Any:
        # Another process may have taken the port of a broker that has ended.
        if self._process is not None and not self._process.running:
            raise self._failure("the process has ended")
        try:
            status, content = self._exchange(method, f"/api/v1{path}", body, wait + _RESPONSE_TIMEOUT_SECONDS)
            parsed = json.loads(content) if content else None
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise self._failure(str(error)) from error
        if status < 300:
            return parsed
        if not isinstance(parsed, dict) or not {"code", "message"} <= parsed.keys():
            raise self._failure(f"status {status}")
        raise OttlaError(parsed["code"], parsed["message"], parsed.get("kafkaError"))

    def _exchange(self, method: str, path: str, body: bytes | None, timeout: float) -> tuple[int, bytes]:
        with contextlib.closing(new_connection(self._address, self._tls, timeout)) as connection:
            connection.connect()
            close_on_cancel(connection.sock)
            # The broker refuses a body above its limit without reading it. Its response then explains the failure.
            with contextlib.suppress(ConnectionError):
                connection.request(method, path, body, self._headers)
            with connection.getresponse() as response:
                if warning := response.getheader("Ottla-Warning"):
                    warnings.warn(warning, stacklevel=1)
                return response.status, response.read()

    def _failure(self, cause: str) -> OttlaError:
        end = self._process.describe_end(wait=1) if self._process else None
        log = self._process.last_log_lines() if self._process else []
        if end is not None:
            return OttlaError("OTTLA_NOT_RUNNING", with_log(f"The broker {end}.", log))
        return OttlaError("OTTLA_UNREACHABLE", with_log(f"The call to {self._address} failed: {cause}.", log))


def _segment(name: str, value: object) -> str:
    if not isinstance(value, str | int) or isinstance(value, bool):
        raise OttlaError("OTTLA_INVALID_ARGUMENT", f"The {name} must be a name or an ID, not {value!r}.")
    text = str(plain(value))
    # A URL cannot have these as segments, but they are valid group IDs.
    return f"[{text}]" if text in ("", ".", "..") else quote(text, safe="")
