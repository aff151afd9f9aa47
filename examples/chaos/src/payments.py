"""Writes a payment for each order, with confluent-kafka (librdkafka). Usage: python payments.py VARIANT"""

import os
import sys
import time
import uuid
from collections.abc import Callable
from concurrent import futures
from contextlib import closing

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

Settings = dict[str, str | int | bool]
Handler = Callable[[Consumer, Producer, list[Message]], None]

OFFSETS_THREAD = futures.ThreadPoolExecutor(1)
OFFSETS_TIMEOUT_SECONDS = 5


def send_then_commit(consumer: Consumer, producer: Producer, orders: list[Message]) -> None:
    check(send(producer, orders))
    consumer.commit(asynchronous=False)


def transact(consumer: Consumer, producer: Producer, orders: list[Message]) -> None:
    producer.begin_transaction()
    check(send(producer, orders))
    send_offsets(consumer, producer)
    producer.commit_transaction()


def commit_then_send(consumer: Consumer, producer: Producer, orders: list[Message]) -> None:
    """Bug: a crash after the commit loses the batch."""
    consumer.commit(asynchronous=False)
    check(send(producer, orders))


def ignore_failures(consumer: Consumer, producer: Producer, orders: list[Message]) -> None:
    """Bug: the offsets are committed even if a send has failed."""
    send(producer, orders)
    consumer.commit(asynchronous=False)


def transact_then_commit(consumer: Consumer, producer: Producer, orders: list[Message]) -> None:
    """Bug: a crash between the two commits repeats the batch."""
    producer.begin_transaction()
    check(send(producer, orders))
    producer.commit_transaction()
    consumer.commit(asynchronous=False)


# With the default recovery strategy, send_offsets_to_transaction() can hang after a disconnect. See the README.
TRANSACTIONAL: Settings = {"transactional.id": "billing-1", "metadata.recovery.strategy": "none"}

VARIANTS: dict[str, tuple[Settings, Handler]] = {
    "at-least-once": ({"enable.idempotence": True}, send_then_commit),
    "transactional": (TRANSACTIONAL, transact),
    "commit-first": ({"enable.idempotence": True}, commit_then_send),
    "ignored-send": ({"retries": 0}, ignore_failures),
    # Bug: librdkafka retries by default, but its producer is not idempotent by default.
    "no-idempotence": ({}, send_then_commit),
    "offsets-outside": (TRANSACTIONAL, transact_then_commit),
}


def send(producer: Producer, orders: list[Message]) -> list[KafkaError | None]:
    """Returns the result of each send. A failure is reported only to the callback, not by flush()."""
    results: list[KafkaError | None] = []
    for order in orders:
        amount = order.value() or b""
        producer.produce(
            "paid" if amount.isdigit() else "orders.dlq",
            key=order.key(),
            value=f"{uuid.uuid4()} ".encode() + amount,
            on_delivery=lambda error, _: results.append(error),
        )
    producer.flush()
    return results


def send_offsets(consumer: Consumer, producer: Producer) -> None:
    """Makes the call in a thread, because it can hang after the group coordinator has stopped. See the README."""
    offsets, group = consumer.position(consumer.assignment()), consumer.consumer_group_metadata()
    call = OFFSETS_THREAD.submit(producer.send_offsets_to_transaction, offsets, group, OFFSETS_TIMEOUT_SECONDS)
    call.result(2 * OFFSETS_TIMEOUT_SECONDS)


def check(results: list[KafkaError | None]) -> None:
    for error in results:
        if error is not None:
            raise KafkaException(error)


def serve(settings: Settings, handle: Handler) -> None:
    """Handles orders until something fails."""
    client: Settings = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "payments"}
    group: Settings = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    producer = Producer(client | settings)
    if "transactional.id" in settings:
        producer.init_transactions()
    with closing(Consumer(client | group)) as consumer:
        consumer.subscribe(["orders"])
        while True:
            if orders := consumer.consume(500, timeout=0.1):
                check([order.error() for order in orders])
                handle(consumer, producer, orders)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in VARIANTS:
        sys.exit(f"Name one of the variants: {', '.join(VARIANTS)}")
    while True:
        try:
            serve(*VARIANTS[sys.argv[1]])
        except KafkaException as failure:
            print(f"Resuming from the committed offsets after: {failure}", file=sys.stderr)
            time.sleep(0.1)
        except futures.TimeoutError:
            # The call cannot be cancelled, so only a new process releases its thread and its producer.
            print("Restarting, because send_offsets_to_transaction() ignored its timeout.", file=sys.stderr)
            os.execv(sys.executable, [sys.executable, *sys.argv])
