"""Manages SCRAM users, and remembers their passwords for the clients' settings."""

from .. import models
from .._client_configs import Login
from .._errors import invalid_argument
from .._http import ControlPort
from .base import BaseApi

# This also keeps a password out of pytest's report, which shows the arguments of a frame.
__tracebackhide__ = True


class SecurityApi(BaseApi):
    def __init__(self, port: ControlPort) -> None:
        super().__init__(port)
        self._scram_logins: dict[str, Login] = {}

    def set_user(
        self, user: str, password: str, *, mechanism: models.ScramMechanism | None = None, iterations: int | None = None
    ) -> None:
        """Adds a SCRAM user, or changes the password of one. By default, it sets the credentials of both mechanisms.

        `confluent_kafka_config` and the like then log this user in with the new password.
        """
        # The traceback of the JSON encoder would show the value.
        if not isinstance(password, str):
            raise invalid_argument(f"password must be a string, not {type(password).__name__}.")
        self._port.call("setUser", object, user=user, password=password, mechanism=mechanism, iterations=iterations)
        self._scram_logins[user] = Login(user, password, mechanism)

    def delete_user(self, user: str) -> None:
        """Deletes a user's SCRAM credentials. Its ACLs and its open connections remain."""
        self._port.call("deleteUser", object, user=user)
        self._scram_logins.pop(user, None)
