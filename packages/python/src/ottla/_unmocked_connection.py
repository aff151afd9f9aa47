"""An HTTP connection that a test's mocks do not see.

Libraries such as vcrpy, HTTPretty and pytest-socket replace names in `http.client` and `socket` during a test. pytest
imports this module before any test, so it binds the originals.
"""

import socket
import ssl
from http.client import HTTPConnection
from socket import getaddrinfo

_LOOPBACK_HOSTS = ("127.0.0.1", "::1", "localhost")


class _Socket(socket.socket):
    connect = socket.socket.connect


class UnmockedConnection(HTTPConnection):
    """It does TLS itself, because HTTPSConnection's constructor looks up its own name, which may be a mock's."""

    request = HTTPConnection.request
    getresponse = HTTPConnection.getresponse

    def __init__(self, address: str, tls: ssl.SSLContext | None, timeout: float) -> None:
        super().__init__(address)
        self._tls = tls
        self._timeout = timeout

    def connect(self) -> None:
        self.sock = _connect(self.host, self.port, self._timeout)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if self._tls is not None:
            self.sock = self._tls.wrap_socket(self.sock, server_hostname=self.host)


def _connect(host: str, port: int, timeout: float) -> socket.socket:
    # A program may replace the resolver on purpose, to reach a name such as a container's.
    resolve = getaddrinfo if host in _LOOPBACK_HOSTS else socket.getaddrinfo
    failure = OSError(f"{host} has no address")
    for family, kind, protocol, _, address in resolve(host, port, 0, socket.SOCK_STREAM):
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
