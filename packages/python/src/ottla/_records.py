"""The records that a test writes and reads."""

import json
from base64 import b64decode, b64encode
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, TypedDict

from ._conversions import Time, decode, epoch_ms, to_json
from ._errors import invalid_argument
from ._exact_json import read_exact, write_exact
from .models import RecordSchema

_EXAMPLE = '{"key": "a", "value": {"total": 12}}'
_SHOWN_LENGTH_MAX = 60


class _RecordValue(TypedDict):
    value: object


class NewRecord(_RecordValue, total=False):
    """A record to write. Strings, bytes and None are written as they are, and anything else as JSON.

    With a schema, a key or a value other than None is encoded, and may contain bytes, Decimals and UUIDs.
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
    """This needs `decode=True`. Integers are exact, and a number that a float would round is a Decimal."""
    key_schema: RecordSchema | None = None
    value_schema: RecordSchema | None = None
    """With `decode=True`, the schema that the value names, if any."""
    key_error: str | None = None
    value_error: str | None = None
    """With `decode=True`, the reason why a value that seems to name a schema could not be decoded."""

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
        """Parses the value as JSON. Returns None for a tombstone."""
        try:
            return None if self.value is None else json.loads(self.value)
        except ValueError as error:
            raise invalid_argument(
                f'The value at offset {self.offset} in partition {self.partition} of topic "{self.topic}" is not JSON: '
                f"{(self.value or b'')[:_SHOWN_LENGTH_MAX]!r}. Read it with text(), or use its bytes in value."
            ) from error


def decode_record(fields: Mapping[str, Any]) -> Record:
    return Record(
        topic=fields["topic"],
        partition=fields["partition"],
        offset=fields["offset"],
        timestamp=fields["timestamp"],
        key=_bytes(fields["keyBase64"]),
        value=_bytes(fields["valueBase64"]),
        raw_headers=tuple((header["name"], _bytes(header["valueBase64"])) for header in fields["headers"]),
        transaction=fields["transaction"],
        _read_partition=fields["partition"],
        decoded_key=read_exact(fields.get("decodedKeyJson")),
        decoded_value=read_exact(fields.get("decodedValueJson")),
        key_schema=decode(RecordSchema, fields.get("keySchema")),
        value_schema=decode(RecordSchema, fields.get("valueSchema")),
        key_error=fields.get("keyError"),
        value_error=fields.get("valueError"),
    )


def encode_records(
    records: Iterable[NewRecord | Record], *, key_schema: object = None, value_schema: object = None
) -> list[dict[str, Any]]:
    if isinstance(records, Mapping | str | bytes) or not isinstance(records, Iterable):
        raise invalid_argument(f"records must be a list, such as [{_EXAMPLE}], not {type(records).__name__}.")
    with_schema = [name for name, schema in (("key", key_schema), ("value", value_schema)) if schema is not None]
    return [_encode(f"records[{index}]", record, with_schema) for index, record in enumerate(records)]


def _encode(subject: str, record: NewRecord | Record, with_schema: Sequence[str]) -> dict[str, Any]:
    if isinstance(record, Record):
        if record.transaction is not None:
            raise invalid_argument(
                f"{subject} is from an {record.transaction} transaction, and writing it would commit it. "
                "Leave it out, or replace its transaction with None."
            )
        record = _copy_of(subject, record, with_schema)
    if not isinstance(record, Mapping):
        raise invalid_argument(f"{subject} must be a dict, such as {_EXAMPLE}, not {type(record).__name__}.")
    # The broker reports unknown and missing fields.
    fields: dict[str, Any] = dict(record)
    for name in ("key", "value"):
        if name in with_schema and fields.get(name) is not None:
            text = write_exact(fields[name], f"The {name} of {subject}")
            fields.update({name: None, f"decoded{name.capitalize()}Json": text})
        elif name in fields:
            fields.update(_content(f"The {name} of {subject}", name, fields.pop(name)))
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
                f"{subject} has no decoded_{name} to encode. Read it with decode=True, or leave out {name}_schema."
            )
        return decoded

    copy = NewRecord(key=content("key"), value=content("value"), headers=record.raw_headers, timestamp=record.timestamp)
    # The target topic may have other partitions, so the key chooses the partition, unless the caller has changed it.
    if record.partition != record._read_partition:
        copy["partition"] = record.partition
    return copy


def _headers(subject: str, headers: object) -> list[dict[str, object]]:
    pairs = list(headers.items()) if isinstance(headers, Mapping) else headers
    if not isinstance(pairs, list | tuple) or not all(isinstance(p, list | tuple) and len(p) == 2 for p in pairs):
        raise invalid_argument(f"The headers of {subject} must be a dict, or a list of (name, value) pairs.")
    return [{"name": name, **_content(f"The header {name!r} of {subject}", "value", value)} for name, value in pairs]


def _content(subject: str, name: str, content: object) -> dict[str, str | None]:
    if isinstance(content, bytes | bytearray | memoryview):
        return {f"{name}Base64": b64encode(bytes(content)).decode()}
    if content is None or isinstance(content, str):
        return {name: content}
    # As a string, the document reaches the log unchanged, with all digits of its numbers.
    return {name: to_json(content, subject)}


def _bytes(encoded: str | None) -> bytes | None:
    return None if encoded is None else b64decode(encoded)


def _text(content: bytes | None) -> str | None:
    return None if content is None else content.decode(errors="replace")
