"""The application of the shipped scenarios: reads orders in the group billing, and writes a payment with the same key.

    billing.py careful|careless SCENARIO

The careful one does what the scenario's report says. The careless one makes the mistake that the scenario is about.
"""
import json
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

is_careful, scenario = sys.argv[1] == "careful", sys.argv[2]
shared = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing", "log_level": 0, "reconnect.backoff.max.ms": 500}
mistakes = {
    "lost-response": {"enable.idempotence": False},
    "slow-follower": {"retries": 0},
    "network-split": {"acks": 1},
}
has_transactions = scenario == "leader-dies-in-commit"


def new_producer():
    settings = {"enable.idempotence": True} if is_careful else mistakes.get(scenario, {})
    producer = Producer({**shared, **settings, **({"transactional.id": "billing"} if has_transactions else {})})
    if has_transactions:
        producer.init_transactions()
    return producer


def pay(orders, failures):
    for order in orders:
        try:
            payment = json.dumps({"paid": json.loads(order.value())["id"]})
        except ValueError:
            if not is_careful:
                raise
            print("put aside:", order.partition(), order.offset(), flush=True)
            continue
        producer.produce("payments", key=order.key(), value=payment, on_delivery=lambda error, _: error and failures.append(error))


def patiently(step):
    while True:
        try:
            return step()
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def go_back():
    for place in consumer.committed(consumer.assignment()):
        place.offset = max(place.offset, 0)
        consumer.seek(place)


def carefully(orders):
    failures = []
    pay(orders, failures)
    producer.flush()
    if failures:
        return go_back()
    while True:
        try:
            return consumer.commit(asynchronous=False)
        except KafkaException:
            pass


def carefully_in_transaction(orders):
    producer.begin_transaction()
    try:
        pay(orders, [])
        positions = [place for place in consumer.position(consumer.assignment()) if place.offset >= 0]
        patiently(lambda: producer.send_offsets_to_transaction(positions, consumer.consumer_group_metadata()))
        patiently(producer.commit_transaction)
    except KafkaException as failure:
        if not failure.args[0].txn_requires_abort():
            raise
        patiently(producer.abort_transaction)
        go_back()


def carelessly(orders):
    # A clean restart hardly disturbs librdkafka itself, but it does fail this health check.
    if scenario == "rolling-restart" and len(producer.list_topics(timeout=2).brokers) < 3:
        sys.exit("a broker is missing")
    pay(orders, [])
    producer.poll(0)


def carelessly_in_transaction(orders):
    """Its offsets are committed beside the transaction, and it gives up a commit that takes long."""
    global producer
    producer.begin_transaction()
    pay(orders, [])
    try:
        producer.commit_transaction(1)
    except KafkaException:
        producer = new_producer()


producer = new_producer()
consumer = Consumer(
    {**shared, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": not is_careful, "auto.commit.interval.ms": 500}
)
consumer.subscribe(["orders"])
handle = [[carelessly, carelessly_in_transaction], [carefully, carefully_in_transaction]][is_careful][has_transactions]
while True:
    batch = [order for order in consumer.consume(500, 0.2) if order.error() is None]
    if batch:
        handle(batch)
