"""The settings with which the common Kafka clients reach a broker."""

import ssl
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ._conversions import without_none
from ._errors import OttlaError, invalid_argument
from .models import KerberosFiles


@dataclass(frozen=True)
class Login:
    username: str | None = None
    password: str | None = field(default=None, repr=False)
    mechanism: str | None = None
    """It is set if the password is valid for only one mechanism."""
    kerberos_service: str | None = None


@dataclass(frozen=True)
class ClientSettings:
    bootstrap_servers: str
    security_protocol: str
    sasl_mechanism: str | None
    ca_certificate: str | None
    passwords: Mapping[str, str] = field(repr=False)
    scram_logins: Mapping[str, Login]
    """The broker object updates this mapping in `set_user` and `delete_user`."""
    kerberos: KerberosFiles | None

    def for_librdkafka(self, user: str | None, kerberos: bool) -> dict[str, Any]:
        login = self._kerberos_login(user) if kerberos else self._login(user)
        return without_none(
            {
                "bootstrap.servers": self.bootstrap_servers,
                "security.protocol": self.security_protocol,
                "ssl.ca.pem": self.ca_certificate,
                "sasl.mechanism": login.mechanism or self.sasl_mechanism,
                "sasl.username": login.username,
                "sasl.password": login.password,
                "sasl.kerberos.service.name": login.kerberos_service,
                # This stops librdkafka from running kinit. The Kerberos library gets its tickets with the keytab.
                "sasl.kerberos.min.time.before.relogin": 0 if kerberos else None,
            }
        )

    def as_keywords(self, user: str | None, kerberos: bool) -> dict[str, Any]:
        """kafka-python and aiokafka have the same names for these."""
        login = self._kerberos_login(user) if kerberos else self._login(user)
        trusted = self.ca_certificate
        return without_none(
            {
                "bootstrap_servers": self.bootstrap_servers.split(","),
                "security_protocol": self.security_protocol,
                "ssl_context": ssl.create_default_context(cadata=trusted) if "SSL" in self.security_protocol else None,
                "sasl_mechanism": login.mechanism or self.sasl_mechanism,
                "sasl_plain_username": login.username,
                "sasl_plain_password": login.password,
                "sasl_kerberos_service_name": login.kerberos_service,
            }
        )

    def for_schema_registry(self, url: str, ca_file: str | None, user: str | None) -> dict[str, Any]:
        login = self._login(user)
        user_info = None if login.username is None else f"{login.username}:{login.password}"
        return without_none({"url": url, "ssl.ca.location": ca_file, "basic.auth.user.info": user_info})

    def kerberos_environment(self, user: str | None) -> dict[str, str]:
        files = self._kerberos_files()
        found = next((each for each in files.users if user in (None, each.username)), None)
        if found is None:
            known = ", ".join(each.username for each in files.users)
            raise invalid_argument(f'"{user}" has no Kerberos principal. Only the users from the start do ({known}).')
        return {
            "KRB5_CONFIG": files.krb5_conf_file,
            "KRB5_CLIENT_KTNAME": f"FILE:{found.keytab_file}",
            # A new cache has no tickets from an earlier test, and leaves those of the developer alone.
            "KRB5CCNAME": f"MEMORY:ottla-{uuid.uuid4()}",
        }

    def _kerberos_files(self) -> KerberosFiles:
        if self.kerberos is None:
            raise OttlaError("OTTLA_NOT_ENABLED", "The broker has no KDC. Start it with kerberos=True and users.")
        return self.kerberos

    def _kerberos_login(self, user: str | None) -> Login:
        if user is not None:
            raise invalid_argument("GSSAPI takes the user from the environment. Pass user to kerberos_environment.")
        return Login(mechanism="GSSAPI", kerberos_service=self._kerberos_files().service_name)

    def _login(self, user: str | None) -> Login:
        if user is None and not self.passwords:
            return Login()
        logins = {**{name: Login(name, password) for name, password in self.passwords.items()}, **self.scram_logins}
        if user is None:
            return next(iter(logins.values()))
        if user not in logins:
            known = ", ".join(logins) or "none"
            raise invalid_argument(f'"{user}" is not one of the users from the start or from set_user ({known}).')
        if not self.security_protocol.startswith("SASL"):
            raise invalid_argument(f'"{user}" cannot log in, because the broker was started without users.')
        return logins[user]
