"""Copies orders to paid. "timer" commits as the client does by default, and "latest" keeps its default offset reset."""

import os
import sys
from contextlib import suppress

from confluent_kafka import Consumer, KafkaException, Producer

is_careful = sys.argv[1] == "latest"
client = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
settings = {"enable.auto.commit": False} if is_careful else {"auto.offset.reset": "earliest"}
consumer = Consumer({**client, **settings, "group.id": "billing", "enable.partition.eof": True})
producer = Producer(client)
consumer.subscribe(["orders"])
while True:
    orders = consumer.consume(100, 0.1)
    for order in orders:
        if order.error():
            print("at the end", flush=True)
        else:
            producer.produce("paid", order.value(), order.key())
    if is_careful and any(not order.error() for order in orders):
        producer.flush()
        with suppress(KafkaException):
            consumer.commit(asynchronous=False)
