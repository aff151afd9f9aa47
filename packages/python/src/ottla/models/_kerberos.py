"""The test KDC, and the files that clients need to log in with it."""

from dataclasses import dataclass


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


@dataclass(frozen=True)
class KdcStatus:
    realm: str
    kdc_address: str
    running: bool
    ticket_lifetime_ms: int
    renew_lifetime_ms: int
    clock_offset_ms: int
