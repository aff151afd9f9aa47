"""Compares the client with the OpenAPI description of the running broker, so that no route or field is forgotten."""

import contextlib
import dataclasses
import inspect
import typing
from collections import defaultdict

import pytest

from ottla import AclRule, AsyncBroker, AsyncChaos, AsyncFault, Broker, Chaos, Fault, NewRecord, RecordIdentity, models
from ottla._control import ControlApi
from ottla._conversions import camel_case, decode
from ottla._routes import ROUTES

# The parameters that the client converts. Any other parameter is sent as it is given.
SAMPLES = {
    "snapshot": "id",
    "kind": "reset",
    "keep_topics": ["a"],
    "rules": [],
    "password": "a",
    "crash": lambda _: None,
    "from_": "a",
    "to": "a",
}
# These parameters are other forms of the field `to`, of which a call takes only one.
ALTERNATIVES = {"seek": ["offset", "timestamp", "shift", "to_group"], "trim_topic": ["timestamp"]}


class Intercepted(Exception):
    pass


class RecordingPort:
    def __init__(self):
        self.fields = defaultdict(set)
        self.results = {}

    def call(self, operation, result, /, **fields):
        self.fields[operation] |= {camel_case(name) for name, value in fields.items() if value is not None}
        self.results[operation] = result
        if operation == "copyRecords" and fields["cursor"] is None:
            return decode(result, {"cursor": "next"})
        if operation == "waitForCrash":
            return decode(result, {"running": True, "moment": {"number": 1}})
        raise Intercepted


def public(target):
    return {name for name in dir(target) if not name.startswith("_")}


@pytest.fixture(scope="module")
def description(ottla_session):
    return ottla_session._port.request("GET", "/openapi.json")


@pytest.fixture(scope="module")
def operations(description):
    return {
        operation["operationId"]: {**operation, "route": (method.upper(), path.removeprefix("/api/v1"))}
        for path, methods in description["paths"].items()
        for method, operation in methods.items()
    }


@pytest.fixture(scope="module")
def sent():
    """What the client sends when every public method is called with all of its parameters."""
    port = RecordingPort()
    chaos = Chaos(decode(models.ChaosReport, {"id": "id"}), port, lambda _: 1, None)
    with contextlib.suppress(Intercepted):
        chaos._crash_when_due(SAMPLES["crash"])
    for target in (ControlApi(port), chaos, Fault("id", port, lambda _: 1)):
        for method in (getattr(target, name) for name in public(type(target))):
            parameters = inspect.signature(method).parameters.items()
            arguments = {name: SAMPLES.get(name, [] if "Iterable" in str(each) else 1) for name, each in parameters}
            for name in ALTERNATIVES.get(method.__name__, []):
                del arguments[name]
            with contextlib.suppress(Intercepted):
                method(**arguments)
    return port


def resolved(description, schema):
    """Returns the object schema behind references, arrays and nullable types."""
    if "$ref" in schema:
        return resolved(description, description["components"]["schemas"][schema["$ref"].rpartition("/")[2]])
    if "items" in schema or "anyOf" in schema:
        return resolved(description, schema["items"] if "items" in schema else schema["anyOf"][0])
    return schema


def shape_of_schema(description, schema):
    properties = resolved(description, schema).get("properties", {})
    return {name: shape_of_schema(description, each) for name, each in properties.items()}


def shape_of_type(kind):
    if typing.is_typeddict(kind):
        return {name: {} for name in kind.__annotations__}
    if arguments := typing.get_args(kind):
        return shape_of_type(arguments[0])
    fields = dataclasses.fields(kind) if dataclasses.is_dataclass(kind) else []
    return {camel_case(field.name): shape_of_type(field.type) for field in fields}


def test_every_operation_has_its_route(operations):
    assert {name: operation["route"] for name, operation in operations.items()} == ROUTES


def test_every_input_field_can_be_sent(description, operations, sent):
    expected = {}
    for name, operation in operations.items():
        expected[name] = {parameter["name"] for parameter in operation.get("parameters", [])}
        if "requestBody" in operation:
            body = operation["requestBody"]["content"]["application/json"]["schema"]
            expected[name] |= {"records"} if name == "produce" else set(shape_of_schema(description, body))
    # Only Go reads the logical forms.
    expected["records"].remove("logical")
    assert dict(sent.fields) == expected


def test_a_new_record_has_every_field(description):
    fields = description["components"]["schemas"]["NewRecord"]["properties"]
    # Bytes in `key` and `value` stand for the Base64 fields, and the typed fields are the console's.
    names = {name.removesuffix("Base64") for name in fields}
    assert names - {"typedKey", "typedValue"} == set(NewRecord.__annotations__)


def test_an_acl_rule_has_every_field(description, operations):
    body = operations["addAcls"]["requestBody"]["content"]["application/json"]["schema"]
    assert set(shape_of_schema(description, body)["acls"]) == {camel_case(name) for name in AclRule.__annotations__}


def test_a_record_identity_has_every_field(description, operations):
    body = operations["verifyDelivery"]["requestBody"]["content"]["application/json"]["schema"]
    assert set(shape_of_schema(description, body)["id"]) == set(RecordIdentity.__annotations__)


def test_every_result_field_has_an_attribute(description, operations, sent):
    # Records have their own decoder, which test_control_api.py covers.
    for name in operations.keys() - {"records"}:
        [success] = [response for status, response in operations[name]["responses"].items() if status.startswith("2")]
        schema = success.get("content", {}).get("application/json", {}).get("schema", {})
        assert shape_of_type(sent.results[name]) == shape_of_schema(description, schema), name
    assert sent.results["describeGroup"] is models.GroupDetails


def test_the_asyncio_classes_have_every_member(ottla_session: Broker):
    assert public(AsyncBroker(ottla_session)) - {"sync"} == public(ottla_session) - {"aio"}
    assert public(AsyncFault) == public(Fault) | {"id"}
    assert public(AsyncChaos) == public(Chaos)
