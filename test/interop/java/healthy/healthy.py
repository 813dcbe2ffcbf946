"""healthy.py BOOTSTRAP GROUP INSTANCE: see healthy-clients.test.ts."""
import itertools
import signal
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer

bootstrap, group, name = sys.argv[1:]
ending = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: ending.set())
common = {"bootstrap.servers": bootstrap, "client.id": name, "log_level": 2}
writing = {**common, "enable.idempotence": True, "partitioner": "murmur2_random"}
reading = {**common, "auto.offset.reset": "earliest"}

writer = Producer(writing)
copier = Producer({**writing, "transactional.id": name})
orders = Consumer({**reading, "group.id": f"{group}-copy"})
invoices = Consumer({**reading, "group.id": group, "partition.assignment.strategy": "cooperative-sticky"})
copier.init_transactions()
orders.subscribe(["orders"])
invoices.subscribe(["invoices"])


def polled(consumer):
    return [message for message in consumer.consume(1000, 0.1) if message.error() is None]


for count in itertools.count():
    writer.produce("orders", name, f"customer-{count % 20}")
    writer.poll(0)
    messages = polled(orders)
    if messages:
        copier.begin_transaction()
        try:
            for message in messages:
                copier.produce("invoices", name, message.key())
            # No send_offsets_to_transaction: in librdkafka 2.16 it hangs once the group's coordinator has restarted.
            copier.commit_transaction()
        except KafkaException:
            copier.abort_transaction()
    if polled(invoices):
        print("{}", flush=True)
    if ending.wait(0.5):
        break
writer.flush()
orders.close()
invoices.close()
