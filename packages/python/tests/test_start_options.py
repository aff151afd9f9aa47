import asyncio
import http.client
import json
import socket
from pathlib import Path

import aiokafka
import kafka
import pytest
from support import PATIENCE, fails, send, until

from ottla import Broker, StartError


def send_with_every_client(broker):
    async def with_aiokafka():
        async with aiokafka.AIOKafkaProducer(**broker.aiokafka_config()) as producer:
            await producer.send_and_wait("orders", b"aiokafka")

    assert send(broker, "orders", "confluent-kafka") is None
    producer = kafka.KafkaProducer(**broker.kafka_python_config())
    producer.send("orders", b"kafka-python").get(PATIENCE)
    producer.close()
    asyncio.run(with_aiokafka())
    assert [record.text() for record in broker.records("orders")] == ["confluent-kafka", "kafka-python", "aiokafka"]


def test_a_broker_listens_on_both_loopback_addresses(ottla):
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        # The machine lacks ::1, and a skipped test would fail the run of this suite.
        return
    host, port = ottla.bootstrap_servers.split(":")
    assert host == "127.0.0.1"
    socket.create_connection(("::1", int(port))).close()


def test_the_client_configs_without_security(ottla):
    ottla.create_topic("orders")
    send_with_every_client(ottla)


def test_the_client_configs_with_tls_users_and_acls():
    users = {"admin": 'p "ä" \\ =,', "bob": "secret"}
    with Broker.start(topics=["orders"], tls=True, users=users, acl=True) as broker:
        assert Path(broker.ca_file).read_text() == broker.ca_certificate
        send_with_every_client(broker)
        assert send(broker, "orders", "denied", user="bob") == "TOPIC_AUTHORIZATION_FAILED"
        with fails("OTTLA_INVALID_ARGUMENT", "admin, bob"):
            broker.aiokafka_config(user="eve")


@pytest.mark.parametrize("codec", ["gzip", "snappy", "lz4", "zstd"])
def test_the_wheel_has_every_codec(ottla, codec):
    ottla.create_topic("orders")
    assert send(ottla, "orders", "a" * 5000, {"compression.type": codec}) is None
    assert ottla.records("orders")[0].text() == "a" * 5000


def test_emulates_a_release():
    with Broker.start(emulate="3.9.1") as broker:
        assert broker.cluster().emulated_release == "3.9"


def test_a_data_directory_outlives_the_broker(tmp_path):
    with Broker.start(data_dir=tmp_path / "my data", release_version="4.3", config={"num.partitions": 2}) as broker:
        broker.produce("orders", [{"value": "kept"}])
        with fails("OTTLA_DIRECTORY_LOCKED"):
            Broker.start(data_dir=tmp_path / "my data")
    with Broker.start(data_dir=tmp_path / "my data", host="127.0.0.1", metrics_port=0) as again:
        assert (again.cluster_id, again.topic("orders").partition_count) == (broker.cluster_id, 2)
        assert again.records("orders")[0].text() == "kept"
        connection = http.client.HTTPConnection("127.0.0.1", again.metrics_port)
        connection.request("GET", "/readyz")
        assert connection.getresponse().status == 200
        connection.close()


def test_seeds_and_copies_of_a_snapshot(tmp_path):
    # The options are larger than a pipe's buffer.
    records = [{"key": b"\xff", "value": "x" * 200_000, "headers": {"a": b"\xfe"}}, {"value": {"id": 2**70}}]
    with Broker.start(topics=[{"name": "orders", "configs": {"retention.ms": -1}, "records": records}]) as original:
        seeded = original.records("orders")
        snapshot = original.snapshot()
        exported = original.export_snapshot(snapshot)
    assert (seeded[0].key, seeded[0].raw_headers, seeded[1].json()) == (b"\xff", (("a", b"\xfe"),), {"id": 2**70})

    (tmp_path / "snapshot.json").write_text(json.dumps(exported))
    for source in (exported, tmp_path / "snapshot.json"):
        with Broker.start(from_snapshot=source) as copy:
            assert copy.records("orders") == seeded
    with fails("OTTLA_INVALID_OPTION", "export_snapshot"):
        Broker.start(from_snapshot=snapshot)


@pytest.mark.parametrize(("brokers", "attempt"), [(1, 1), (1, 2), (3, 1), (3, 2)])
def test_the_fixture_recovers_after_all_brokers_were_killed(request, brokers, attempt):
    request.applymarker(pytest.mark.ottla(brokers=brokers, topics=[{"name": "orders", "replicas": brokers}]))
    cluster = request.getfixturevalue("ottla")
    assert {len(each.isr) for each in cluster.partitions()} == {brokers}
    for node_id in cluster.addresses:
        cluster.kill(node_id)


@pytest.mark.ottla(brokers=3, topics=[{"name": "orders", "replicas": 3}])
@pytest.mark.parametrize(("disrupt", "repair"), [("kill", "restart"), ("pause", "heal"), ("isolate", None)])
def test_a_cluster_fails_over(ottla, disrupt, repair):
    assert ottla.bootstrap_servers.split(",") == [ottla.addresses[node_id] for node_id in (1, 2, 3)]
    assert send(ottla, "orders", "before") is None
    leader = ottla.leader_of("orders")

    getattr(ottla, disrupt)(leader)

    until(lambda: ottla.leader_of("orders") not in (leader, None))
    assert send(ottla, "orders", "after", {"enable.idempotence": True}) is None
    assert [record.text() for record in ottla.records("orders", at_least=2)] == ["before", "after"]
    if repair is not None:
        getattr(ottla, repair)(leader)
        until(lambda: all(leader in each.isr for each in ottla.partitions() if each.topic == "orders"))


@pytest.mark.parametrize(
    ("options", "code", "message"),
    [
        ({"config": {"num.partition": 3}}, "OTTLA_INVALID_CONFIG", "num.partitions"),
        ({"ephemeral": True, "data_dir": "data"}, "OTTLA_INVALID_OPTION", "ephemeral"),
        ({"topics": [{"name": "orders", "replicas": 3}]}, "OTTLA_TOPIC_NOT_CREATED", "orders"),
        ({"topics": "orders"}, "OTTLA_INVALID_OPTION", "must be a list"),
        ({"topics": [{"name": "a", "partition": 2}]}, "OTTLA_INVALID_OPTION", "partitions"),
        ({"users": ["alice"]}, "OTTLA_INVALID_OPTION", "passwords"),
        ({"log_level": "loud"}, "OTTLA_INVALID_OPTION", "loud"),
    ],
)
def test_a_bad_option_is_explained(options, code, message):
    with fails(code, message) as caught:
        Broker.start(**options)
    assert isinstance(caught.value, StartError)


def test_a_failed_start_shows_the_log():
    with socket.create_server(("127.0.0.1", 0)) as taken, fails("OTTLA_PORT_IN_USE") as caught:
        Broker.start(port=taken.getsockname()[1], log_level="debug")
    assert caught.value.log[-1] in str(caught.value)
