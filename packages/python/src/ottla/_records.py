"""The records that a test writes and reads."""

import json
from base64 import b64decode, b64encode
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, TypedDict

from ._conversions import Time, epoch_ms, to_json
from ._errors import invalid_argument

_EXAMPLE = '{"key": "a", "value": {"total": 12}}'
_SHOWN_LENGTH_MAX = 60


class _RecordValue(TypedDict):
    value: object


class NewRecord(_RecordValue, total=False):
    """A record to write. Strings, bytes and None are written as they are, and anything else as JSON."""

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
    )


def encode_records(records: Iterable[NewRecord | Record]) -> list[dict[str, Any]]:
    if isinstance(records, Mapping | str | bytes) or not isinstance(records, Iterable):
        raise invalid_argument(f"records must be a list, such as [{_EXAMPLE}], not {type(records).__name__}.")
    return [_encode(f"records[{index}]", record) for index, record in enumerate(records)]


def _encode(subject: str, record: NewRecord | Record) -> dict[str, Any]:
    if isinstance(record, Record):
        record = _copy_of(record)
    if not isinstance(record, Mapping):
        raise invalid_argument(f"{subject} must be a dict, such as {_EXAMPLE}, not {type(record).__name__}.")
    # The broker reports unknown and missing fields.
    fields: dict[str, Any] = dict(record)
    for name in ("key", "value"):
        if name in fields:
            fields.update(_content(f"The {name} of {subject}", name, fields.pop(name)))
    if fields.get("headers") is not None:
        fields["headers"] = _headers(subject, fields["headers"])
    if "timestamp" in fields:
        fields["timestamp"] = epoch_ms(fields["timestamp"])
    return fields


def _copy_of(record: Record) -> NewRecord:
    copy = NewRecord(key=record.key, value=record.value, headers=record.raw_headers, timestamp=record.timestamp)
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
    return {name: to_json(content, subject, ascii_only=False)}


def _bytes(encoded: str | None) -> bytes | None:
    return None if encoded is None else b64decode(encoded)


def _text(content: bytes | None) -> str | None:
    return None if content is None else content.decode(errors="replace")
