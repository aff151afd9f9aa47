"""The schemas that a test registers."""

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypedDict

from ._errors import invalid_argument
from ._exact_json import write_exact
from .models import SchemaReference, SchemaType

SchemaSource = str | Mapping[str, Any] | list[Any]
"""The text of a schema. An Avro or JSON schema may also be a dict or a list."""


class NewReference(TypedDict):
    """A registered schema that another one uses. The version -1 stands for the latest."""

    name: str
    subject: str
    version: int


class _SchemaSource(TypedDict):
    schema: SchemaSource


class NewSchema(_SchemaSource, total=False):
    """A schema to register at startup. Its `type` defaults to AVRO."""

    type: SchemaType
    references: Sequence[NewReference | SchemaReference]
    normalize: bool


def encode_source(schema: object) -> object:
    """The broker explains a value of any other type."""
    return write_exact(schema, "The schema", tagged=False) if isinstance(schema, Mapping | list) else schema


def encode_references(references: Iterable[NewReference | SchemaReference] | None) -> object:
    if isinstance(references, str | Mapping) or not isinstance(references, Iterable):
        return references
    return [dataclasses.asdict(each) if isinstance(each, SchemaReference) else each for each in references]


def encode_schemas(schemas: Mapping[str, NewSchema] | None) -> dict[str, dict[str, Any]] | None:
    if schemas is None:
        return None
    if not isinstance(schemas, Mapping) or not all(
        isinstance(each, Mapping) and "schema" in each for each in schemas.values()
    ):
        example = '{"orders-value": {"type": "AVRO", "schema": text}}'
        raise invalid_argument(f'schemas must map subjects to dicts with a "schema", such as {example}.')
    return {
        subject: {
            **each,
            "schema": encode_source(each["schema"]),
            "references": encode_references(each.get("references") or []),
        }
        for subject, each in schemas.items()
    }
