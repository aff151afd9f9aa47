"""Derives a coroutine from a blocking method, with the same signature and docstring."""

import functools
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, Final

from ._event_loop import run_in_thread

__tracebackhide__ = True


class Counterpart[Target]:
    def __init__(self, sync: Target) -> None:
        self.sync: Final = sync
        """The same object with blocking methods."""


def awaitable[Target, **Arguments, Result](
    method: Callable[Concatenate[Target, Arguments], Result],
) -> Callable[Concatenate[Counterpart[Target], Arguments], Coroutine[Any, Any, Result]]:
    @functools.wraps(method)
    async def call(self: Counterpart[Target], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        return await run_in_thread(lambda: method(self.sync, *args, **kwargs))

    return call
