import socket
from datetime import timedelta
from pathlib import Path

import pytest
from support import fails, send

from ottla import models

with_kdc = pytest.mark.ottla(users={"alice": "a", "bob": "b"}, kerberos=True, topics=["orders"])


@with_kdc
def test_the_environment_names_the_files_of_a_user(ottla):
    files = ottla.kerberos
    alice, bob = files.users
    assert bob.principal == "bob@OTTLA.TEST"
    assert all(Path(file).is_file() for file in (files.properties_file, files.librdkafka_file, bob.keytab_file))
    first, second = ottla.kerberos_environment(), ottla.kerberos_environment(user="bob")
    assert files.kdc_address in Path(first["KRB5_CONFIG"]).read_text()
    assert first["KRB5_CLIENT_KTNAME"] == f"FILE:{alice.keytab_file}"
    assert second["KRB5_CLIENT_KTNAME"] == f"FILE:{bob.keytab_file}"
    assert first["KRB5CCNAME"] != second["KRB5CCNAME"]
    with fails("OTTLA_INVALID_ARGUMENT", "alice, bob"):
        ottla.kerberos_environment(user="carol")


@with_kdc
def test_clients_use_gssapi_only_on_request(ottla):
    assert send(ottla, "orders", "a") is None
    assert ottla.confluent_kafka_config(kerberos=True)["sasl.mechanism"] == "GSSAPI"
    for config in (ottla.kafka_python_config, ottla.aiokafka_config):
        assert config(kerberos=True) == {
            "bootstrap_servers": [ottla.bootstrap_servers],
            "security_protocol": "SASL_PLAINTEXT",
            "sasl_mechanism": "GSSAPI",
            "sasl_kerberos_service_name": "kafka",
        }
    with fails("OTTLA_INVALID_ARGUMENT", "kerberos_environment"):
        ottla.aiokafka_config(user="bob", kerberos=True)


@with_kdc
def test_the_kdc_is_changed_until_a_reset(ottla):
    before, address = ottla.kdc(), ottla.kerberos.kdc_address
    changed = ottla.change_kdc(running=False, ticket_lifetime=timedelta(minutes=1), renew_lifetime=0, clock_offset=-2)
    assert changed == ottla.kdc() == models.KdcStatus("OTTLA.TEST", address, False, 60_000, 0, -2000)
    with fails("OTTLA_INVALID_ARGUMENT", "ticket_lifetime.*at least 0"):
        ottla.change_kdc(ticket_lifetime=-1)
    ottla.reset()
    assert ottla.kdc() == before
    host, _, port = address.rpartition(":")
    socket.create_connection((host, int(port))).close()


def test_there_is_no_kdc_by_default(ottla):
    assert ottla.kerberos is None
    for call in (ottla.kdc, ottla.kerberos_environment, lambda: ottla.confluent_kafka_config(kerberos=True)):
        with fails("OTTLA_NOT_ENABLED", "kerberos"):
            call()
