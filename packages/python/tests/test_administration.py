from datetime import datetime, timedelta

import confluent_kafka
import pytest
from support import PATIENCE, fails

from ottla import models

pytestmark = pytest.mark.ottla(topics=["orders"])


def test_partitions_are_added(ottla):
    assert ottla.add_partitions("orders", count=2).partition_count == 3
    assert ottla.add_partitions("orders", total=4).partition_count == 4
    with fails("OTTLA_INVALID_ARGUMENT", "total"):
        ottla.add_partitions("orders")


def test_a_topic_is_trimmed_and_emptied(ottla):
    now = datetime.now()
    written = ottla.produce("orders", [{"value": n, "timestamp": now + timedelta(seconds=n)} for n in range(4)])
    assert ottla.empty_topic("orders", dry_run=True)[0].deleted == 4
    assert ottla.trim_topic("orders", offset=written[1].offset) == [models.TrimmedPartition(0, written[1].offset, 1)]
    ottla.trim_topic("orders", timestamp=now + timedelta(seconds=2), partition=0)
    with fails("OTTLA_INVALID_ARGUMENT", "empty_topic"):
        ottla.trim_topic("orders")
    assert [record.json() for record in ottla.records("orders")] == [2, 3]
    ottla.empty_topic("orders")
    assert ottla.records("orders") == []


def test_a_group_seeks_by_a_shift_and_to_another_group(ottla):
    ottla.produce("orders", [{"value": n} for n in range(4)])
    ottla.seek("billing", to="latest", topic="orders")
    assert ottla.seek("billing", shift=-3, dry_run=True)[0].lag == 3
    assert ottla.seek("billing", shift=-1)[0].lag == 1
    ottla.seek("audit", to_group="billing", topic="orders")
    assert ottla.group("audit").lag == 1
    with fails("OTTLA_INVALID_ARGUMENT", "exactly one"):
        ottla.seek("billing", shift=0, to_group="audit")


def test_a_group_has_settings(ottla):
    def own():
        return {entry.name: entry.value for entry in ottla.group_configs("a/b") if entry.source == "group"}

    ottla.set_group_configs("a/b", {"share.auto.offset.reset": "earliest"})
    assert own() == {"share.auto.offset.reset": "earliest"}
    ottla.set_group_configs("a/b", {"share.auto.offset.reset": None})
    assert own() == {}


def test_an_open_transaction_is_listed_and_aborted(ottla):
    settings = {"transactional.id": "billing-1", "transaction.timeout.ms": 600_000}
    producer = confluent_kafka.Producer(ottla.confluent_kafka_config(settings))
    producer.init_transactions(PATIENCE)
    producer.begin_transaction()
    producer.produce("orders", "open")
    assert producer.flush(PATIENCE) == 0
    [later] = ottla.produce("orders", [{"value": "later"}])

    [found] = ottla.transactions()
    assert (found.transactional_id, found.state, found.timeout_ms) == ("billing-1", "Ongoing", 600_000)
    assert found.partitions == [models.TransactionPartition("orders", 0, later.offset - 1)]
    ottla.abort_transaction(transactional_id="billing-1")
    assert [record.text() for record in ottla.records("orders", at_least=1)] == ["later"]
    with pytest.raises(confluent_kafka.KafkaException):
        producer.commit_transaction(PATIENCE)
