from datetime import datetime, timedelta

import pytest
from support import fails

LARGE = "value.total + 1 > 10 && headers.source == 'tést'"
ORDERS = [
    {"key": key, "value": value, "headers": {"source": "tést"}}
    for key, value in {"a": {"total": 5}, "b": {"total": 20}, "c": {"note": "Müller"}, "d": {"total": 30}}.items()
]

pytestmark = pytest.mark.ottla(topics=[{"name": "orders", "records": ORDERS}, {"name": "retries", "partitions": 3}])


def test_reads_and_waits_count_the_matches(ottla):
    with pytest.warns(UserWarning, match="failed on 1 record"):
        assert [record.key for record in ottla.records("orders", filter=LARGE, at_least=2)] == [b"b", b"d"]
    ottla.wait_for(topic="orders", filter=LARGE, at_least=2)
    with fails("OTTLA_TIMEOUT"):
        ottla.wait_for(topic="orders", filter=LARGE, at_least=3, timeout=0.1)
    with fails("OTTLA_INVALID_ARGUMENT"):
        ottla.records("orders", filter="value.total >")


@pytest.mark.filterwarnings("ignore:The matches")
def test_only_a_named_time_is_waited_for_a_first_match(ottla):
    start = datetime.now()
    assert ottla.records("retries") == []
    assert datetime.now() - start < timedelta(seconds=ottla.timeout or 30)
    start = datetime.now()
    assert ottla.records("orders", filter="value.total > 99", timeout=0.3) == []
    assert datetime.now() - start > timedelta(seconds=0.25)
    with fails("OTTLA_INVALID_ARGUMENT", "totl is missing"):
        ottla.records("orders", filter="value.totl > 99")


def test_a_page_has_columns_matches_and_failures(ottla):
    page = ottla.browse_records("orders", filter=LARGE, order="oldest", columns=["value.total", "value.note"])
    assert [record.columns for record in page.records] == [["20", None], ["30", None]]
    assert page.failures.count == 1
    assert "total" in page.failures.reasons[0].reason
    [found] = ottla.browse_records("orders", search="müller").records
    assert (found.match.field, found.match.text) == ("value", "Müller")
    assert ottla.export_records("orders", filter=LARGE, order="oldest").count == 2

    ottla.produce("orders", ORDERS)
    tail = ottla.tail_records("orders", page.position, filter=LARGE, columns="keyText")
    assert ([record.columns for record in tail.records], tail.failures.count) == ([["d"], ["b"]], 1)


def test_matches_are_copied_with_their_keys_and_headers(ottla):
    yesterday = datetime.now() - timedelta(days=1)
    assert ottla.copy_records("orders", to="retries", until=yesterday).copied == 0
    assert ottla.copy_records("orders", to="retries", since=yesterday, dry_run=True).copied == 4
    result = ottla.copy_records("orders", to="retries", filter=LARGE, keep_partitions=True)
    assert (result.copied, result.scanned, result.failures.count) == (2, 4, 1)
    copies = [(record.partition, record.key, record.headers["source"]) for record in ottla.records("retries")]
    assert copies == [(0, b"b", "tést"), (0, b"d", "tést")]
    ottla.copy_records("retries", to="bare", drop_headers="source")
    assert ["source" in record.headers for record in ottla.records("bare")] == [False, False]


def test_a_copy_in_several_steps_writes_each_record_once(ottla, monkeypatch):
    monkeypatch.setattr("ottla._control.records._COPY_STEP_MS", 1)
    ottla.produce("retries", [{"key": n, "value": "a" * 200_000} for n in range(40)])
    ottla.empty_topic("orders")
    assert ottla.copy_records("retries", to="orders").copied == 40
    assert sorted(int(record.key) for record in ottla.records("orders")) == list(range(40))


def test_the_partitioner_is_chosen(ottla):
    for name in ("hashed", "copies"):
        ottla.create_topic(name, partitions=6)
    ottla.produce("hashed", [{"key": "a", "value": 1}], partitioner="librdkafka")
    assert "librdkafka" in ottla.copy_records("hashed", to="copies", dry_run=True).notes[0]
    assert ottla.copy_records("hashed", to="copies", partitioner="librdkafka").notes == []
    assert ottla.records("copies")[0].partition == 3


def test_records_are_compressed_and_spread(ottla):
    written = ottla.produce("retries", [{"value": "a" * 10_000}] * 3, compression="zstd", spread=True)
    assert {position.partition for position in written} == {0, 1, 2}
    assert ottla.topic_statistics(topic="retries")[0].bytes < 10_000
