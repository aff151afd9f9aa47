"""sasl_logins.py <client> <bootstrap> <CA file> <logins as JSON>: connects over SASL_SSL with each login, and prints "ok" or the error."""

import json
import logging
import os
import queue
import sys
import threading
import time

client, bootstrap, authority, logins = sys.argv[1:]


def kafka_python(mechanism, user, secret):
    from kafka import KafkaAdminClient
    from kafka.net.sasl.oauth import AbstractTokenProvider

    class Provider(AbstractTokenProvider):
        def token(self):
            return secret

    outcomes = queue.Queue()

    # The client only logs a failed login and retries until it times out, so it is left waiting in a long backoff.
    class Failures(logging.Handler):
        def emit(self, record):
            if record.msg.startswith("Bootstrap connection to"):
                outcomes.put(record.getMessage())

    def connect():
        try:
            admin = KafkaAdminClient(
                bootstrap_servers=bootstrap,
                bootstrap_timeout_ms=600_000,
                reconnect_backoff_ms=300_000,
                reconnect_backoff_max_ms=300_000,
                security_protocol="SASL_SSL",
                ssl_cafile=authority,
                sasl_mechanism=mechanism,
                sasl_plain_username=user,
                sasl_plain_password=secret,
                sasl_oauth_token_provider=Provider(),
            )
            admin.list_topics()
            admin.close()
            outcomes.put(None)
        except Exception as error:  # noqa: BLE001 (the test checks the error)
            outcomes.put(error)

    logging.getLogger("kafka").handlers = [Failures(logging.WARNING)]
    threading.Thread(target=connect, daemon=True).start()
    outcome = outcomes.get()
    if outcome is not None:
        raise RuntimeError(outcome)


def confluent_kafka(mechanism, user, secret):
    from confluent_kafka import KafkaError, Producer

    outcomes = []
    settings = {
        "bootstrap.servers": bootstrap,
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": authority,
        "sasl.mechanism": mechanism,
        "error_cb": lambda error: error.code() == KafkaError._AUTHENTICATION and outcomes.append(error),
    }
    if mechanism == "OAUTHBEARER":
        settings["oauth_cb"] = lambda _config: (secret, time.time() + 600)
    else:
        settings.update({"sasl.username": user, "sasl.password": secret})
    producer = Producer(settings)
    producer.produce("logins", b"value", on_delivery=lambda error, _record: outcomes.append(error))
    while not outcomes:
        producer.poll(0.02)
    outcome = outcomes[0]
    producer.purge()
    producer.flush()
    if outcome is not None:
        raise RuntimeError(outcome)


def attempt(login):
    try:
        {"kafka-python": kafka_python, "confluent-kafka": confluent_kafka}[client](**login)
        return "ok"
    except Exception as error:  # noqa: BLE001 (the test checks the error)
        return repr(error)


print(json.dumps([attempt(login) for login in json.loads(logins)]), flush=True)
os._exit(0)
