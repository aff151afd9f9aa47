"""The handle of a run of chaos."""

import contextlib
import inspect
import threading
from collections.abc import Callable

from ._conversions import Duration
from ._errors import OttlaError, invalid_argument
from ._event_loop import refuse_to_block
from ._http import ControlPort
from .models import ChaosReport, CrashMoment, CrashWait

__tracebackhide__ = True

Crash = Callable[[CrashMoment], object]

_CRASH_WAIT_MS = 10_000


def check_crash(crash: Crash) -> None:
    """Without this check, a wrong signature would show only at the first crash."""
    try:
        # Some built-in functions have no signature.
        with contextlib.suppress(ValueError):
            inspect.signature(crash, follow_wrapped=False).bind(None)
    except TypeError:
        raise invalid_argument("crash must be a function of one argument, such as `lambda moment: ...`.") from None


class Chaos:
    """A run of chaos. As a context manager, it stops at the end of the block."""

    def __init__(
        self, run: ChaosReport, port: ControlPort, timeout_ms: Callable[[Duration], int | None], crash: Crash | None
    ) -> None:
        self.id = run.id
        self.seed = run.seed
        self._port = port
        self._timeout_ms = timeout_ms
        self._has_stopped = False
        self._failure: BaseException | None = None
        self._crashes: threading.Thread | None = None
        if crash is not None:
            self._crashes = threading.Thread(target=self._run_crashes, args=(crash,), name="ottla-crash", daemon=True)
            self._crashes.start()

    def report(self) -> ChaosReport:
        """Returns the faults that have hit so far. It also works after the run."""
        return self._port.call("describeChaos", ChaosReport, id=self.id)

    def stop(self, *, after_faults: int | None = None, timeout: Duration = 60) -> ChaosReport:
        """Returns when no fault is in force and no crash is in progress. If `crash` has failed, it raises that error.

        It first waits until `after_faults` faults have hit. After `timeout`, it stops chaos and raises OTTLA_TIMEOUT.
        """
        if after_faults or self._crashes is not None:
            refuse_to_block("stop()", "AsyncChaos(chaos).stop()")
        try:
            report = self._port.call(
                "stopChaos", ChaosReport, id=self.id, after_faults=after_faults, timeout_ms=self._timeout_ms(timeout)
            )
        except OttlaError as error:
            # After an invalid argument or a cancellation the run continues, so the crashes would never end.
            if error.code == "OTTLA_TIMEOUT":
                self._finish()
            raise
        self._finish()
        return report

    def _finish(self) -> None:
        if self._crashes is not None:
            self._crashes.join()
        self._has_stopped = True
        if self._failure is not None:
            raise self._failure

    def _end(self) -> None:
        with contextlib.suppress(OttlaError):
            self._port.call("stopChaos", ChaosReport, id=self.id)

    def _run_crashes(self, crash: Crash) -> None:
        try:
            self._crash_when_due(crash)
        except BaseException as error:  # The error of pytest.fail is not an Exception.
            self._failure = error
            self._end()

    def _crash_when_due(self, crash: Crash) -> None:
        while (wait := self._port.call("waitForCrash", CrashWait, id=self.id, timeout_ms=_CRASH_WAIT_MS)).running:
            if wait.moment is None:
                continue
            try:
                if inspect.iscoroutine(result := crash(wait.moment)):
                    result.close()
                    raise invalid_argument("crash returned a coroutine. Use `await broker.aio.chaos(...)` to run it.")
            except BaseException:
                # The broker would only add that the application has survived.
                with contextlib.suppress(OttlaError):
                    self._port.call("finishCrash", object, id=self.id, number=wait.moment.number)
                raise
            self._port.call("finishCrash", object, id=self.id, number=wait.moment.number)

    def __enter__(self) -> Chaos:
        return self

    def __exit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        if self._has_stopped:
            return
        # A failed crash is the likely cause of the block's own error, whereas a failure to clean up would only hide it.
        if error_type is None or self._failure is not None:
            self.stop()
        else:
            self._end()

    def __repr__(self) -> str:
        return f"<Chaos {self.id} with seed {self.seed}>"
