"""The readers of three Python libraries. libraries.ts describes the arguments and the output."""

import asyncio
import importlib
import os
import sys
import threading

LIBRARY, ADDRESS, *NAMES = sys.argv[1:]
library = importlib.import_module(LIBRARY)
OPTIONS = {
    "bootstrap_servers": ADDRESS,
    "client_id": "app",
    "auto_offset_reset": "earliest",
    "auto_commit_interval_ms": 500,
    "heartbeat_interval_ms": 500,
    "session_timeout_ms": 25000,
    "fetch_max_wait_ms": 3000,
}


def choose(consumer, way, topic):
    if way == "assigned":
        consumer.assign([library.TopicPartition(topic, 0)])
    else:
        consumer.subscribe([topic])


def read_confluent(way, topic, report):
    config = {name.replace("_", "."): value for name, value in OPTIONS.items()}
    config["fetch.wait.max.ms"] = config.pop("fetch.max.wait.ms")
    config["group.id"] = "unused" if way == "assigned" else topic
    config["enable.auto.commit"] = way != "assigned"
    if way == "kip848":
        config["group.protocol"] = "consumer"
        del config["heartbeat.interval.ms"], config["session.timeout.ms"]
    consumer = library.Consumer(config)
    choose(consumer, way, topic)
    while True:
        message = consumer.poll()
        report(f"error: {message.error()}" if message.error() else message.value().decode())


def read_kafka_python(way, topic, report):
    consumer = library.KafkaConsumer(group_id=topic if way == "group" else None, **OPTIONS)
    choose(consumer, way, topic)
    for message in consumer:
        report(message.value.decode())


async def read_aiokafka(way, topic, report):
    consumer = library.AIOKafkaConsumer(group_id=topic if way == "group" else None, **OPTIONS)
    choose(consumer, way, topic)
    await consumer.start()
    async for message in consumer:
        report(message.value.decode())


def write(name, text):
    os.write(1, f"{name} {text}\n".encode())


def read(name):
    readers = {
        "confluent_kafka": read_confluent,
        "kafka": read_kafka_python,
        "aiokafka": lambda *args: asyncio.run(read_aiokafka(*args)),
    }
    readers[LIBRARY](*name.split(":"), lambda text: write(name, text))


threading.excepthook = lambda failure: write(failure.thread.name, f"error: {failure.exc_value!r}")
for each in NAMES:
    threading.Thread(target=read, name=each, args=[each]).start()
threading.Event().wait()
