"""What several test modules share."""

import contextlib
import subprocess
import time

import confluent_kafka
import pytest

from ottla import OttlaError

PATIENCE = 120


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.05)
    return result


def is_alive(pid):
    """An orphan may stay a zombie, because a container's first process need not reap it."""
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(pid)], capture_output=True, text=True).stdout.strip()
    return state != "" and not state.startswith("Z")


@contextlib.contextmanager
def fails(code, match=None):
    with pytest.raises(OttlaError, match=match) as caught:
        yield caught
    assert caught.value.code == code, caught.value


def send(broker, topic, value, settings=None, user=None):
    """Writes one record with confluent-kafka, and returns the name of its error or None."""
    errors = []
    producer = confluent_kafka.Producer(broker.confluent_kafka_config(settings, user=user))
    producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(PATIENCE) == 0
    return errors[0] and errors[0].name()
