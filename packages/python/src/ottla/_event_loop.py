"""Keeps blocking calls off an asyncio event loop."""

import contextlib
import inspect
import socket
import sys
import threading
from collections.abc import Callable
from contextvars import ContextVar, copy_context

# These take a quarter of the time to import this package, and only coroutines need them.
lazy import asyncio
lazy from concurrent.futures import Future

from ._errors import OttlaError

__tracebackhide__ = True

_cancellation: ContextVar[Future[None] | None] = ContextVar("ottla_cancellation", default=None)


def refuse_to_block(call: str, instead: str) -> None:
    """An application on the same loop could not run during the wait, which would end in a misleading timeout."""
    try:
        task = asyncio.current_task() if "asyncio" in sys.modules else None
    except RuntimeError:
        return
    if task is not None:
        message = f"{call} would block the event loop while it waits. In a coroutine, use `await {instead}`."
        raise OttlaError("OTTLA_BLOCKING_CALL", message)


def close_on_cancel(connection: socket.socket) -> None:
    """Within `run_in_thread`, lets a cancellation close the connection, which also ends the wait in the broker."""

    def shut_down(_: object) -> None:
        with contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)

    if (cancellation := _cancellation.get()) is not None:
        cancellation.add_done_callback(shut_down)


def on_this_loop[Argument](callback: Callable[[Argument], object]) -> Callable[[Argument], None]:
    """Returns a function with which another thread runs the callback on the current loop, and waits for its end."""
    loop = asyncio.get_running_loop()

    async def run(argument: Argument) -> None:
        if inspect.isawaitable(result := callback(argument)):
            await result

    # The other thread has none of the caller's context variables.
    context = copy_context()
    return lambda argument: context.run(asyncio.run_coroutine_threadsafe, run(argument), loop).result()


async def run_in_thread[Result](call: Callable[[], Result], discard: Callable[[Result], None] | None = None) -> Result:
    """Runs a blocking call. If the caller is cancelled, `discard` receives the result that nobody will use.

    The call has its own thread, because long waits would fill the loop's executor, which also resolves host names.
    """
    outcome: Future[Result] = Future()
    outcome.set_running_or_notify_cancel()
    cancellation: Future[None] = Future()

    def run() -> None:
        _cancellation.set(cancellation)
        try:
            result = call()
        except BaseException as error:
            outcome.set_exception(error)
            return
        if discard is not None:
            cancellation.add_done_callback(lambda _: threading.Thread(target=discard, args=(result,)).start())
        outcome.set_result(result)

    threading.Thread(target=run, name="ottla-call", daemon=True).start()
    try:
        return await asyncio.wrap_future(outcome)
    except asyncio.CancelledError:
        cancellation.set_result(None)
        raise
