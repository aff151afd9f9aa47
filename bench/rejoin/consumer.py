"""The librdkafka consumer of bench/cases/rejoin.ts."""

import sys

from confluent_kafka import Consumer


def consume(bootstrap: str, topic: str) -> None:
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll(1)
        if message is not None:
            print(message.error() or message.value().decode(), flush=True)


consume(*sys.argv[1:])
