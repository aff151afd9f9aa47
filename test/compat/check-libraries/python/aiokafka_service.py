"""Copies orders to paid with aiokafka. The argument is a form from variants.ts."""

import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer

CLIENT = {"bootstrap_servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
MANUAL_COMMITS = {"enable_auto_commit": False, "auto_offset_reset": "earliest"}


async def quick_start() -> None:
    consumer = AIOKafkaConsumer("orders", group_id="billing", **CLIENT)
    async with AIOKafkaProducer(**CLIENT) as producer, consumer:
        async for order in consumer:
            await producer.send_and_wait("paid", order.value, order.key)


async def safe() -> None:
    consumer = AIOKafkaConsumer("orders", group_id="billing", **CLIENT, **MANUAL_COMMITS)
    async with AIOKafkaProducer(**CLIENT) as producer, consumer:
        async for order in consumer:
            await producer.send_and_wait("paid", order.value, order.key)
            await consumer.commit()


asyncio.run({"quick-start": quick_start, "safe": safe}[sys.argv[1]]())
