"""echo.py BOOTSTRAP NAME: see proxy-leader-moves.test.ts."""
import sys
import time

from confluent_kafka import Consumer, Producer

bootstrap, name = sys.argv[1:]
common = {"bootstrap.servers": bootstrap, "client.id": f"app-{name}", "log_level": 2, "retry.backoff.ms": 20}
producer = Producer({**common, "enable.idempotence": True})
consumer = Consumer({**common, "group.id": name, "fetch.error.backoff.ms": 20})
consumer.subscribe([name])
while True:
    producer.produce(name, str(int(time.time() * 1000)))
    producer.poll(0)
    for message in consumer.consume(1000, 0.04):
        if message.error() is None:
            print(message.value().decode(), flush=True)
