"""A value reaches the broker as it is, or is refused."""

from enum import Enum

from support import fails


class Name(str, Enum):  # noqa: UP042 (unlike a StrEnum, its str() is not its value)
    ORDERS = "orders"


class Number(int, Enum):
    ONE = 1
    LARGE = 2**60


class Plain(Enum):
    ORDERS = "orders"


def test_an_enum_of_strings_or_integers_stands_for_its_value(ottla):
    ottla.create_topic(Name.ORDERS, partitions=2, configs={"retention.bytes": Number.LARGE})
    ottla.produce(Name.ORDERS, [{"key": Number.ONE, "value": Name.ORDERS, "partition": Number.ONE}])
    assert [topic.name for topic in ottla.topics()] == ["orders"]
    assert [record.text() for record in ottla.records(Name.ORDERS, partition=Number.ONE)] == ["orders"]
    ottla.verify_delivery(Name.ORDERS, ids=[Number.ONE])
    with fails("OTTLA_NOT_FOUND", '"orders"'):
        ottla.delete_group(Name.ORDERS)


def test_a_value_whose_text_would_be_a_description_is_refused(ottla):
    for name in (Plain.ORDERS, True):
        with fails("OTTLA_INVALID_ARGUMENT"):
            ottla.produce(name, [{"value": "a"}])
    with fails("OTTLA_INVALID_ARGUMENT"):
        ottla.events(topic=Plain.ORDERS)
    assert ottla.topics() == []


def test_text_that_is_not_unicode_is_refused(ottla):
    text = b"\xff".decode(errors="surrogateescape")
    for record in ({"value": text}, {"value": {"name": text}}, {"value": "a", "headers": {text: "a"}}):
        with fails("OTTLA_INVALID_ARGUMENT", "surrogate"):
            ottla.produce("orders", [record])
    with fails("OTTLA_INVALID_ARGUMENT", "surrogate"):
        ottla.delete_group(text)


def test_a_generator_may_reuse_its_dicts(ottla):
    def numbered():
        headers = {}
        plain, with_headers = {}, {"value": "h", "headers": headers}
        for number in "12":
            plain["value"] = headers["n"] = number
            yield from (plain, with_headers)

    ottla.produce("reused", numbered())
    assert [record.headers.get("n", record.text()) for record in ottla.records("reused")] == ["1", "1", "2", "2"]
