"""The aiokafka applications of the corpus. Usage: NAME BOOTSTRAP."""
import asyncio
import json
import signal
import sys
import time
from collections import Counter

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition
from aiokafka.errors import KafkaError

name, bootstrap = sys.argv[1:]


def new_consumer():
    return AIOKafkaConsumer("orders", bootstrap_servers=bootstrap, group_id="billing", auto_offset_reset="earliest")


async def quick_start():
    attempts = Counter()
    async with AIOKafkaProducer(bootstrap_servers=bootstrap) as producer, new_consumer() as consumer:

        def on_command():
            change = consumer.pause if sys.stdin.readline().strip() == "pause" else consumer.resume
            change(*consumer.assignment())

        asyncio.get_running_loop().add_reader(sys.stdin, on_command)
        async for order in consumer:
            try:
                json.loads(order.value)
                await producer.send_and_wait("invoices", order.value, order.key)
                print("consumed")
            except ValueError:
                attempts[order.value] += 1
                if attempts[order.value] < 3:
                    consumer.seek(TopicPartition(order.topic, order.partition), order.offset)
                    await asyncio.sleep(1)
                else:
                    await producer.send_and_wait("orders-dlt", order.value, order.key)


async def blocked_event_loop():
    async with new_consumer() as consumer:
        async for _ in consumer:
            print("consumed")
            time.sleep(14)
            await asyncio.sleep(0.5)


async def shared_transactional_id():
    while True:
        try:
            async with AIOKafkaProducer(bootstrap_servers=bootstrap, transactional_id="0-0") as producer:
                while True:
                    async with producer.transaction():
                        await producer.send_and_wait("orders", b"{}")
                    print("produced")
                    await asyncio.sleep(1)
        except KafkaError as error:
            print(repr(error))
            await asyncio.sleep(5)


async def main():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    try:
        await globals()[name]()
    except asyncio.CancelledError:
        pass


asyncio.run(main())
