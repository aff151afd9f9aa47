"""The application under test: it writes an invoice for each order, and sets unreadable orders aside."""

import json
import threading

from confluent_kafka import Consumer, KafkaException, Producer


def run(bootstrap_servers: str, stopping: threading.Event) -> None:
    common = {"bootstrap.servers": bootstrap_servers, "client.id": "billing"}
    producer = Producer({**common, "enable.idempotence": True})
    consumer = Consumer({**common, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["orders"])
    try:
        while not stopping.is_set():
            order = consumer.poll(0.1)
            if order is None:
                continue
            if order.error():
                raise KafkaException(order.error())
            producer.produce(key=order.key(), on_delivery=raise_on_failure, **output_for(order.value()))
            # The order is committed only when its output is stored.
            producer.flush()
            consumer.commit(order, asynchronous=False)
    finally:
        consumer.close()


def output_for(order: bytes) -> dict:
    try:
        total = sum(item["price"] * item["quantity"] for item in json.loads(order)["items"])
        return {"topic": "invoices", "value": json.dumps({"total": total})}
    except (ValueError, KeyError, TypeError) as error:
        return {"topic": "rejected-orders", "value": order, "headers": {"error": type(error).__name__}}


def raise_on_failure(error, _message) -> None:
    if error:
        raise KafkaException(error)
