"""`produce TOPIC` writes the lines of its input, which are KEY|VALUE. `records TOPIC` prints each value."""

import os
import sys

import ottla

command, topic = sys.argv[1:]
broker = ottla.connect(os.environ["BROKER"])
if command == "produce":
    pairs = (line.split("|") for line in sys.stdin.read().splitlines())
    broker.produce(topic, [{"key": key, "value": value} for key, value in pairs])
else:
    sys.stdout.buffer.write(b"".join(b"%b\n" % record.value for record in broker.records(topic)))
