"""Gets the report of a failed test from its broker."""

import contextlib
import threading
import time

from ._broker import Broker

_MARK_TIMEOUT_SECONDS = 2


def mark_test_start(broker: Broker) -> str:
    """A broker that does not respond must not fail or stall the test, so the cursor then has the test's own time."""
    cursor = f"t{time.time_ns() // 1_000_000}"

    def mark() -> None:
        nonlocal cursor
        with contextlib.suppress(BaseException):
            cursor = broker.mark().cursor

    with contextlib.suppress(Exception):
        thread = threading.Thread(target=mark, name="ottla-mark", daemon=True)
        thread.start()
        thread.join(_MARK_TIMEOUT_SECONDS)
    return cursor


def report_section(broker: Broker, after: str | None, failure: str) -> tuple[str, str]:
    """An error in a report's hook would end the whole session, and the test's mocks may still be in force."""
    try:
        # The error of a timed-out wait has some of the lines already.
        text = "\n".join(line for line in broker.report(after=after).text.split("\n") if line not in failure)
    except KeyboardInterrupt:
        raise
    except BaseException as error:  # The error of pytest.fail is not an Exception.
        text = f"The report is not available. {error}"
    return "Ottla's report", text
