"""mypy checks this file. An unused ignore comment is an error, so each one asserts that a mistake is found."""

from ottla import AsyncBroker, Broker, Record, models


def blocking() -> list[Record]:
    with Broker.start(topics=["a", {"name": "b", "records": [{"key": "k", "value": {"total": 12}}]}]) as broker:
        broker.produce("a", [{"value": b"bytes"}, *broker.records("b")])
        broker.produce("a", [{"key": "no value"}])  # type: ignore[list-item]
        broker.produce("a", [{"value": {"total": 12}}], value_schema=broker.register_schema("a", {"type": "int"}).id)
        broker.set_compatibility("a", "BACKWARDS")  # type: ignore[arg-type]
        broker.remove_acls(broker.add_acls({"principal": "bob", "operations": ["READ"], "topic": "a"}))
        broker.add_acls([{"principal": "bob", "operation": "REED", "topic": "a"}])  # type: ignore[list-item]
        return broker.records("a", at_least=1)


async def awaiting() -> models.FaultStatus:
    await AsyncBroker.start(broker=3)  # type: ignore[call-arg]
    async with await AsyncBroker.start(brokers=3) as broker:
        await broker.records("a", at_least="1")  # type: ignore[arg-type]
        await broker.check_acl("bob", "REED", topic="a")  # type: ignore[arg-type]
        await broker.chaos(kinds=["eror"])  # type: ignore[list-item]
        async with await broker.chaos(crash=lambda moment: moment.client_id) as chaos:
            await chaos.stop(after_faults=1)
        await broker.verify_delivery("a", to="b", id={"heder": "id"})  # type: ignore[arg-type]
        fault = await broker.fault(api="Produce", hold=True)
        return await fault.hit()
