"""Sends a record with confluent-kafka (librdkafka) for each input line `topic partition value`, without waiting for earlier ones.
Each topic has its own idempotent producer. The arguments are settings, as `name=value`. Prints topic, partition, offset and value
for each acknowledged record. A record may time out, but any other failure ends the program."""

import sys
import threading
import time
from collections import deque

from confluent_kafka import KafkaError, KafkaException, Producer

settings = dict(argument.split("=") for argument in sys.argv[1:])
producers = {}
lines = deque()


def read_input():
    for line in sys.stdin:
        lines.append(line)


def delivered(error, message):
    if error is None:
        print(message.topic(), message.partition(), message.offset(), message.value().decode(), flush=True)
    elif error.code() != KafkaError._MSG_TIMED_OUT:
        raise KafkaException(error)


reader = threading.Thread(target=read_input, daemon=True)
reader.start()
while reader.is_alive() or lines:
    while lines:
        topic, partition, value = lines.popleft().split()
        if topic not in producers:
            producers[topic] = Producer({"enable.idempotence": True, **settings})
        producers[topic].produce(topic, value=value, partition=int(partition), on_delivery=delivered)
    for producer in producers.values():
        producer.poll(0)
    time.sleep(0.002)
if any(producer.flush(60) != 0 for producer in producers.values()):
    raise RuntimeError("not everything was delivered")
