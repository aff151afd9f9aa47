"""A librdkafka consumer that prints each record. It handles the record "slow" until it reads a line of input."""

import json
import sys

from confluent_kafka import Consumer, KafkaException


def consume(bootstrap: str, name: str, settings: str) -> None:
    base = {"bootstrap.servers": bootstrap, "group.id": name, "auto.offset.reset": "earliest"}
    consumer = Consumer({**base, "enable.auto.commit": False, **json.loads(settings)})
    consumer.subscribe([name])
    while True:
        message = consumer.poll(0.1)
        if message is None or message.error():
            continue
        print(message.value().decode(), flush=True)
        if message.value() == b"slow":
            sys.stdin.readline()
        try:
            consumer.commit(message, asynchronous=False)
            print("committed", flush=True)
        except KafkaException as error:
            print(error.args[0].name(), flush=True)


consume(*sys.argv[1:])
