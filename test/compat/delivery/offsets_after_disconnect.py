"""Loses its connections between two transactions. Arguments: HOST:PORT, metadata.recovery.strategy, timeout in seconds."""

import os
import socket
import sys
from contextlib import suppress
from threading import Timer

from confluent_kafka import Consumer, Producer, TopicPartition

bootstrap, strategy, timeout = sys.argv[1:]
group = Consumer({"group.id": strategy}).consumer_group_metadata()
producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": strategy, "metadata.recovery.strategy": strategy})


def give_up() -> None:
    print("hangs", flush=True)
    os._exit(0)


def transact(limit_seconds: float) -> None:
    producer.begin_transaction()
    producer.produce("paid", b"1")
    producer.flush()
    # The call that hangs also ignores its own timeout.
    watchdog = Timer(limit_seconds, give_up)
    watchdog.start()
    producer.send_offsets_to_transaction([TopicPartition("paid", 0, 1)], group, limit_seconds / 2)
    watchdog.cancel()
    producer.commit_transaction()
    print("committed", flush=True)


def drop_connections() -> None:
    """Shuts down this process's TCP connections, so that the broker needs no fault injection."""
    for name in os.listdir("/dev/fd"):
        with suppress(OSError), socket.socket(fileno=os.dup(int(name))) as connection:
            if connection.family in (socket.AF_INET, socket.AF_INET6):
                connection.shutdown(socket.SHUT_RDWR)


producer.init_transactions()
transact(60)
drop_connections()
transact(float(timeout))
