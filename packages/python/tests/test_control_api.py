import dataclasses
import json
import pickle
from datetime import UTC, datetime, timedelta

import confluent_kafka
import pytest
from support import PATIENCE, fails, send, until

from ottla import models


def test_records_keep_every_byte(ottla):
    time = datetime(2040, 1, 2, tzinfo=UTC)
    ottla.create_topic("orders", partitions=3, configs={"message.timestamp.after.max.ms": 2**63 - 1})
    headers = [("a", "1"), ("a", b"\xff"), ("b", None)]
    positions = ottla.produce(
        "orders",
        [
            {"key": "ключ", "value": {"id": 2**70, "é": None}, "partition": 2, "timestamp": time},
            {"key": b"\x00\xfe", "value": b"", "partition": 2, "headers": headers, "timestamp": 2**62 + 1},
            {"value": None, "partition": 2, "headers": {"n": 1}},
        ],
    )

    first, second, third = ottla.records("orders", at_least=3)
    assert positions[0] == models.RecordPosition("orders", 2, first.offset, int(time.timestamp()) * 1000)
    assert (first.key_text(), first.text()) == ("ключ", f'{{"id":{2**70},"é":null}}')
    assert first.json() == {"id": 2**70, "é": None}
    assert (second.key, second.value, second.timestamp) == (b"\x00\xfe", b"", 2**62 + 1)
    assert second.raw_headers == (("a", b"1"), ("a", b"\xff"), ("b", None))
    assert (third.key, third.text(), third.json(), third.headers) == (None, None, None, {"n": "1"})
    assert ottla.records("orders", max=1) == [first]
    assert ottla.records("orders", partition=0) == []
    with fails("OTTLA_INVALID_ARGUMENT", 'partition 2 of topic "orders" is not JSON'):
        second.json()


def test_a_record_that_was_read_can_be_written_again(ottla):
    ottla.create_topic("wide", partitions=3)
    ottla.create_topic("narrow", partitions=2)
    ottla.produce("wide", [{"value": b"\xff", "partition": 2, "headers": [("a", "1"), ("a", "2")]}])
    [read] = ottla.records("wide")

    ottla.produce("narrow", [read, dataclasses.replace(read, partition=1, value=b"new")])

    [same], [changed] = (ottla.records("narrow", partition=partition) for partition in (0, 1))
    assert (same.value, same.raw_headers, same.timestamp) == (read.value, read.raw_headers, read.timestamp)
    assert changed.value == b"new"
    for record in (dataclasses.replace(read, transaction="aborted"), {"value": "v", "transaction": "open"}):
        with fails("OTTLA_INVALID_ARGUMENT", "would commit it"):
            ottla.produce("narrow", [record])


def test_an_open_transaction_is_read_only_on_request(ottla):
    ottla.create_topic("orders")
    producer = confluent_kafka.Producer(ottla.confluent_kafka_config({"transactional.id": "writer"}))
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("orders", "a")
    [record] = ottla.records("orders", at_least=1, isolation="read_uncommitted")
    assert (record.transaction, ottla.records("orders")) == ("open", [])

    page = ottla.browse_records("orders")
    producer.abort_transaction(PATIENCE)
    [settled] = until(lambda: ottla.tail_records("orders", page.position, open=page.records).settled)
    assert settled.aborted


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda b: b.produce("t", {"value": 1}), "records must be a list"),
        (lambda b: b.produce("t", ["text"]), r"records\[0\] must be a dict"),
        (lambda b: b.produce("t", [{"value": 1, "heders": {}}]), "heders"),
        (lambda b: b.produce("t", [{"key": "a"}]), '"value" is required'),
        (lambda b: b.produce("t", [{"value": {1, 2}}]), r"The value of records\[0\] cannot be written as JSON"),
        (lambda b: b.produce("t", [{"value": 1, "headers": ["a"]}]), "pairs"),
        (lambda b: b.records("t", timeout=30_000), "timeout is in seconds"),
        (lambda b: b.records("t", timeout="5s"), "number of seconds"),
        (lambda b: b.topic(None), "must be a name"),
        (lambda b: b.fault(api="Produc"), "Produce"),
        (lambda b: b.seek("g", to="earliest", offset=0), "exactly one"),
        (lambda b: b.reset({"deleteTopics": True}), "result of snapshot"),
        (lambda b: b.events(kind=[]), "must not be empty"),
    ],
)
def test_bad_input_is_explained(ottla, call, message):
    with fails("OTTLA_INVALID_ARGUMENT", message):
        call(ottla)


def test_errors_have_codes_and_survive_pickling(ottla):
    with fails("OTTLA_NOT_FOUND") as caught:
        ottla.topic("missing")
    copy = pickle.loads(pickle.dumps(caught.value))
    assert (copy.code, copy.kafka_error, str(copy)) == (
        "OTTLA_NOT_FOUND",
        "UNKNOWN_TOPIC_OR_PARTITION",
        str(caught.value),
    )
    with fails("OTTLA_TIMEOUT", "missing"):
        ottla.wait_for(topic="missing", timeout=timedelta(milliseconds=50))
    with fails("OTTLA_LIMIT_EXCEEDED"):
        ottla.produce("orders", [{"value": "x" * 34 * 2**20}])


def test_topics_and_settings(ottla):
    created = ottla.create_topic("orders", partitions=2, replicas=1, configs={"cleanup.policy": "compact"})
    assert (created.partition_count, created.configs) == (2, {"cleanup.policy": "compact"})
    ottla.wait_for(topic="orders", leaders=True)
    assert ottla.topics() == [models.TopicSummary("orders", False, 2, 1)]
    assert ottla.leader_of("orders", 1) == ottla.controller_id() == ottla.info().node_id

    ottla.set_topic_configs("orders", {"retention.ms": 2**63 - 1, "cleanup.policy": None})
    assert ottla.topic("orders").configs == {"retention.ms": str(2**63 - 1)}
    assert [entry.name for entry in ottla.topic_configs("orders") if entry.source == "topic"] == ["retention.ms"]
    ottla.set_broker_configs("all", {"message.max.bytes": 5000})
    assert ("message.max.bytes", "5000") in [(entry.name, entry.value) for entry in ottla.broker_configs("all")]

    ottla.delete_topic("orders")
    with fails("OTTLA_NOT_FOUND"):
        ottla.leader_of("orders")


def test_browsing(ottla):
    first, *_ = ottla.produce("orders", [{"value": value} for value in ("apple", "pear", "plum")])
    page = ottla.browse_records("orders", limit=2)
    assert [record.value.data for record in page.records] == [b"plum", b"pear"]
    assert json.loads(ottla.export_records("orders", cursor=page.cursor).lines)["value"] == "apple"
    assert ottla.read_record("orders", 0, first.offset, max_bytes=2).value == models.Content("YXA=", 5, True)
    assert ottla.topic_statistics(topic="orders")[0].records == 3


@pytest.mark.parametrize("group", ["billing", "a/b ü?%", ".."])
def test_the_offsets_of_a_group(ottla, group):
    positions = ottla.produce("orders", [{"value": "a"}, {"value": "b"}])
    assert ottla.seek(group, to="earliest", topic="orders")[0].lag == 2
    assert ottla.seek(group, offset=positions[1].offset)[0].lag == 1
    assert ottla.seek(group, timestamp=datetime.now() - timedelta(days=1))[0].lag == 2
    assert (ottla.group(group).lag, ottla.group_overviews()[0].topics) == (2, ["orders"])
    ottla.delete_group(group)
    assert ottla.groups() == []


def test_the_members_of_a_group(ottla):
    ottla.produce("orders", [{"value": "a"}])
    settings = {"group.id": "readers", "client.id": "reader", "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer(ottla.confluent_kafka_config(settings))
    try:
        consumer.subscribe(["orders"])
        consumer.commit(consumer.poll(PATIENCE), asynchronous=False)
        ottla.wait_for(group="readers", members=1, lag=0)
        [member] = ottla.group("readers").members
        assert member.assignment == [models.MemberAssignment("orders", [0])]
        assert "reader" in [client.client_id for client in ottla.clients()]

        cursor = ottla.event_page().cursor
        ottla.expire_member("readers", member.member_id)
        [event] = ottla.event_page(after=cursor, kind=["member-timed-out", "reset"], wait=PATIENCE).events
        assert (event.kind, event.group) == ("member-timed-out", "readers")
    finally:
        consumer.close()


def test_faults(ottla):
    ottla.create_topic("orders")
    assert "NOT_ENOUGH_REPLICAS" in ottla.fault_choices().errors
    with ottla.fault(api="Produce", topic="orders", error="NOT_ENOUGH_REPLICAS", times="always", delay=0.01) as fault:
        with fails("OTTLA_FAULT_NOT_HIT"):
            ottla.verify_faults()
        assert send(ottla, "orders", "a", {"retries": 0}) == "NOT_ENOUGH_REPLICAS"
        assert (fault.hit().rule.times, ottla.faults()[0].rule.delay_ms) == ("always", 10)
        ottla.verify_faults()
    assert (fault.hits(), fault.status().state) == (1, "removed")
    with ottla.fault(api="Produce", until_restart=True) as fault:
        assert fault.status().rule.until_restart
    assert send(ottla, "orders", "b") is None
    assert ottla.events(kind="fault-hit", since=datetime.now() - timedelta(hours=1))[0].count == 1


def test_snapshots_and_time(ottla):
    ottla.produce("orders", [{"value": "saved"}])
    snapshot = ottla.snapshot()
    assert snapshot in ottla.snapshots()
    ottla.advance(timedelta(days=6))
    assert len(ottla.records("orders")) == 1
    ottla.advance("2d")
    assert ottla.records("orders") == []

    for topic in ("kept", "deleted"):
        ottla.produce(topic, [{"value": topic}])
    ottla.reset(snapshot, delete_topics=True, keep_topics=["kept"])
    assert {each.name: ottla.records(each.name)[0].text() for each in ottla.topics()} == {
        "orders": "saved",
        "kept": "kept",
    }
    ottla.delete_snapshot(snapshot)
    assert snapshot not in ottla.snapshots()


def test_events_are_not_empty_because_some_are_missing(ottla, monkeypatch):
    empty = ottla.event_page(group="nobody")
    for gap, code in [({"dropped": True}, "OTTLA_LIMIT_EXCEEDED"), ({"unreachable": [2]}, "OTTLA_UNREACHABLE")]:
        page = dataclasses.replace(empty, **gap)
        monkeypatch.setattr(ottla, "event_page", lambda page=page, **_: page)
        with fails(code):
            ottla.events(group="nobody")
