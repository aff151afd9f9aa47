"""The cursor that marks a test's start."""

import threading
import time
from types import SimpleNamespace

from ottla._report import mark_test_start


def test_a_broker_that_hangs_does_not_keep_a_test_from_starting():
    released = threading.Event()
    try:
        assert mark_test_start(SimpleNamespace(mark=released.wait)).startswith("t")
    finally:
        released.set()


def test_without_a_cursor_a_test_starts_at_its_own_time(ottla):
    ottla.create_topic("earlier")
    time.sleep(0.05)
    start = mark_test_start(SimpleNamespace())
    time.sleep(0.05)
    ottla.create_topic("own")
    assert [event.topic for event in ottla.event_page(kind="topic-created", after=start).events] == ["own"]
