"""The programs of librdkafka and aiokafka. libraries.ts describes the input and the output."""

# Any exception is an outcome to report.
# ruff: noqa: BLE001

import asyncio
import os
import sys
import threading
import time
from contextlib import ExitStack

import aiokafka
import aiokafka.admin
import confluent_kafka
import confluent_kafka.admin


class Program(ExitStack):
    def __init__(self, address, topic, retries):
        super().__init__()
        self.address, self.topic, self.retries = address, topic, retries

    def call(self, action):
        for _ in range(self.retries):
            try:
                return action()
            except (confluent_kafka.KafkaException, aiokafka.errors.KafkaError):
                time.sleep(0.25)
        return action()


class Librdkafka(Program):
    def open(self, client_class, config=None):
        return client_class({"bootstrap.servers": self.address, **(config or {})})

    def create(self):
        self.admin = self.open(confluent_kafka.admin.AdminClient)
        self.admin.create_topics([confluent_kafka.admin.NewTopic(self.topic, 1)])[self.topic].result()

    def describe(self):
        topics = confluent_kafka.TopicCollection([self.topic])
        self.call(lambda: self.admin.describe_topics(topics)[self.topic].result())

    def write(self, config=None):
        producer = self.open(confluent_kafka.Producer, config)
        self.call(lambda: self.send(producer))

    def send(self, producer):
        errors = []
        producer.produce(self.topic, b"a", on_delivery=lambda error, _: errors.append(error))
        producer.flush()
        if errors[0]:
            raise confluent_kafka.KafkaException(errors[0])

    def idempotent(self):
        self.write({"enable.idempotence": True})

    def transaction(self):
        producer = self.open(confluent_kafka.Producer, {"transactional.id": self.topic})
        self.call(producer.init_transactions)
        producer.begin_transaction()
        self.send(producer)
        producer.commit_transaction()

    def join(self):
        consumer = self.open(confluent_kafka.Consumer, {"group.id": self.topic, "allow.auto.create.topics": True})
        self.callback(consumer.close)
        consumer.subscribe([self.topic])
        while not consumer.assignment():
            message = consumer.poll(0.1)
            if message is not None and message.error() and not self.retries:
                raise confluent_kafka.KafkaException(message.error())


class Aiokafka(Program):
    def __enter__(self):
        loop = asyncio.new_event_loop()
        self.callback(loop.close)
        self.wait = loop.run_until_complete
        return self

    def open(self, client_class, *topics, **config):
        async def start():
            client = client_class(*topics, bootstrap_servers=self.address, **config)
            self.callback(lambda: self.wait(client.stop() if hasattr(client, "stop") else client.close()))
            await client.start()
            return client

        return self.call(lambda: self.wait(start()))

    def create(self):
        self.admin = self.open(aiokafka.admin.AIOKafkaAdminClient)
        self.wait(self.admin.create_topics([aiokafka.admin.NewTopic(self.topic, 1, 1)]))

    def describe(self):
        def check():
            [topic] = self.wait(self.admin.describe_topics([self.topic]))
            if topic["error_code"]:
                raise aiokafka.errors.for_code(topic["error_code"])

        self.call(check)

    def write(self, **config):
        producer = self.open(aiokafka.AIOKafkaProducer, **config)
        self.call(lambda: self.wait(producer.send_and_wait(self.topic, b"a")))

    def idempotent(self):
        self.write(enable_idempotence=True)

    def transaction(self):
        producer = self.open(aiokafka.AIOKafkaProducer, transactional_id=self.topic)
        self.wait(producer.begin_transaction())
        self.wait(producer.send_and_wait(self.topic, b"a"))
        self.wait(producer.commit_transaction())

    def join(self):
        consumer = self.open(aiokafka.AIOKafkaConsumer, self.topic, group_id=self.topic)
        while not consumer.assignment():
            self.wait(consumer.getmany(timeout_ms=100))


def run(address, topic, retries, *steps):
    outcome = "ok"
    with {"librdkafka": Librdkafka, "aiokafka": Aiokafka}[sys.argv[1]](address, topic, int(retries)) as program:
        try:
            for step in steps:
                getattr(program, step)()
        except confluent_kafka.KafkaException as error:
            outcome = f"{step}: {error.args[0].name()}"
        except Exception as error:
            outcome = f"{step}: {error!r}"
        os.write(1, f"{topic}\t{outcome}\n".encode())


for line in sys.stdin:
    threading.Thread(target=run, args=line.split(), daemon=True).start()
