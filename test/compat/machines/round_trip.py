"""Produces the topic's name to the topic, and prints the value that it reads back in a group.

Usage: round_trip.py LIBRARY PROTOCOL BOOTSTRAP TOPIC [CA_FILE]
"""

import asyncio
import importlib
import ssl
import sys

name, protocol, bootstrap, topic, *trusted = sys.argv[1:]
library = importlib.import_module(name)
keywords = {"bootstrap_servers": bootstrap, "security_protocol": protocol}
if trusted:
    keywords["ssl_context"] = ssl.create_default_context(cafile=trusted[0])
if protocol.startswith("SASL"):
    keywords["sasl_mechanism"] = "GSSAPI"


def with_kafka_python():
    library.KafkaProducer(**keywords).send(topic, topic.encode()).get(60)
    return next(library.KafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", **keywords)).value


async def with_aiokafka():
    async with library.AIOKafkaProducer(**keywords) as producer:
        await producer.send_and_wait(topic, topic.encode())
    async with library.AIOKafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", **keywords) as consumer:
        return (await consumer.getone()).value


def with_confluent():
    settings = {"bootstrap.servers": bootstrap, "security.protocol": protocol}
    if trusted:
        settings["ssl.ca.location"] = trusted[0]
    producer = library.Producer(settings)
    producer.produce(topic, topic)
    producer.flush(60)
    consumer = library.Consumer({**settings, "group.id": topic, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    return consumer.poll(60).value()


ways = {
    "kafka": with_kafka_python,
    "aiokafka": lambda: asyncio.run(with_aiokafka()),
    "confluent_kafka": with_confluent,
}
print(ways[name]().decode())
