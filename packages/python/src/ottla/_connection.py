"""Opens HTTP connections that a test's mocks do not see.

Libraries such as vcrpy, HTTPretty and pytest-socket replace names in `http.client` and `socket` during a test. pytest
imports this module before any test, so it binds the originals.
"""

import socket
import ssl
from http.client import HTTPConnection
from socket import getaddrinfo

_GREEN_LIBRARIES = ("gevent", "eventlet")


class _Socket(socket.socket):
    connect = socket.socket.connect


class Connection(HTTPConnection):
    """It does TLS itself, because HTTPSConnection's constructor looks up its own name, which may be a mock's."""

    request = HTTPConnection.request
    getresponse = HTTPConnection.getresponse

    def open(self, tls: ssl.SSLContext | None, timeout: float) -> None:
        self.sock = _connect(self.host, self.port, timeout)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls is not None:
            self.sock = tls.wrap_socket(self.sock, server_hostname=self.host)


def _connect(host: str, port: int, timeout: float) -> socket.socket:
    # The original socket would block all green threads, including the application that the call waits for.
    if getattr(socket.socket, "__module__", "").partition(".")[0] in _GREEN_LIBRARIES:
        return socket.create_connection((host, port), timeout)

    failure = OSError(f"{host} has no address")
    for family, kind, protocol, _, address in getaddrinfo(host, port, type=socket.SOCK_STREAM):
        connection = None
        try:
            connection = _Socket(family, kind, protocol)
            connection.settimeout(timeout)
            connection.connect(address)
            return connection
        except OSError as error:
            failure = error
            if connection is not None:
                connection.close()
    raise failure
