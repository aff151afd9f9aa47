"""Describes what happened in a broker, for the report of a failed test."""

import contextlib
import threading
import time
from collections.abc import Callable
from datetime import datetime

from ._broker import Broker
from ._control.diagnosis import events_of
from ._errors import OttlaError
from .models import Event, FaultStatus

_EVENTS_MAX = 50
_CURSOR_TIMEOUT_SECONDS = 2
_EXPLAIN_TIMEOUT_SECONDS = 5
# A call for the events after this time returns only a cursor, and does not wait for a broker that hangs.
_FAR_FUTURE_MS = 10**14


def event_cursor(broker: Broker) -> str | None:
    """Marks the start of a test in the broker's order of events, because the test may have faked its clock."""
    return _attempt(lambda: broker.event_page(since=_FAR_FUTURE_MS).cursor, _CURSOR_TIMEOUT_SECONDS) or None


def mark_test_start(broker: Broker) -> str:
    """If the broker that serves the calls gives no cursor, one with the test's own time still omits earlier events."""
    return event_cursor(broker) or f"t{time.time_ns() // 1_000_000}"


def report_sections(broker: Broker, after: str | None) -> list[tuple[str, str]]:
    """An error in a report's hook would end the whole session, and the test's mocks may still be in force."""
    try:
        return _sections(broker, after)
    except KeyboardInterrupt:
        raise
    except BaseException as error:  # The error of pytest.fail is not an Exception.
        return [("Ottla events", f"The events are not available. {error!r}")]


def _sections(broker: Broker, after: str | None) -> list[tuple[str, str]]:
    events = _describe_activity(broker, after)
    findings = _describe_findings(broker)
    if findings is None:
        events += (
            f"\nOttla's search for a cause did not finish within {_EXPLAIN_TIMEOUT_SECONDS} s. "
            "The machine may be overloaded, or a broker may not respond."
        )
    return [("Ottla events", events), *([("Ottla findings", findings)] if findings else [])]


def _describe_activity(broker: Broker, after: str | None) -> str:
    try:
        events = events_of(broker.event_page(after=after, limit=_EVENTS_MAX + 1))
        faults = broker.faults()
    except OttlaError as error:
        return f"The events are not available. {error}"
    lines = [_describe_event(event, with_node=len(broker.addresses) > 1) for event in events[-_EVENTS_MAX:]]
    if len(events) > _EVENTS_MAX:
        lines.insert(0, f"These are the last {_EVENTS_MAX} events. ottla.events() returns the earlier ones too.")
    lines += [_describe_miss(fault) for fault in faults if fault.hits == 0 and fault.rule.disk is None]
    return "\n".join(lines) or "The broker recorded no events."


def _describe_findings(broker: Broker) -> str | None:
    return _attempt(lambda: broker.explain(relevant=True).text, _EXPLAIN_TIMEOUT_SECONDS)


def _attempt(call: Callable[[], str], timeout_seconds: float) -> str | None:
    """The report must not fail or stall a test, so a call that fails gives an empty text, and a slow one gives None."""
    text = ""

    def run() -> None:
        nonlocal text
        with contextlib.suppress(BaseException):
            text = call()

    try:
        thread = threading.Thread(target=run, name="ottla-report", daemon=True)
        thread.start()
    except Exception:
        return ""
    thread.join(timeout_seconds)
    return None if thread.is_alive() else text


def _describe_event(event: Event, *, with_node: bool) -> str:
    time = datetime.fromtimestamp(event.time / 1000).time().isoformat("milliseconds")
    node = f" broker {event.node_id}" if with_node else ""
    repeats = f" ({event.count} times)" if event.count > 1 else ""
    return f"{time}{node} {event.kind}: {event.message}{repeats}"


def _describe_miss(fault: FaultStatus) -> str:
    rule = ", ".join(f"{name}={value!r}" for name, value in vars(fault.rule).items() if value is not None)
    nearest = "" if fault.nearest_miss is None else f" The nearest miss: {fault.nearest_miss}"
    return f"fault({rule}) was never hit.{nearest}"
