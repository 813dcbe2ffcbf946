"""The application of the built-in scenarios on librdkafka: consumes orders in the group billing, and produces a payment for each.

    billing.py at-least-once|worker-pool|exactly-once [BUG|slow|consumer-protocol]

Each design is correct without a bug. matrix.ts lists the bugs. The last two variants are correct too.
"""
import json
import os
import queue
import random
import signal
import sys
import threading
import time
import uuid
import zlib

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

design, bug = (sys.argv + [None])[1:3]
common = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "client.id": "billing", "log_level": 0, "reconnect.backoff.max.ms": 500}
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def create_producer(settings=None):
    delivery = {
        "acks-1": {"acks": 1},
        "no-idempotence": {"enable.idempotence": False},
        "no-retries": {"retries": 0},
    }.get(bug, {"enable.idempotence": True})
    return Producer({**common, **delivery, **(settings or {})})


def pay(producer, order, on_delivery=None):
    """Returns False for an order that was skipped."""
    if bug == "slow":
        time.sleep(0.1)
    try:
        payment = json.dumps({"paid": json.loads(order.value())["id"]})
    except ValueError:
        if bug == "poison-not-skipped":
            raise
        print("skipped", order.partition(), order.offset(), flush=True)
        return False
    producer.produce("payments", key=order.key(), value=payment, on_delivery=on_delivery)
    return True


def to_offsets(by_partition):
    return [TopicPartition("orders", partition, offset) for partition, offset in by_partition.items()]


def next_offsets(orders):
    return {order.partition(): order.offset() + 1 for order in orders}


def rewind(orders):
    for offset in to_offsets({order.partition(): order.offset() for order in reversed(orders)}):
        consumer.seek(offset)


class AtLeastOnce:
    """Commits the acknowledged orders once a second, and when it gives up its partitions."""

    def __init__(self):
        self.producer = create_producer()
        self.done = {}
        self.committed = {}
        self.committed_at = time.monotonic()

    def process(self, orders):
        if bug == "commit-before-processing":
            self.done.update(next_offsets(orders))
            self.commit()
        errors = []
        for order in orders:
            pay(self.producer, order, lambda error, _: error and errors.append(error))
        if bug == "no-flush":
            self.producer.poll(0)
        else:
            self.producer.flush()
        if errors and bug not in ("ignored-delivery-errors", "no-retries"):
            return rewind(orders)
        self.done.update(next_offsets(orders))

    def tick(self):
        if time.monotonic() - self.committed_at >= 1:
            self.commit()

    def commit(self):
        self.committed_at = time.monotonic()
        done = dict(self.done)
        try:
            if done and done != self.committed:
                consumer.commit(offsets=to_offsets(done), asynchronous=False)
                self.committed = done
        except KafkaException as failure:
            print("commit failed:", failure, flush=True)

    def revoke(self):
        if bug != "no-commit-on-revoke":
            self.commit()
        self.done = {}


class WorkerPool(AtLeastOnce):
    """Gives each key to one of four threads, and commits only up to the first unfinished order of each partition."""

    def __init__(self):
        super().__init__()
        self.lock = threading.Lock()
        self.unfinished = {}
        self.queues = [queue.Queue() for _ in range(4)]
        for orders in self.queues:
            threading.Thread(target=self.work, args=[orders], daemon=True).start()

    def process(self, orders):
        for order in orders:
            with self.lock:
                self.unfinished.setdefault(order.partition(), set()).add(order.offset())
            worker = order.offset() if bug == "pool-ignores-keys" else zlib.crc32(order.key() or b"")
            self.queues[worker % len(self.queues)].put(order)

    def work(self, orders):
        # With a producer of its own, a thread waits only for its own record.
        producer = create_producer()
        while True:
            order = orders.get()
            time.sleep(random.uniform(0, 0.02))
            errors = [True]
            while any(errors):
                errors = []
                pay(producer, order, lambda error, _: errors.append(error))
                producer.flush()
            self.finish(order.partition(), order.offset())
            orders.task_done()

    def finish(self, partition, offset):
        with self.lock:
            unfinished = self.unfinished[partition]
            unfinished.remove(offset)
            contiguous = min(unfinished, default=offset + 1)
            self.done[partition] = max(self.done.get(partition, 0), offset + 1 if bug == "overtaking-commit" else contiguous)

    def commit(self):
        if bug != "auto-commit-with-pool":
            super().commit()

    def revoke(self):
        for orders in self.queues:
            orders.join()
        super().revoke()


class ExactlyOnce:
    """Produces the payments and commits the offsets of each batch in one transaction."""

    def __init__(self):
        instance = uuid.uuid4() if bug == "random-transactional-id" else os.environ.get("BROKERBENCH_INSTANCE", "1")
        # send_offsets_to_transaction can wait forever for a coordinator that librdkafka has decommissioned (its issues 5456 and 5511).
        # Closing idle connections frees it after a broker has left. Re-bootstrapping would decommission brokers that are still there.
        workarounds = {"connections.max.idle.ms": 10_000, "metadata.recovery.strategy": "none"}
        self.producer = create_producer({"transactional.id": f"billing-{instance}", **workarounds})
        retry(self.producer.init_transactions)

    def process(self, orders):
        producer, offsets = self.producer, to_offsets(next_offsets(orders))
        producer.begin_transaction()
        try:
            for order in orders:
                pay(producer, order)
            if bug == "offsets-before-transaction":
                consumer.commit(offsets=offsets, asynchronous=False)
            elif bug != "offsets-after-transaction":
                retry(lambda: producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata()))
            retry(producer.commit_transaction)
        except KafkaException as failure:
            if not failure.args[0].txn_requires_abort():
                raise
            retry(producer.abort_transaction)
            return rewind(orders)
        if bug == "offsets-after-transaction":
            consumer.commit(offsets=offsets, asynchronous=False)

    def tick(self):
        pass

    def revoke(self):
        pass


def retry(step):
    while True:
        try:
            return step()
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def on_revoke(_, revoked):
    # The orders that were collected but not yet processed now belong to the next owner.
    batch[:] = [order for order in batch if order.partition() not in {it.partition for it in revoked}]
    application.revoke()


application = {"at-least-once": AtLeastOnce, "worker-pool": WorkerPool, "exactly-once": ExactlyOnce}[design]()
consumer = Consumer(
    {
        **common,
        "group.id": "billing",
        "group.protocol": "consumer" if bug == "consumer-protocol" else "classic",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": bug == "auto-commit-with-pool",
        "isolation.level": "read_uncommitted" if bug == "read-uncommitted" else "read_committed",
    }
)
consumer.subscribe(["orders"], on_revoke=on_revoke)
batch = []
while not stopping.is_set():
    deadline = time.monotonic() + 0.2
    while (left := deadline - time.monotonic()) > 0 and not (bug == "slow" and len(batch) == 10):
        order = consumer.poll(left)
        if order is not None and order.error() is None:
            batch.append(order)
    if batch:
        application.process(batch)
        batch.clear()
    application.tick()
consumer.close()
