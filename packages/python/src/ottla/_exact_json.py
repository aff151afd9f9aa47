"""Writes and reads the JSON of schemas and of their records. The json module alone would round long decimals."""

import json
import math
from base64 import b64encode
from collections.abc import Mapping
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from numbers import Integral
from typing import Any
from uuid import UUID

from ._errors import invalid_argument

# Python refuses to convert longer text to an int.
_INT_DIGITS_MAX = 4000
_STEPS_SHOWN = 20


def write_exact(value: object, subject: str, *, tagged: bool = True) -> str:
    """With `tagged`, a value that JSON has no type for is marked, so that the broker can convert it."""
    path: list[object] = []
    try:
        return _text(value, tagged, path)
    except (TypeError, ValueError, OverflowError, RecursionError) as error:
        field = "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in path[:_STEPS_SHOWN])
        raise invalid_argument(f"{subject}{field and f', at {field},'} cannot be written as JSON: {error}.") from error


def read_exact(text: str | None) -> Any:
    """A number with a fraction is a float, or a Decimal if a float would print other digits."""
    if text is None:
        return None
    return (_DECODER if len(text) <= _INT_DIGITS_MAX else _LONG_DECODER).decode(text)


def _text(value: object, tagged: bool, path: list[object]) -> str:
    """After an error, `path` leads to its cause."""

    def inner(step: object, item: object) -> str:
        path.append(step)
        text = _text(item, tagged, path)
        path.pop()
        return text

    if isinstance(value, Mapping):
        members = {_name(name): inner(name, item) for name, item in value.items()}
        if len(members) < len(value):
            raise ValueError("two keys of a mapping have the same text")
        return "{" + ",".join(f"{name}:{text}" for name, text in members.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(inner(index, item) for index, item in enumerate(value)) + "]"
    return _scalar(value, tagged)


def _scalar(value: object, tagged: bool) -> str:
    def marked(tag: str, text: str) -> str:
        return f'{{"$ottla{tag}":{text}}}' if tagged else text

    match value:
        case float() if not math.isfinite(value):
            return marked("Number", f'"{json.dumps(value)}"')
        case float() if tagged and 2**53 <= abs(value) <= 2**64:
            return marked("Number", f'"{int(value)}"')
        case None | str() | int() | float():
            return json.dumps(value)
        case Integral():
            return str(int(value))
        case bytes() | bytearray() | memoryview():
            return f'{{"$ottlaBytes":"{b64encode(bytes(value)).decode()}"}}'
        case Decimal():
            return marked("Decimal", str(value)) if value.is_finite() else _scalar(float(value), tagged)
        case UUID():
            return marked("Uuid", f'"{value}"')
        case datetime() if tagged and value.utcoffset() is not None:
            # An offset may have seconds, which ISO 8601 does not allow.
            return marked("Time", json.dumps([value.astimezone(UTC).isoformat(), value.isoformat()]))
        case date() | time():
            return marked("Time", f'"{value.isoformat()}"')
        case timedelta():
            sign, size = "-" if value.days < 0 else "", abs(value)
            return marked("Time", f'"{sign}P{size.days}DT{size.seconds}.{size.microseconds:06}S"')
    raise TypeError(f"no schema can encode an instance of {type(value).__name__}. Use dicts, lists and plain values")


def _name(name: object) -> str:
    """A Protobuf map may have integers or booleans as its keys."""
    if name is None or isinstance(name, bytes | tuple):
        raise TypeError(f"a key must be a string, a number or a boolean, not {type(name).__name__}")
    text = _scalar(name, tagged=False)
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
