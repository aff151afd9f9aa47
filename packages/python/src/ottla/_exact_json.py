"""Writes and reads the JSON of schemas and of their records. The json module alone would round long decimals."""

import json
import math
from base64 import b64encode
from collections.abc import Mapping
from decimal import Decimal
from typing import Any
from uuid import UUID

from ._errors import invalid_argument

# Python refuses to convert longer text to an int.
_INT_DIGITS_MAX = 4000


def write_exact(value: object, subject: str, *, tagged: bool = True) -> str:
    """With `tagged`, a float that only some fields can take is marked, so that the broker can refuse it in others."""
    try:
        return _text(value, tagged)
    except (TypeError, ValueError, RecursionError) as error:
        raise invalid_argument(f"{subject} cannot be written as JSON: {error}.") from error


def read_exact(text: str | None) -> Any:
    """A number with a fraction is a float, or a Decimal if a float would print other digits."""
    if text is None:
        return None
    return (_DECODER if len(text) <= _INT_DIGITS_MAX else _LONG_DECODER).decode(text)


def _text(value: object, tagged: bool = False) -> str:
    if isinstance(value, Mapping):
        members = {_name(name): _text(item, tagged) for name, item in value.items()}
        if len(members) < len(value):
            raise ValueError("two keys of a mapping have the same text")
        return "{" + ",".join(f"{name}:{text}" for name, text in members.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(_text(item, tagged) for item in value) + "]"
    if isinstance(value, bytes | bytearray | memoryview):
        # The broker replaces this object with the form that bytes have in the schema's format.
        return _text({"$ottlaBytes": b64encode(bytes(value)).decode()})
    if isinstance(value, Decimal):
        return str(value) if value.is_finite() else _text(float(value), tagged)
    if isinstance(value, float) and not math.isfinite(value):
        return _text({"$ottlaNumber": json.dumps(value)} if tagged else json.dumps(value))
    if isinstance(value, float) and tagged and 2**53 <= abs(value) <= 2**64:
        return _text({"$ottlaNumber": str(int(value))})
    return json.dumps(str(value) if isinstance(value, UUID) else value)


def _name(name: object) -> str:
    """A Protobuf map may have integers or booleans as its keys."""
    text = _text(name)
    if name is None or text.startswith(("{", "[")):
        raise TypeError(f"a key must be a string, a number or a boolean, not {type(name).__name__}")
    return text if text.startswith('"') else json.dumps(text)


def _fraction(text: str) -> float | Decimal:
    if repr(number := float(text)) == text:
        return number
    try:
        exact = Decimal(text)
    except ArithmeticError:
        return number
    return number if Decimal(repr(number)) == exact else exact


def _integer(text: str) -> int | Decimal:
    return int(text) if len(text) <= _INT_DIGITS_MAX else Decimal(text)


_DECODER = json.JSONDecoder(parse_float=_fraction)
_LONG_DECODER = json.JSONDecoder(parse_float=_fraction, parse_int=_integer)
