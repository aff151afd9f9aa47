"""The Python set-ups. The head of logins.test.ts describes the input and output."""

import asyncio
import sys
from os import environ

SETUP = sys.argv[1]
BROKERS = environ["KAFKA_BROKERS"]
PROTOCOL = "SASL_SSL" if len(sys.argv) > 2 else "SASL_PLAINTEXT"


def topics():
    for line in sys.stdin:
        yield line.strip()
        print("sent", flush=True)


def signed_token(_config=None):
    from aws_msk_iam_sasl_signer import MSKAuthTokenProvider

    token, expiry_ms = MSKAuthTokenProvider.generate_auth_token(environ["AWS_REGION"])
    return token, expiry_ms / 1000


def kafka_python():
    from kafka import KafkaProducer

    producer = KafkaProducer(
        bootstrap_servers=BROKERS.split(","),
        security_protocol=PROTOCOL,
        sasl_mechanism="AWS_MSK_IAM",
        # It retries a refused login for this long.
        bootstrap_timeout_ms=8000,
    )
    for topic in topics():
        producer.send(topic, b"v").get()


def confluent():
    from confluent_kafka import KafkaError, KafkaException, Producer

    def check(error, message=None):
        if error and (message is not None or error.code() == KafkaError._AUTHENTICATION):
            raise KafkaException(error)

    config = {"bootstrap.servers": BROKERS, "security.protocol": PROTOCOL, "sasl.mechanism": "OAUTHBEARER"}
    if SETUP == "oidc":
        config["sasl.oauthbearer.method"] = "oidc"
        config["sasl.oauthbearer.token.endpoint.url"] = environ["OTTLA_OIDC_TOKEN_URL"]
        config["sasl.oauthbearer.client.id"] = environ["CLIENT_ID"]
        config["sasl.oauthbearer.client.secret"] = environ["CLIENT_SECRET"]
        config["sasl.oauthbearer.extensions"] = "logicalCluster=lkc-1,identityPoolId=pool-1"
    else:
        config["oauth_cb"] = signed_token
    producer = Producer({**config, "error_cb": check})
    for topic in topics():
        producer.produce(topic, b"v", on_delivery=check)
        while producer.flush(0.1):
            pass


async def aiokafka():
    from aiokafka import AIOKafkaProducer
    from aiokafka.abc import AbstractTokenProvider

    class Provider(AbstractTokenProvider):
        async def token(self):
            return signed_token()[0]

    async with AIOKafkaProducer(
        bootstrap_servers=BROKERS,
        security_protocol=PROTOCOL,
        sasl_mechanism="OAUTHBEARER",
        sasl_oauth_token_provider=Provider(),
        # It ignores the challenge that reports a refusal, and fails only after this time.
        request_timeout_ms=8000,
    ) as producer:
        for topic in topics():
            await producer.send_and_wait(topic, b"v")


def registry():
    from confluent_kafka.schema_registry import Schema, SchemaRegistryClient

    client = SchemaRegistryClient(
        {
            "url": environ["SCHEMA_REGISTRY_URL"],
            "max.retries": 0,
            "bearer.auth.credentials.source": "OAUTHBEARER",
            "bearer.auth.issuer.endpoint.url": environ["OTTLA_OIDC_TOKEN_URL"],
            "bearer.auth.client.id": environ["CLIENT_ID"],
            "bearer.auth.client.secret": environ["CLIENT_SECRET"],
            "bearer.auth.scope": "registry",
            "bearer.auth.logical.cluster": "lsrc-1",
            "bearer.auth.identity.pool.id": "pool-1",
        }
    )
    for topic in topics():
        client.register_schema(topic, Schema('"string"', "AVRO"))
        assert topic in client.get_subjects()


try:
    if SETUP == "aiokafka":
        asyncio.run(aiokafka())
    else:
        {"iam": kafka_python, "signer": confluent, "oidc": confluent, "oidc-registry": registry}[SETUP]()
except Exception as error:
    print("failed", repr(error), flush=True)
    raise
