"""The API for asyncio. Each coroutine runs the method of the same name in a thread, and can be cancelled."""

import functools
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, cast

from ._chaos import Chaos, Crash, check_crash
from ._control import ControlApi
from ._control.plain import AsyncPlainApi
from ._counterpart import Counterpart, awaitable
from ._event_loop import on_this_loop, run_in_thread
from ._faults import Fault

__tracebackhide__ = True


def _with_async_fault[**Arguments](
    method: Callable[Concatenate[ControlApi, Arguments], Fault],
) -> Callable[Concatenate[Counterpart[ControlApi], Arguments], Coroutine[Any, Any, AsyncFault]]:
    @functools.wraps(method)
    async def call(self: Counterpart[ControlApi], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncFault:
        return AsyncFault(await run_in_thread(lambda: method(self.sync, *args, **kwargs)))

    return call


def _with_async_chaos[**Arguments](
    method: Callable[Concatenate[ControlApi, Arguments], Chaos],
) -> Callable[Concatenate[Counterpart[ControlApi], Arguments], Coroutine[Any, Any, AsyncChaos]]:
    @functools.wraps(method)
    async def call(self: Counterpart[ControlApi], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncChaos:
        if (crash := cast("Crash | None", kwargs.get("crash"))) is not None:
            check_crash(crash)
            kwargs["crash"] = on_this_loop(crash)
        return AsyncChaos(await run_in_thread(lambda: method(self.sync, *args, **kwargs), discard=Chaos._end))

    return call


class AsyncFault(Counterpart[Fault]):
    """A `Fault` with coroutines as methods."""

    @property
    def id(self) -> str:
        return self.sync.id

    hit = awaitable(Fault.hit)
    hits = awaitable(Fault.hits)
    status = awaitable(Fault.status)
    release = awaitable(Fault.release)
    remove = awaitable(Fault.remove)

    async def __aenter__(self) -> AsyncFault:
        return self

    async def __aexit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        await run_in_thread(lambda: self.sync.__exit__(error_type))


class AsyncChaos(Counterpart[Chaos]):
    """A `Chaos` with coroutines as methods."""

    def __init__(self, sync: Chaos) -> None:
        super().__init__(sync)
        self.id = sync.id
        self.seed = sync.seed

    report = awaitable(Chaos.report)
    stop = awaitable(Chaos.stop)

    async def __aenter__(self) -> AsyncChaos:
        return self

    async def __aexit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        await run_in_thread(lambda: self.sync.__exit__(error_type))


class AsyncControlApi[Target](AsyncPlainApi[Target]):
    """Adds the coroutines of the hand-written methods."""

    fault = _with_async_fault(ControlApi.fault)
    produce = awaitable(ControlApi.produce)
    records = awaitable(ControlApi.records)
    copy_records = awaitable(ControlApi.copy_records)
    trim_topic = awaitable(ControlApi.trim_topic)
    empty_topic = awaitable(ControlApi.empty_topic)
    set_user = awaitable(ControlApi.set_user)
    delete_user = awaitable(ControlApi.delete_user)
    seek = awaitable(ControlApi.seek)
    chaos = _with_async_chaos(ControlApi.chaos)
    verify_delivery = awaitable(ControlApi.verify_delivery)
    advance = awaitable(ControlApi.advance)
    export_snapshot = awaitable(ControlApi.export_snapshot)
    delete_snapshot = awaitable(ControlApi.delete_snapshot)
    reset = awaitable(ControlApi.reset)
    controller_id = awaitable(ControlApi.controller_id)
    leader_of = awaitable(ControlApi.leader_of)
    clients = awaitable(ControlApi.clients)
    events = awaitable(ControlApi.events)
    event_page = awaitable(ControlApi.event_page)
