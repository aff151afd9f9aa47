"""Converts the options of `Broker.start` to the JSON of `ottla --options`. The broker validates the result."""

import os
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal, TypedDict

from ._conversions import Settings, camel_case, check_fields, exact_settings
from ._errors import invalid_argument
from ._records import NewRecord, Record, encode_records
from .models import ExportedSnapshot, Partitioner, Snapshot

FilePath = str | os.PathLike[str]


class _TopicName(TypedDict):
    name: str


class ProduceOptions(TypedDict, total=False):
    key_schema: str | int
    value_schema: str | int
    key_message: str
    value_message: str
    schema_id_in: Literal["prefix", "header", "none"]
    partitioner: Partitioner


class NewTopic(_TopicName, ProduceOptions, total=False):
    """A topic to create at startup. `reset` restores its records, to which these options of `produce` apply."""

    partitions: int
    replicas: int
    configs: Settings
    records: Sequence[NewRecord | Record]


def topic_list(topics: Iterable[str | NewTopic] | None) -> list[NewTopic]:
    if topics is None:
        return []
    if isinstance(topics, str | Mapping) or not isinstance(topics, Iterable):
        raise invalid_argument('topics must be a list, such as ["orders", {"name": "paid", "partitions": 3}].')
    listed = [NewTopic(name=topic) if isinstance(topic, str) else topic for topic in topics]
    for index, topic in enumerate(listed):
        if not isinstance(topic, Mapping) or "name" not in topic:
            raise invalid_argument(f'topics[{index}] must be a name, or a dict with a "name".')
        check_fields(f"topics[{index}]", topic, NewTopic)
    return listed


def encode_topics(topics: Iterable[str | NewTopic] | None) -> list[dict[str, Any]]:
    encoded: list[dict[str, Any]] = [
        {camel_case(name): value for name, value in topic.items()} for topic in topic_list(topics)
    ]
    for topic in encoded:
        if "configs" in topic:
            topic["configs"] = exact_settings(topic["configs"])
        if "records" in topic:
            topic["records"] = encode_records(
                topic["records"], key_schema=topic.get("keySchema"), value_schema=topic.get("valueSchema")
            )
    return encoded


def encode_users(users: Mapping[str, str] | None) -> list[dict[str, str]] | None:
    if users is None:
        return None
    if not isinstance(users, Mapping):
        raise invalid_argument('users must map names to passwords, such as {"alice": "secret"}.')
    return [{"username": name, "password": password} for name, password in users.items()]


def encode_path(path: FilePath | None) -> str | None:
    return os.fspath(path) if isinstance(path, os.PathLike) else path


def encode_texts(texts: Iterable[FilePath] | FilePath | None) -> list[str | None] | None:
    # A string is iterable too, but is not meant as a list of its characters.
    if isinstance(texts, (str, os.PathLike)):
        return [encode_path(texts)]
    return None if texts is None else [encode_path(text) for text in texts]


def encode_snapshot(snapshot: ExportedSnapshot | FilePath | None) -> object:
    given: object = snapshot
    if isinstance(given, Snapshot):
        raise invalid_argument("from_snapshot needs the snapshot's content. Pass broker.export_snapshot(snapshot).")
    return os.fspath(given) if isinstance(given, os.PathLike) else given
