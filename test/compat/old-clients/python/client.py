"""The commands of programs.ts, with kafka-python pinned to the release in the first argument."""

import os
import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.admin import NewTopic

release, bootstrap, command, *arguments = sys.argv[1:]
config = {
    "bootstrap_servers": bootstrap.split(","),
    "client_id": "old",
    "api_version": tuple(int(part) for part in release.split(".")),
}
if "ALICE_PASSWORD" in os.environ:
    config.update(
        security_protocol="SASL_PLAINTEXT",
        sasl_mechanism="PLAIN",
        sasl_plain_username="alice",
        sasl_plain_password=os.environ["ALICE_PASSWORD"],
    )


def produce(topic, codecs, count):
    for codec in codecs.split(","):
        compression = None if codec == "none" else codec
        producer = KafkaProducer(**config, acks="all", linger_ms=1000, compression_type=compression)
        keys = [f"{codec}-{index}".encode() for index in range(int(count))]
        sent = [producer.send(topic, key=key, value=key * 20) for key in keys]
        producer.flush()
        for each in sent:
            each.get()
        producer.close()


def consume(topic, group, count):
    consumer = KafkaConsumer(
        topic, **config, group_id=group, auto_offset_reset="earliest", enable_auto_commit=False, fetch_max_wait_ms=50
    )
    for _ in range(int(count)):
        record = next(consumer)
        value = "null" if record.value is None else record.value.decode()
        print(record.partition, record.offset, record.key.decode(), value)
    consumer.commit()
    consumer.close()


def admin(topic, group):
    consumer = KafkaConsumer(**config, group_id=group, enable_auto_commit=False)
    partition = TopicPartition(topic, 0)
    print("partitions", len(consumer.partitions_for_topic(topic)))
    print("end", consumer.end_offsets([partition])[partition])
    print("committed", consumer.committed(partition))
    print("first", consumer.beginning_offsets([partition])[partition])
    if config["api_version"] < (0, 10):
        return
    client = KafkaAdminClient(**config)
    print("groups", ",".join(name for name, _ in client.list_consumer_groups()))
    print("state", client.describe_consumer_groups([group])[0].state)
    client.create_topics([NewTopic("created", 2, 1)])
    client.delete_topics(["doomed"])


{"produce": produce, "consume": consume, "admin": admin}[command](*arguments)
