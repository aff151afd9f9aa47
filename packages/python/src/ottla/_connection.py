"""Opens the HTTP connections of control calls, past a test's mocks where that is possible."""

import http.client
import socket
import ssl
from types import FunctionType, ModuleType


def _is_own(function: object, module: ModuleType) -> bool:
    """A mock can copy a function's name and module, but not its code."""
    return isinstance(function, FunctionType) and function.__globals__ is vars(module)


def _has_originals() -> bool:
    connection = http.client.HTTPConnection
    methods = [getattr(connection, name, None) for name in ("__init__", "request", "getresponse")]
    return (
        all(_is_own(method, http.client) for method in methods)
        and _is_own(socket.getaddrinfo, socket)
        and _is_own(getattr(socket.socket, "__init__", None), socket)
        and "connect" not in vars(socket.socket)
        and _is_own(ssl.SSLContext.wrap_socket, ssl)
    )


# A mock that is active during this import must not be bound, because it would outlast its test.
_HAS_ORIGINALS = _has_originals()
if _HAS_ORIGINALS:
    from ._unmocked_connection import UnmockedConnection


def new_connection(address: str, tls: ssl.SSLContext | None, timeout: float) -> http.client.HTTPConnection:
    # The original socket would block all green threads, including the application that the call waits for.
    is_green = str(getattr(socket.socket, "__module__", "")).partition(".")[0] in ("gevent", "eventlet")
    # A mock of TLS would send the login unencrypted on the original socket.
    has_real_tls = tls is None or _is_own(getattr(type(tls), "wrap_socket", None), ssl)

    connection: http.client.HTTPConnection
    if _HAS_ORIGINALS and has_real_tls and not is_green:
        connection = UnmockedConnection(address, tls, timeout)
    elif tls is None:
        connection = http.client.HTTPConnection(address, timeout=timeout)
    else:
        connection = http.client.HTTPSConnection(address, timeout=timeout, context=tls)
    return connection
