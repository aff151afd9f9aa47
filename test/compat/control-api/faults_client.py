"""Runs one scenario with confluent-kafka (librdkafka) while the test's faults are installed, and prints the result as JSON."""

import json
import sys

from confluent_kafka import Consumer, Producer

bootstrap, scenario, topic = sys.argv[1:]
COMMON = {"bootstrap.servers": bootstrap, "retry.backoff.ms": 10, "reconnect.backoff.ms": 10, "log_level": 0}
PATIENCE_S = 120


def send(producer, count):
    errors = []
    for index in range(count):
        producer.produce(topic, str(index), on_delivery=lambda error, _: error and errors.append(error.name()))
    producer.flush(PATIENCE_S)
    return errors


def plain():
    return send(Producer(COMMON), 1)


def idempotent():
    """Every record is a request of its own, so several are in flight when a fault hits."""
    return send(Producer({**COMMON, "enable.idempotence": True, "batch.num.messages": 1}), 20)


def transactional():
    producer = Producer({**COMMON, "transactional.id": topic})
    producer.init_transactions(PATIENCE_S)
    producer.begin_transaction()
    errors = send(producer, 3)
    producer.commit_transaction(PATIENCE_S)
    return errors


def consume():
    settings = {"group.id": topic, "group.protocol": "consumer", "auto.offset.reset": "earliest"}
    consumer = Consumer({**COMMON, **settings, "fetch.error.backoff.ms": 10, "fetch.wait.max.ms": 20})
    consumer.subscribe([topic])
    values = [message.value().decode() for message in consumer.consume(2, PATIENCE_S)]
    consumer.close()
    return values


print(json.dumps({"plain": plain, "idempotent": idempotent, "transactional": transactional, "consume": consume}[scenario]()))
