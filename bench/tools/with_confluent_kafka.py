"""Does what with_ottla.py does. It reads $COUNT records."""

import os
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

command, topic = sys.argv[1:]
settings = {"bootstrap.servers": os.environ["BROKER"]}
if command == "produce":
    producer = Producer(settings)
    for key, value in (line.split("|") for line in sys.stdin.read().splitlines()):
        producer.produce(topic, key=key, value=value)
    producer.flush()
else:
    consumer = Consumer({**settings, "group.id": "unused", "enable.auto.commit": False, "fetch.wait.max.ms": 10})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    messages = consumer.consume(int(os.environ["COUNT"]), timeout=60)
    sys.stdout.buffer.write(b"".join(b"%b\n" % message.value() for message in messages))
    consumer.close()
