"""The cursor that marks a test's start. This file imports a private module, so later releases do not run it."""

import threading
from types import SimpleNamespace

from ottla._report import event_cursor


def test_a_broker_that_hangs_does_not_keep_a_test_from_starting():
    released = threading.Event()
    try:
        assert event_cursor(SimpleNamespace(event_page=lambda limit: released.wait())) is None
    finally:
        released.set()
