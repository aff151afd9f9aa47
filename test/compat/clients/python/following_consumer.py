"""Prints the records of a topic as the member of a KIP-848 group, until it is stopped: bootstrap, topic, group."""

import sys

from confluent_kafka import Consumer, KafkaError

bootstrap, topic, group = sys.argv[1:]
consumer = Consumer(
    {
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "group.protocol": "consumer",
        "auto.offset.reset": "earliest",
        "auto.commit.interval.ms": 200,
        "reconnect.backoff.max.ms": 500,
    }
)
consumer.subscribe([topic])
while True:
    message = consumer.poll(0.2)
    if message is None:
        continue
    if message.error() is None:
        print("read", message.value().decode(), flush=True)
    elif message.error().code() == KafkaError._FATAL:
        sys.exit(str(message.error()))
    else:
        print("error", message.error(), flush=True)
