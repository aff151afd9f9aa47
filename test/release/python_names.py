"""Prints the public names of the `ottla` package on the path, as one fact per line."""

import dataclasses
import dis
import inspect
import types
import typing
from collections.abc import Callable, Iterator

import ottla
import ottla.pytest_plugin

PROTOCOLS = ("__init__", "__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__len__", "__getitem__")


def type_names(hint: object) -> Iterator[str]:
    """Yields each alternative separately, so that a type may gain more. Modules are left out, so that it may move."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if origin in (typing.Union, types.UnionType, typing.Literal):
        for argument in arguments:
            yield from type_names(argument)
    elif origin is not None:
        for index, argument in enumerate(arguments):
            yield from (f"{origin.__name__}[{'_, ' * index}{name}]" for name in type_names(argument))
    elif isinstance(hint, list):
        yield f"{len(hint)} arguments"
    else:
        name = getattr(hint, "__name__", repr(hint))
        yield "private" if name.startswith("_") else name


def function_lines(place: str, function: Callable[..., object]) -> Iterator[str]:
    parameters = [each for each in inspect.signature(function).parameters.values() if each.name != "self"]
    required = []
    for index, each in enumerate(parameters):
        if each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            yield f"{place} takes {each.kind.description} arguments"
            continue
        if each.kind != each.KEYWORD_ONLY:
            yield f"{place} takes {each.name} at {index}"
        if each.kind != each.POSITIONAL_ONLY:
            has_constant = isinstance(each.default, str | int | float)
            yield f"{place} takes {each.name}={repr(each.default) if has_constant else ''}"
        if each.default is each.empty:
            required.append(each.name)
    yield f"{place} requires ({', '.join(sorted(required))})"
    yield f"{place} is {'a coroutine' if inspect.iscoroutinefunction(function) else 'blocking'}"


def class_lines(place: str, owner: type) -> Iterator[str]:
    for base in owner.__mro__[1:-1]:
        if base.__module__ == "builtins" or base.__name__ in ottla.__all__ + ottla.models.__all__:
            yield f"{place} extends {base.__name__}"
    hints = {name: hint for name, hint in typing.get_type_hints(owner).items() if not name.startswith("_")}
    for name, hint in hints.items():
        yield from (f"{place}.{name} is {each}" for each in type_names(hint))
    if typing.is_typeddict(owner):
        yield f"{place} requires ({', '.join(sorted(owner.__required_keys__))})"
        return
    attributes = set(hints)
    # Only the constructors' code names the attributes of instances.
    for base in owner.__mro__:
        if inspect.isfunction(base.__init__):
            attributes |= {each.argval for each in dis.get_instructions(base.__init__) if each.opname == "STORE_ATTR"}
    # Users get the other classes from methods, and their constructors take private objects.
    is_constructed = dataclasses.is_dataclass(owner) or issubclass(owner, Exception)
    for name, member in inspect.getmembers(owner):
        if (name.startswith("_") and name not in PROTOCOLS) or (name == "__init__" and not is_constructed):
            continue
        if inspect.isfunction(member) or inspect.ismethod(member):
            yield from function_lines(f"{place}.{name}", member)
        elif not hasattr(Exception, name):
            attributes.add(name)
    yield from (f"{place}.{name}" for name in attributes if not name.startswith("_"))


def package_lines() -> Iterator[str]:
    for module in (ottla, ottla.models):
        for name in module.__all__:
            place, value = f"{module.__name__}.{name}", getattr(module, name)
            yield place
            if typing.get_origin(value) is not None:
                yield from (f"{place} is {each}" for each in type_names(value))
            elif inspect.isclass(value):
                yield from class_lines(place, value)
            elif inspect.isfunction(value):
                yield from function_lines(place, value)
    for name, value in vars(ottla.pytest_plugin).items():
        if isinstance(value, type(ottla.pytest_plugin.ottla)) and not name.startswith("_"):
            yield f"pytest fixture {name}"


print("\n".join(package_lines()))
