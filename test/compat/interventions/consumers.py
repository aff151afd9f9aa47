"""The consumers of three Python libraries. libraries.ts describes the arguments and the output."""

import asyncio
import importlib
import os
import sys
import threading

LIBRARY, ADDRESS, *TOPICS = sys.argv[1:]
OLD_OFFSETS = [2, 0]
library = importlib.import_module(LIBRARY)


def report(topic, text):
    os.write(1, f"{topic} {text}\n".encode())


def read_confluent(topic, way, reset, when, count):
    config = {"bootstrap.servers": ADDRESS, "client.id": when, "auto.offset.reset": reset, "group.id": topic}
    config["enable.auto.commit"] = way != "assigned"
    if way == "kip848":
        config["group.protocol"] = "consumer"
    consumer = library.Consumer(config)
    if way == "assigned":
        offsets = OLD_OFFSETS if when == "afterwards" else [library.OFFSET_STORED] * 2
        consumer.assign([library.TopicPartition(topic, index, offsets[index % 2]) for index in range(count)])
    else:
        consumer.subscribe([topic])
    while True:
        message = consumer.poll()
        report(topic, f"error: {message.error()}" if message.error() else message.value().decode())


def options_of(topic, way, reset, when):
    group = topic if way == "group" else None
    return {"bootstrap_servers": ADDRESS, "client_id": when, "auto_offset_reset": reset, "group_id": group}


def choose(consumer, topic, way, when, count):
    if way == "group":
        consumer.subscribe([topic])
        return
    partitions = [library.TopicPartition(topic, index) for index in range(count)]
    consumer.assign(partitions)
    for partition in partitions if when == "afterwards" else []:
        consumer.seek(partition, OLD_OFFSETS[partition.partition % 2])


def read_kafka_python(topic, way, reset, when, count):
    consumer = library.KafkaConsumer(**options_of(topic, way, reset, when))
    choose(consumer, topic, way, when, count)
    for message in consumer:
        report(topic, message.value.decode())


async def read_aiokafka(topic, way, reset, when, count):
    consumer = library.AIOKafkaConsumer(**options_of(topic, way, reset, when))
    await consumer.start()
    choose(consumer, topic, way, when, count)
    async for message in consumer:
        report(topic, message.value.decode())


def read(topic):
    way, reset, when, _, count = topic.split(".")
    readers = {
        "confluent_kafka": read_confluent,
        "kafka": read_kafka_python,
        "aiokafka": lambda *args: asyncio.run(read_aiokafka(*args)),
    }
    readers[LIBRARY](topic, way, reset, when, int(count))


threading.excepthook = lambda failure: report(failure.thread.name, f"error: {failure.exc_value!r}")
for each in TOPICS:
    threading.Thread(target=read, name=each, args=[each]).start()
threading.Event().wait()
