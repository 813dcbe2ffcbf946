"""The librdkafka applications of the corpus. Usage: NAME BOOTSTRAP."""
import itertools
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

name, bootstrap = sys.argv[1:]
CLIENT = {"bootstrap.servers": bootstrap}
CONSUMER = {**CLIENT, "group.id": "billing", "auto.offset.reset": "earliest"}


def records_of(consumer):
    while True:
        record = consumer.poll(1)
        if record is not None and record.error():
            print(record.error())
        elif record is not None:
            print("consumed")
            yield record


def subscribe(settings):
    consumer = Consumer({**CONSUMER, **settings})
    consumer.subscribe(["orders"])
    return consumer


def keep_producing(topic, settings, record_of):
    producer = Producer({**CLIENT, **settings})
    for count in itertools.count():
        producer.produce(topic, b"{}", on_delivery=lambda error, _: print(error or "produced"), **record_of(count))
        producer.flush()
        time.sleep(0.5)


def subscribes():
    for _ in records_of(subscribe({})):
        pass


def commits_last_offset():
    consumer = subscribe({"enable.auto.commit": False, "enable.auto.offset.store": False})
    for record in records_of(consumer):
        consumer.commit(offsets=[TopicPartition(record.topic(), record.partition(), record.offset())], asynchronous=False)


def assigns():
    consumer = Consumer({**CONSUMER, "enable.auto.commit": False})
    consumer.assign([TopicPartition("orders", 0)])
    for record in records_of(consumer):
        try:
            consumer.commit(record, asynchronous=False)
        except KafkaException as error:
            print(error)


def no_key():
    keep_producing("customers", {}, lambda _: {})


def timestamps_in_seconds():
    keep_producing("orders", {}, lambda _: {"timestamp": int(time.time())})


def slow_transactions():
    while True:
        producer = Producer({**CLIENT, "transactional.id": "billing", "transaction.timeout.ms": 5000})
        try:
            producer.init_transactions()
            producer.begin_transaction()
            producer.produce("orders", b"{}")
            producer.flush()
            time.sleep(17)
            producer.commit_transaction()
        except KafkaException as error:
            print(error)


def space_in_topic_name():
    keep_producing(" orders", {}, lambda _: {})


def default_partitioner():
    keep_producing("orders", {}, lambda count: {"key": f"customer-{count % 10}"})


def compresses_with_snappy():
    producer = Producer({**CLIENT, "compression.type": "snappy"})
    while True:
        producer.produce("orders", b'{"note":"%s"}' % (b"fragile " * 30))
        producer.flush()
        time.sleep(1)


def resets_to_latest():
    consumer = subscribe({"auto.offset.reset": "latest"})
    try:
        for _ in itertools.islice(records_of(consumer), 10):
            pass
    finally:
        consumer.close()
    time.sleep(30)
    for _ in records_of(subscribe({"auto.offset.reset": "latest"})):
        pass


globals()[name]()
