"""Producers and consumers that stay connected while test/compat/control-api/reset.test.ts resets the broker. That file describes the commands."""

import os
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer

TIMEOUT_S = 120


def say(line):
    os.write(1, f"{line}\n".encode())


def consume(servers, protocol, stopped):
    name = f"librdkafka-{protocol}"
    consumer = Consumer({
        "bootstrap.servers": servers, "group.id": name, "client.id": name, "group.protocol": protocol,
        "auto.offset.reset": "latest", "isolation.level": "read_committed", "fetch.wait.max.ms": 100,
        "auto.commit.interval.ms": 200,
    })
    consumer.subscribe(["events"])
    while not stopped.is_set():
        message = consumer.poll(0.1)
        if message is not None and not stopped.is_set():
            say(f"record {name} {message.error() or message.value().decode()}")
    consumer.close()


class Clients:
    def connect(self, servers):
        self.stopped = threading.Event()
        for protocol in ("classic", "consumer"):
            threading.Thread(target=consume, args=(servers, protocol, self.stopped), daemon=True).start()
        config = {"bootstrap.servers": servers, "enable.idempotence": True, "linger.ms": 0, "retry.backoff.ms": 10}
        self.idempotent = Producer(config)
        self.transactional = Producer({**config, "transactional.id": "librdkafka", "transaction.timeout.ms": 600_000})
        self.transactional.init_transactions(TIMEOUT_S)

    def disconnect(self):
        self.stopped.set()
        self.idempotent = self.transactional = None

    def send(self, value):
        deliver(self.idempotent, value)

    def begin(self):
        self.transactional.begin_transaction()

    def add(self, value):
        deliver(self.transactional, value)

    def commit(self):
        self.transactional.commit_transaction(TIMEOUT_S)

    def abort(self):
        self.transactional.abort_transaction(TIMEOUT_S)


def deliver(producer, value):
    errors = []
    producer.produce("events", key=value, value=value, on_delivery=lambda error, _: errors.append(error))
    producer.flush(TIMEOUT_S)
    if errors != [None]:
        raise KafkaException(errors)


clients = Clients()
for line in sys.stdin:
    command, *arguments = line.split()
    try:
        getattr(clients, command)(*arguments)
        say("done")
    except Exception as error:  # noqa: BLE001 (the test checks the error)
        say(f"failed {error!r}")
os._exit(0)
