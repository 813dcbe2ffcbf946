"""See restored-clients.test.ts."""
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

bootstrap, name, protocol = sys.argv[1:]
common = {"bootstrap.servers": bootstrap, "log_level": 0}


def say(line):
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


def delivered(error, message):
    say(f"producer failed: {error.name()}" if error else f"sent {message.offset()}")


def write():
    producer = Producer({**common, "enable.idempotence": True})
    while True:
        producer.produce(f"{name}-sent", b"x", on_delivery=delivered)
        producer.flush()
        time.sleep(0.1)


def transact():
    while True:
        try:
            producer = Producer({**common, "transactional.id": name})
            producer.init_transactions()
            while True:
                producer.begin_transaction()
                producer.produce(f"{name}-paid", b"x")
                producer.commit_transaction()
                say("paid")
                time.sleep(0.2)
        except (KafkaException, SystemError) as error:
            say(f"transaction failed: {error}")


for work in (write, transact):
    threading.Thread(target=work, daemon=True).start()
own = {"group.id": name, "group.protocol": protocol, "auto.offset.reset": "earliest", "enable.auto.commit": False}
consumer = Consumer({**common, **own})
consumer.subscribe([name])
while True:
    try:
        message = consumer.poll(0.1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        if message.value() != b"open":
            consumer.commit(message, asynchronous=False)
        say(f"read {message.value().decode()}")
    except KafkaException as error:
        say(f"consumer failed: {error.args[0].name()}")
