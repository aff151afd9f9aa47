"""Ways to use confluent-kafka. ../stage.ts describes the argument and the output."""

import contextlib
import itertools
import json
import os
import signal
import sys
import time
from collections.abc import Iterator

from confluent_kafka import Consumer, Message, Producer, TopicPartition

CLIENT = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
MANUAL = {"enable.auto.commit": False}
COOPERATIVE = {"partition.assignment.strategy": "cooperative-sticky"}
# The successor of a killed member would otherwise wait for 45 seconds at each restart.
SHORT_SESSION = {"session.timeout.ms": 6000, "heartbeat.interval.ms": 2000}
signals: set[int] = set()
cleanup = contextlib.ExitStack()


def subscribe(settings: dict | None = None, topics: tuple[str, ...] = ("orders",)) -> Consumer:
    for number in (signal.SIGTERM, signal.SIGUSR2):
        signal.signal(number, lambda received, _: signals.add(received))
    consumer = Consumer({**CLIENT, "group.id": "billing", "auto.offset.reset": "earliest", **(settings or {})})
    cleanup.callback(consumer.close)
    consumer.subscribe(list(topics))
    return consumer


def polls(consumer: Consumer) -> Iterator[Message | None]:
    while signal.SIGTERM not in signals:
        message = consumer.poll(0.5)
        yield None if message is None or message.error() else message


def messages_of(consumer: Consumer) -> Iterator[Message]:
    return (message for message in polls(consumer) if message is not None)


def field(message: Message, name: str) -> int:
    return json.loads(message.value()).get(name, 0)


def position(message: Message) -> TopicPartition:
    return TopicPartition(message.topic(), message.partition(), message.offset())


def handle(message: Message) -> None:
    if field(message, "isBad"):
        raise ValueError("The order is invalid.")
    time.sleep(field(message, "workMs") / 1000)
    print("handled", field(message, "id"), flush=True)


def plain(settings: dict | None = None) -> None:
    for message in messages_of(subscribe(settings)):
        handle(message)


def due_messages(consumer: Consumer, pause_max: float) -> Iterator[Message]:
    """A record that is not due is delivered again after at most `pause_max` seconds."""
    paused: dict[TopicPartition, float] = {}
    for message in polls(consumer):
        for partition in [each for each, until in paused.items() if until <= time.time()]:
            consumer.resume([partition])
            del paused[partition]
        if message is None:
            continue
        due = (message.timestamp()[1] + field(message, "delayMs")) / 1000
        if due <= time.time():
            yield message
            continue
        consumer.pause([position(message)])
        consumer.seek(position(message))
        paused[position(message)] = min(due, time.time() + pause_max)


def delay() -> None:
    consumer = subscribe(MANUAL)
    for message in due_messages(consumer, 1):
        handle(message)
        consumer.commit(message, asynchronous=False)


def forward_failures(topic: str, topics: tuple[str, ...]) -> None:
    consumer, producer = subscribe(MANUAL, topics), Producer(CLIENT)
    for message in due_messages(consumer, float("inf")):
        try:
            handle(message)
        except ValueError:
            producer.produce(topic, json.dumps({"id": field(message, "id"), "delayMs": 12000}))
            producer.flush()
        consumer.commit(message, asynchronous=False)


def backpressure() -> None:
    consumer, queue = subscribe(MANUAL), []
    for message in messages_of(consumer):
        queue.append(message)
        if len(queue) < 3:
            continue
        consumer.pause(consumer.assignment())
        while queue:
            handle(queue[0])
            consumer.commit(queue.pop(0), asynchronous=False)
            consumer.poll(0)
        consumer.resume(consumer.assignment())


def circuit_breaker() -> None:
    consumer, closes = subscribe(), None
    for message in polls(consumer):
        if closes is not None and closes < time.time():
            consumer.resume(consumer.assignment())
            closes = None
        if message is not None:
            handle(message)
            if field(message, "opensBreaker"):
                consumer.pause(consumer.assignment())
                closes = time.time() + 15


def transient_error() -> None:
    consumer, has_failed = subscribe(MANUAL), False
    for message in messages_of(consumer):
        if field(message, "failsOnce") and not has_failed:
            has_failed = True
            consumer.seek(position(message))
            continue
        handle(message)
        consumer.commit(message, asynchronous=False)


def rewind() -> None:
    consumer = subscribe()
    for message in polls(consumer):
        if message is not None:
            handle(message)
        if signal.SIGUSR2 in signals:
            signals.remove(signal.SIGUSR2)
            consumer.seek(TopicPartition("orders", 0, 0))


def batch_job() -> None:
    consumer = subscribe({"enable.partition.eof": True})
    while not (message := consumer.poll()).error():
        handle(message)


def handle_five(consumer: Consumer) -> None:
    for message in itertools.islice(messages_of(consumer), 5):
        handle(message)


def assigning_job() -> None:
    consumer = Consumer({**CLIENT, "group.id": "billing", "auto.offset.reset": "earliest"})
    cleanup.callback(consumer.close)
    consumer.assign([TopicPartition("orders", 0)])
    handle_five(consumer)


def forgotten(settings: dict | None = None) -> None:
    consumer = subscribe({"client.id": "forgotten", **(settings or {})})
    handle(next(messages_of(consumer)))
    while signal.SIGTERM not in signals:
        time.sleep(0.1)


def exactly_once() -> None:
    consumer, producer = subscribe(MANUAL), Producer({**CLIENT, "transactional.id": "billing"})
    producer.init_transactions()
    while signal.SIGTERM not in signals:
        if not (messages := consumer.consume(100, 1)):
            continue
        producer.begin_transaction()
        for message in messages:
            handle(message)
            producer.produce("paid", message.value())
        offsets = consumer.position(consumer.assignment())
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
        producer.commit_transaction()


def write_transactions(seconds: int, commits: list[bool]) -> None:
    producer = Producer({**CLIENT, "transactional.id": "sink"})
    producer.init_transactions()
    for commit in commits:
        producer.begin_transaction()
        for number in range(seconds):
            producer.produce("orders", json.dumps({"id": number}))
            producer.flush()
            time.sleep(1)
        (producer.commit_transaction if commit else producer.abort_transaction)()


def write_compressed(codec: str) -> None:
    producer = Producer({**CLIENT, "compression.type": codec})
    for number in range(3):
        # librdkafka sends a batch uncompressed unless compression makes it smaller.
        producer.produce("orders", json.dumps({"id": number, "note": "x" * 500}))
        producer.flush()


def own_offset() -> None:
    consumer = subscribe(MANUAL)
    for message in messages_of(consumer):
        handle(message)
        consumer.commit(offsets=[position(message)], asynchronous=False)


def crash() -> None:
    consumer = subscribe(MANUAL)
    for message in messages_of(consumer):
        handle(message)
        consumer.commit(message, asynchronous=False)


def preloaded() -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR2})
    print("loaded", flush=True)
    signal.sigwait({signal.SIGUSR2})
    plain()


FORMS = {
    "plain": plain,
    "tail": lambda: plain({"auto.offset.reset": "latest"}),
    "large-fetches": lambda: plain({"fetch.min.bytes": 100000, "fetch.wait.max.ms": 12000}),
    "never-commits": lambda: plain(MANUAL),
    "rare-commits": lambda: plain({"auto.commit.interval.ms": 20000}),
    "static": lambda: plain({"group.instance.id": "billing-0"}),
    "incremental": lambda: plain({"group.protocol": "consumer"}),
    # A kill must come before the next commit, whenever the process has joined.
    "short-session": lambda: plain({**SHORT_SESSION, "auto.commit.interval.ms": 600000}),
    "preloaded": preloaded,
    "retry-topic": lambda: forward_failures("orders-retry", ("orders", "orders-retry")),
    "dead-letters": lambda: forward_failures("orders-dlt", ("orders",)),
    "delay": delay,
    "backpressure": backpressure,
    "circuit-breaker": circuit_breaker,
    "transient-error": transient_error,
    "rewind": rewind,
    "batch-job": batch_job,
    "bounded-job": lambda: handle_five(subscribe()),
    "incremental-job": lambda: handle_five(subscribe({"group.protocol": "consumer"})),
    "assigning-job": assigning_job,
    "cooperative": lambda: plain(COOPERATIVE),
    "forgotten-plain": forgotten,
    "forgotten-cooperative": lambda: forgotten(COOPERATIVE),
    "forgotten-incremental": lambda: forgotten({"group.protocol": "consumer"}),
    "exactly-once": exactly_once,
    "checkpointing-producer": lambda: write_transactions(25, [True]),
    "aborting-producer": lambda: write_transactions(2, [False, True, False]),
    "snappy-producer": lambda: write_compressed("snappy"),
    "lz4-producer": lambda: write_compressed("lz4"),
    "own-offset": own_offset,
    "crash": crash,
}

with cleanup:
    FORMS[sys.argv[1]]()
