"""Copies orders to paid with confluent-kafka. The argument is a form from variants.ts."""

import os
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

CLIENT = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
CONSUMER = {**CLIENT, "group.id": "billing", "auto.offset.reset": "earliest"}


def quick_start() -> None:
    consumer, producer = Consumer(CONSUMER), Producer(CLIENT)
    consumer.subscribe(["orders"])
    while True:
        order = consumer.poll(1.0)
        if order is not None and not order.error():
            producer.produce("paid", order.value(), order.key())
        producer.poll(0)


def raise_failure(error: KafkaError | None, _: Message) -> None:
    if error is not None:
        raise KafkaException(error)


def safe() -> None:
    consumer, producer = Consumer({**CONSUMER, "enable.auto.commit": False}), Producer(CLIENT)
    consumer.subscribe(["orders"])
    while True:
        order = consumer.poll(1.0)
        if order is not None and not order.error():
            producer.produce("paid", order.value(), order.key(), on_delivery=raise_failure)
            producer.flush()
            consumer.commit(order, asynchronous=False)


{"quick-start": quick_start, "safe": safe}[sys.argv[1]]()
