"""Converts between Python's values and the JSON of the HTTP API."""

import dataclasses
import functools
import json
import math
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime, timedelta
from numbers import Integral
from types import NoneType
from typing import Any, Union, get_args, get_origin

from ._errors import invalid_argument

Duration = float | timedelta
"""A number of seconds, or a timedelta."""

Time = int | datetime
"""Milliseconds since the epoch, as in Kafka, or a datetime. A naive datetime is in local time."""

Settings = Mapping[str, str | int | float | bool]

# JavaScript rounds larger integers, such as Long.MAX_VALUE.
_EXACT_INTEGER_MAX = 2**53


@functools.cache
def camel_case(name: str) -> str:
    first, *others = name.split("_")
    return first + "".join(word.capitalize() for word in others)


def without_none(fields: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in fields.items() if value is not None}


def check_fields(subject: str, fields: Iterable[str], kind: type) -> None:
    """The broker would report an unknown field too, but with the valid names in camel case."""
    if unknown := [field for field in fields if field not in kind.__annotations__]:
        known = ", ".join(kind.__annotations__)
        raise invalid_argument(f"{subject} has the unknown field {unknown[0]!r}. The fields are {known}.")


def duration_ms(name: str, duration: Duration | None, *, signed: bool = False) -> int | None:
    if duration is None:
        return None
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if not isinstance(seconds, int | float) or not abs(seconds) < math.inf or (seconds < 0 and not signed):
        limit = "" if signed else ", and at least 0"
        raise invalid_argument(f"{name} must be a number of seconds or a timedelta{limit}, not {duration!r}.")
    return round(seconds * 1000)


def epoch_ms(time: Time | None) -> int | None:
    return round(time.timestamp() * 1000) if isinstance(time, datetime) else time


def names(given: str | Iterable[str] | None) -> list[str] | None:
    """A string is one name, although it is iterable."""
    return None if given is None else [given] if isinstance(given, str) else list(given)


def exact_settings(settings: Mapping[str, object] | None) -> Mapping[str, object] | None:
    if not isinstance(settings, Mapping):
        return settings
    return {
        name: str(int(value)) if isinstance(value, int) and abs(value) >= _EXACT_INTEGER_MAX else value
        for name, value in settings.items()
    }


def to_json(value: object, subject: str = "An argument") -> str:
    try:
        text = _ENCODER.encode(value)
        # This refuses a lone surrogate, which the broker would replace.
        text.encode()
    except (TypeError, ValueError) as error:
        raise invalid_argument(f"{subject} cannot be written as JSON: {error}.") from error
    return text


def plain(value: object) -> Any:
    """Converts subclasses to the built-in types, because str() of an Enum's member is its name, and not its value."""
    return json.loads(to_json(value))


def _integer(value: object) -> int:
    """NumPy's integers are not instances of int."""
    if isinstance(value, Integral):
        return int(value)
    raise TypeError(f"Object of type {type(value).__name__} is not JSON serializable")


_ENCODER = json.JSONEncoder(separators=(",", ":"), allow_nan=False, ensure_ascii=False, default=_integer)


def decode(kind: Any, value: Any) -> Any:
    """Builds the dataclasses in `kind` from parsed JSON. Unknown fields are ignored, and missing ones are None."""
    convert = None if value is None else _converter(kind)
    return value if convert is None else convert(value)


@functools.cache
def _converter(kind: Any) -> Callable[[Any], Any] | None:
    """Examining a type takes far longer than converting a value. Returns None if parsed JSON already has the type."""
    origin = get_origin(kind)
    if origin is list:
        convert = _converter(get_args(kind)[0])
        return convert and (lambda value: [None if each is None else convert(each) for each in value])
    if origin is dict:
        return lambda value: {name: decode(get_args(kind)[1], each) for name, each in value.items()}
    if origin is Union:
        return _converter(next(each for each in get_args(kind) if each is not NoneType))
    if not (isinstance(kind, type) and dataclasses.is_dataclass(kind)):
        return None
    types: dict[str, Any] = {field.name: field.type for field in dataclasses.fields(kind)}
    keys = [(name, camel_case(name)) for name in types]
    nested = [name for name in types if _converter(types[name])]

    def build(value: Mapping[str, Any]) -> object:
        arguments = {name: value.get(key) for name, key in keys}
        for name in nested:
            arguments[name] = decode(types[name], arguments[name])
        return with_fields(kind, arguments)

    return build


def with_fields[Kind](kind: type[Kind], fields: dict[str, Any]) -> Kind:
    """Builds a frozen dataclass from all its fields. Its own __init__ takes several times as long."""
    instance = object.__new__(kind)
    object.__setattr__(instance, "__dict__", fields)
    return instance
