"""The records that a test writes and reads."""

import json
import re
from base64 import b64encode
from binascii import a2b_base64
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, TypedDict, TypeGuard

from ._conversions import Time, decode, epoch_ms, to_json, with_fields
from ._errors import OttlaError, invalid_argument
from ._exact_json import read_exact, write_exact
from .models import RecordSchema

_EXAMPLE = '{"key": "a", "value": {"total": 12}}'
_SHOWN_LENGTH_MAX = 60
# The fields that every record has in a response. Any other belongs to a schema.
_PLAIN_FIELD_COUNT = 8
# Matches every float that may have been rounded, which a schema's integer field refuses.
# A pattern that begins with rare characters is several times faster.
_LARGE_FLOAT = re.compile(r"[.+](?:(?<=\d{16}\.)|(?<=e\+)1)")


class _RecordValue(TypedDict):
    value: object


class NewRecord(_RecordValue, total=False):
    """A record to write. Strings, bytes and None are written as they are, and anything else as JSON.

    If the topic has a schema, such a key or value is encoded instead, and may contain bytes, times, Decimals and UUIDs.
    """

    key: object
    headers: Mapping[str, object] | Sequence[tuple[str, object]]
    partition: int
    timestamp: Time


@dataclass(frozen=True)
class Record:
    """A record that was read from a topic. `produce` accepts it, also after `dataclasses.replace`."""

    topic: str
    partition: int
    offset: int
    timestamp: int
    """Milliseconds since the epoch."""
    key: bytes | None
    value: bytes | None
    raw_headers: tuple[tuple[str, bytes | None], ...] = ()
    """Every header in its original order, including repeated names."""
    transaction: Literal["aborted", "open"] | None = None
    """It is set if the record's transaction has not committed. Only `read_uncommitted` returns such records."""
    _read_partition: int | None = field(default=None, repr=False, compare=False)
    decoded_key: Any = field(default=None, hash=False)
    decoded_value: Any = field(default=None, hash=False)
    """It is set if the value has a schema. Integers are exact, and a number that a float would round is a Decimal."""
    key_schema: RecordSchema | None = None
    value_schema: RecordSchema | None = None
    """The schema of the value, if any."""
    key_error: str | None = None
    value_error: str | None = None
    """The reason why a value that seems to name a schema could not be decoded."""

    @property
    def headers(self) -> dict[str, str | None]:
        """The headers as UTF-8 text. If a name is repeated, the last value is used."""
        return {name: _text(value) for name, value in self.raw_headers}

    def key_text(self) -> str | None:
        """Returns the key as UTF-8 text."""
        return _text(self.key)

    def text(self) -> str | None:
        """Returns the value as UTF-8 text, or None for a tombstone."""
        return _text(self.value)

    def json(self) -> Any:
        """Returns the decoded value if it has a schema, and otherwise parses it as JSON. A tombstone is None."""
        place = f'The value at offset {self.offset} in partition {self.partition} of topic "{self.topic}"'
        if self.value_error is not None:
            raise invalid_argument(f"{place} is not decoded. {self.value_error}")
        if self.value_schema is not None or self.decoded_value is not None:
            return self.decoded_value
        try:
            return None if self.value is None else json.loads(self.value)
        except ValueError as error:
            raise invalid_argument(
                f"{place} is not JSON: {(self.value or b'')[:_SHOWN_LENGTH_MAX]!r}. "
                "Read it with text(), or use its bytes in value."
            ) from error


def decode_record(fields: Mapping[str, Any]) -> Record:
    headers = fields["headers"]
    found = {
        "topic": fields["topic"],
        "partition": fields["partition"],
        "offset": fields["offset"],
        "timestamp": fields["timestamp"],
        "key": _bytes(fields["keyBase64"]),
        "value": _bytes(fields["valueBase64"]),
        "raw_headers": tuple((each["name"], _bytes(each["valueBase64"])) for each in headers) if headers else (),
        "transaction": fields["transaction"],
        "_read_partition": fields["partition"],
        "decoded_key": None,
        "decoded_value": None,
        "key_schema": None,
        "value_schema": None,
        "key_error": None,
        "value_error": None,
    }
    if len(fields) > _PLAIN_FIELD_COUNT:
        for name in ("key", "value"):
            found[f"decoded_{name}"] = read_exact(fields.get(f"decoded{name.capitalize()}Json"))
            found[f"{name}_schema"] = decode(RecordSchema, fields.get(f"{name}Schema"))
            found[f"{name}_error"] = fields.get(f"{name}Error")
    return with_fields(Record, found)


def encode_records(
    records: Iterable[NewRecord | Record], *, key_schema: object = None, value_schema: object = None
) -> list[dict[str, Any]]:
    if isinstance(records, Mapping | str | bytes) or not isinstance(records, Iterable):
        raise invalid_argument(f"records must be a list, such as [{_EXAMPLE}], not {type(records).__name__}.")
    with_schema = [name for name, schema in (("key", key_schema), ("value", value_schema)) if schema is not None]
    return [
        dict(record) if not with_schema and _is_text(record) else _encode(f"records[{index}]", record, with_schema)
        for index, record in enumerate(records)
    ]


def _is_text(record: object) -> TypeGuard[dict[str, Any]]:
    """Such a record already has the form that is sent."""
    if type(record) is not dict or "headers" in record or "timestamp" in record:
        return False
    return isinstance(record.get("value"), str) and isinstance(record.get("key", ""), str)


def _encode(subject: str, record: NewRecord | Record, with_schema: Sequence[str]) -> dict[str, Any]:
    messages: dict[str, object] = {}
    if isinstance(record, Record):
        if record.transaction is not None:
            raise invalid_argument(
                f"{subject} is from an {record.transaction} transaction, and writing it would commit it. "
                "Leave it out, or replace its transaction with None."
            )
        schemas = {"keySchema": record.key_schema, "valueSchema": record.value_schema}
        messages = {name: {"message": each.message} for name, each in schemas.items() if each and each.message}
        record = _copy_of(subject, record, with_schema)
    if not isinstance(record, Mapping):
        raise invalid_argument(f"{subject} must be a dict, such as {_EXAMPLE}, not {type(record).__name__}.")
    # The broker reports unknown and missing fields.
    fields: dict[str, Any] = {**record, **messages}
    for name in ("key", "value"):
        if name in with_schema and fields.get(name) is not None:
            fields[f"decoded{name.capitalize()}Json"] = write_exact(fields.pop(name), f"The {name} of {subject}")
        elif name in fields:
            fields.update(_key_or_value(f"The {name} of {subject}", name, fields.pop(name)))
    if fields.get("headers") is not None:
        fields["headers"] = _headers(subject, fields["headers"])
    if "timestamp" in fields:
        fields["timestamp"] = epoch_ms(fields["timestamp"])
    return fields


def _copy_of(subject: str, record: Record, with_schema: Sequence[str]) -> NewRecord:
    def content(name: str) -> object:
        stored: object = getattr(record, name)
        if name not in with_schema or not isinstance(stored, bytes):
            return stored
        if (decoded := getattr(record, f"decoded_{name}")) is None:
            raise invalid_argument(
                f"{subject} has no decoded_{name} to encode. Leave out {name}_schema to write its bytes."
            )
        return decoded

    copy = NewRecord(key=content("key"), value=content("value"), headers=record.raw_headers, timestamp=record.timestamp)
    # The target topic may have other partitions, so the key chooses the partition, unless the caller has changed it.
    if record.partition != record._read_partition:
        copy["partition"] = record.partition
    return copy


def _headers(subject: str, headers: object) -> object:
    if type(headers) is dict and all(type(name) is type(value) is str for name, value in headers.items()):
        return dict(headers)
    pairs = list(headers.items()) if isinstance(headers, Mapping) else headers
    if not isinstance(pairs, list | tuple) or not all(isinstance(p, list | tuple) and len(p) == 2 for p in pairs):
        raise invalid_argument(f"The headers of {subject} must be a dict, or a list of (name, value) pairs.")
    return [{"name": name, **_content(f"The header {name!r} of {subject}", "value", value)} for name, value in pairs]


def _key_or_value(subject: str, name: str, content: object) -> Mapping[str, object]:
    """Only the broker knows whether the topic has a schema, so structured data gets a form for either case."""
    if content is None or isinstance(content, str | bytes | bytearray | memoryview):
        return _content(subject, name, content)
    decoded = f"decoded{name.capitalize()}Json"
    try:
        text = to_json(content, subject)
    except OttlaError as error:
        reason = f"cannot be written as JSON: {error.__cause__}."
        return {decoded: write_exact(content, subject), f"{name}Error": reason}
    return {name: text, decoded: write_exact(content, subject)} if _LARGE_FLOAT.search(text) else {name: content}


def _content(subject: str, name: str, content: object) -> dict[str, str | None]:
    if isinstance(content, bytes | bytearray | memoryview):
        return {f"{name}Base64": b64encode(bytes(content)).decode()}
    if content is None or isinstance(content, str):
        return {name: content}
    # As a string, the document reaches the log unchanged, with all digits of its numbers.
    return {name: to_json(content, subject)}


def _bytes(encoded: str | None) -> bytes | None:
    return None if encoded is None else a2b_base64(encoded)


def _text(content: bytes | None) -> str | None:
    return None if content is None else content.decode(errors="replace")
