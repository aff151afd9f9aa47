"""The types that are not generated: the files for Kerberos clients, and an exported snapshot."""

from dataclasses import dataclass
from typing import Any, TypedDict


@dataclass(frozen=True)
class KerberosUser:
    username: str
    principal: str
    """The user's Kerberos principal, such as `alice@OTTLA.TEST`."""
    keytab_file: str


@dataclass(frozen=True)
class KerberosFiles:
    realm: str
    service_name: str
    kdc_address: str
    krb5_conf_file: str
    """The value for `KRB5_CONFIG`."""
    properties_file: str
    """The Java client settings that log the first user in with GSSAPI."""
    librdkafka_file: str
    """The same settings for librdkafka and kcat."""
    users: list[KerberosUser]


class ExportedSnapshot(TypedDict):
    """A snapshot with its content. Save it with `json.dump`, or pass it to `Broker.start(from_snapshot=...)`."""

    format: str
    version: int
    content: Any
