"""The application that test_chaos.py kills. It copies "orders" to "paid", and with `commit-first` it has a bug."""

import contextlib
import sys

from confluent_kafka import Consumer, KafkaException, Producer

servers, variant = sys.argv[1:]
settings = {"bootstrap.servers": servers, "client.id": "billing", "reconnect.backoff.max.ms": 200}
producer = Producer({**settings, "enable.idempotence": True})
consumer = Consumer({**settings, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])


def commit():
    # The next iteration repeats a commit that has failed.
    with contextlib.suppress(KafkaException):
        consumer.commit(asynchronous=False)


while True:
    order = consumer.poll(0.1)
    if variant == "commit-first":
        commit()
    if order is not None and order.error() is None:
        producer.produce("paid", order.value(), order.key())
        producer.flush()
    commit()
