import base64
import dataclasses
import json
import ssl
import urllib.request
from decimal import Decimal

import pytest
from support import fails

from ottla import Broker, models

PRICE = {"type": "bytes", "logicalType": "decimal", "precision": 30, "scale": 2}
FIELDS = [{"name": "id", "type": "long"}, {"name": "price", "type": PRICE}, {"name": "tag", "type": "bytes"}]
ORDER = {"type": "record", "name": "Order", "fields": FIELDS}
PROTO = 'syntax = "proto3"; package shop; message First {} message Second { int64 id = 1; bytes tag = 2; }'

# The first registration creates the topic _schemas, so these tests keep away from the session's broker.
pytestmark = pytest.mark.ottla(schema_registry=True, reset_schemas=True)


def test_the_subject_of_a_topic_needs_no_option(ottla):
    ottla.register_schema("events-value", PROTO, type="PROTOBUF")
    ottla.register_schema("events-key", '"string"')
    ottla.produce("events", [{"key": "a", "value": {"id": 1, "tag": b"\xff"}}], value_message="Second")
    [read] = ottla.records("events")
    ottla.produce("events", [dataclasses.replace(read, value={"id": 2}), {"value": "poison"}])
    ottla.produce("events", [read], value_schema="events-value")
    with fails("OTTLA_INVALID_ARGUMENT", "floating point"):
        ottla.produce("events", [{"value": {"id": 2.0**60}}], value_message="Second")

    first, edited, poison, copied = ottla.records("events")
    assert (first.decoded_key, first.json()) == ("a", {"id": "1", "tag": "/w=="})
    assert (edited.json()["id"], poison.text(), copied.value) == ("2", "poison", first.value)


def test_a_subject_evolves(ottla):
    first = ottla.register_schema("shop/orders", ORDER)
    assert (first.version, first.type, json.loads(first.schema)["name"]) == (1, "AVRO", "Order")
    assert ottla.schemas() == [models.SubjectSummary("shop/orders", 1, first.id, "AVRO")]

    longer = {**ORDER, "fields": [*FIELDS, {"name": "note", "type": "string"}]}
    check = ottla.check_schema("shop/orders", longer)
    assert (check.compatible, "note" in check.messages[0]) == (False, True)
    with fails("OTTLA_INVALID_ARGUMENT", "note"):
        ottla.register_schema("shop/orders", longer)

    ottla.set_compatibility("shop/orders", "FORWARD")
    assert ottla.register_schema("shop/orders", longer).version == 2
    details = ottla.schema("shop/orders", version=1)
    assert (details.id, details.versions, details.compatibility) == (first.id, [1, 2], "FORWARD")
    ottla.set_compatibility("shop/orders", None)
    ottla.delete_subject("shop/orders", version=2)
    assert (ottla.schema("shop/orders").version, ottla.schema("shop/orders").compatibility) == (1, "BACKWARD")
    ottla.delete_subject("shop/orders", permanent=True)
    with fails("OTTLA_NOT_FOUND"):
        ottla.schema("shop/orders")


def test_references(ottla):
    ottla.register_schema("order", ORDER)
    orders = {"type": "array", "items": "Order"}
    first = ottla.register_schema("list", orders, references=[{"name": "Order", "subject": "order", "version": -1}])
    assert first.references == [models.SchemaReference("Order", "order", 1)]
    assert ottla.register_schema("copy", orders, references=first.references).id == first.id
    assert models.SubjectVersion("list", 1) in ottla.schema("order").referenced_by


def test_avro_records_are_exact(ottla):
    schema_id = ottla.register_schema("orders-value", ORDER).id
    ottla.register_schema("orders-key", '"string"')
    value = {"id": 2**63 - 1, "price": Decimal("12345678901234567890.10"), "tag": b"\xff"}
    records = [{"key": "a", "value": value}, {"key": "a", "value": None}]
    ottla.produce("orders", records, key_schema="orders-key", value_schema=schema_id)

    order, tombstone = ottla.records("orders", decode=True)
    assert order.key == b"\0" + order.key_schema.id.to_bytes(4, "big") + b"\x02a"
    assert order.decoded_key == "a"
    assert order.decoded_value == {"id": 2**63 - 1, "price": "12345678901234567890.10", "tag": "\xff"}
    assert order.value_schema == models.RecordSchema(schema_id, "AVRO")
    assert (tombstone.value, tombstone.value_schema) == (None, None)
    assert len({order, tombstone}) == 2

    [found] = ottla.browse_records("orders", search="67890.10", decode=True).records
    assert found.value.schema == order.value_schema
    assert str(2**63 - 1) in ottla.read_record("orders", 0, order.offset, decode=True).value.decoded_json

    edited = dataclasses.replace(order, decoded_value={**order.decoded_value, "id": 1})
    ottla.produce("copies", [edited], value_schema="orders-value")
    [copy] = ottla.records("copies", decode=True)
    assert (copy.key, copy.decoded_value) == (order.key, edited.decoded_value)
    with fails("OTTLA_INVALID_ARGUMENT", "no decoded_value"):
        ottla.produce("copies", ottla.records("orders", decode=False), value_schema="orders-value")


def test_json_numbers_are_exact(ottla):
    ottla.register_schema("numbers", {"items": {"maximum": Decimal("1.00000000000000000001")}}, type="JSON")
    numbers = [0.1, Decimal("1.00000000000000000001"), -(2**70)]
    ottla.produce("numbers", [{"value": numbers}], value_schema="numbers")
    assert ottla.records("numbers", decode=True)[0].decoded_value == numbers


def test_a_protobuf_message_with_its_id_in_a_header(ottla):
    schema_id = ottla.register_schema("events", PROTO, type="PROTOBUF").id
    record = {"value": {"id": 2**63 - 1, "tag": b"\xff"}}
    ottla.produce("events", [record], value_schema="events", value_message="shop.Second", schema_id_in="header")
    [event] = ottla.records("events", decode=True)
    assert event.decoded_value == {"id": str(2**63 - 1), "tag": "/w=="}
    assert event.value_schema == models.RecordSchema(schema_id, "PROTOBUF", message="shop.Second", id_in="header")


def test_bad_records_are_explained(ottla):
    schema_id = ottla.register_schema("orders-value", ORDER).id
    with fails("OTTLA_INVALID_ARGUMENT", r"records\[0\]\.value\.id"):
        ottla.produce("orders", [{"value": {"id": "x", "price": 1, "tag": ""}}], value_schema="orders-value")
    with fails("OTTLA_INVALID_ARGUMENT", r"value of records\[0\], at \.id,.*set"):
        ottla.produce("orders", [{"value": {"id": {1}}}], value_schema="orders-value")
    ottla.produce("orders", [{"value": b"\0" + schema_id.to_bytes(4, "big") + b"\x80"}])
    [broken] = ottla.records("orders", decode=True)
    assert broken.decoded_value is None
    assert broken.value_error


def test_only_a_reset_with_schemas_restores_the_subjects(ottla):
    ottla.register_schema("later", '"int"')
    ottla.reset()
    assert [each.subject for each in ottla.schemas()] == ["later"]
    ottla.reset(schemas=True)
    assert ottla.schemas() == []


SEEDED = {"name": "counts", "value_schema": "count", "records": [{"value": 2**63 - 1}]}


@pytest.mark.ottla(schemas={"count": {"schema": '"long"'}}, topics=[SEEDED])
def test_the_marker_seeds_with_a_schema(ottla):
    assert ottla.records("counts", decode=True)[0].decoded_value == 2**63 - 1


def test_a_secure_registry_starts_with_its_schemas():
    schemas = {"count": {"schema": {"type": "long"}}}
    with Broker.start(schemas=schemas, topics=[SEEDED], tls=True, users={"alice": "secret"}, registry_port=0) as broker:
        assert broker.records("counts", decode=True)[0].decoded_value == 2**63 - 1
        config = broker.schema_registry_config()
        assert config["url"] == broker.schema_registry_url != broker.http_url
        context = ssl.create_default_context(cafile=config["ssl.ca.location"])
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )
        opener.addheaders = [("Authorization", "Basic " + base64.b64encode(b"alice:secret").decode())]
        assert config["basic.auth.user.info"] == "alice:secret"
        with opener.open(config["url"] + "/subjects") as response:
            assert json.load(response) == ["count"]


def test_starts_with_a_folder_of_schemas(tmp_path):
    (tmp_path / "counts-value.avsc").write_text('"long"')
    with Broker.start(schema_dir=tmp_path) as broker:
        assert [each.subject for each in broker.schemas()] == ["counts-value"]
    with fails("OTTLA_INVALID_OPTION", "staging.json"):
        Broker.start(schema_export=tmp_path / "staging.json")


def test_the_registry_can_be_off():
    with Broker.start(schema_registry=False) as broker:
        assert broker.schema_registry_url is None
        for call in (broker.schemas, broker.schema_registry_config):
            with fails("OTTLA_NOT_ENABLED"):
                call()
    with fails("OTTLA_INVALID_OPTION", "must map subjects"):
        Broker.start(schemas={"orders-value": ORDER})


@pytest.mark.parametrize("value", [{b"a": 1}, {None: 1}, {1: 1, "1": 2}, {"a": float("nan")}, {"a": float(2**53 + 1)}])
def test_a_value_that_would_change_is_refused(ottla, value):
    ottla.register_schema("counts", {"type": "map", "values": ["string", "long"]})
    with fails("OTTLA_INVALID_ARGUMENT"):
        ottla.produce("counts", [{"value": value}], value_schema="counts")
