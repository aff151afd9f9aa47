"""Starts the given image with Testcontainers, produces the given value, and prints what a group consumer reads."""

import sys

from confluent_kafka import Consumer, Producer
from testcontainers.community.kafka import KafkaContainer

image, value, mode = sys.argv[1:]
container = KafkaContainer(image).with_kraft() if mode == "kraft" else KafkaContainer(image)
try:
    container.start(timeout=120)
    address = {"bootstrap.servers": container.get_bootstrap_server()}
    producer = Producer(address)
    producer.produce("orders", value)
    assert producer.flush(60) == 0
    consumer = Consumer({**address, "group.id": "readers", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    print(consumer.poll(60).value().decode())
    consumer.close()
finally:
    container.stop()
