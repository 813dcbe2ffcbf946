"""The measurements of python.mjs. This file is also the test that it times."""

import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Consumer, Producer

from brokerbench import start_cluster

CONCURRENT_STARTS = 8


@pytest.mark.kafka(topics=["orders"])
def test_first_record(request):
    started = time.perf_counter()
    kafka = request.getfixturevalue("kafka")
    ready = time.perf_counter()
    config = {"bootstrap.servers": kafka.bootstrap, "log_level": 0}
    producer = Producer(config)
    producer.produce("orders", "first")
    producer.flush()
    consumer = Consumer({**config, "group.id": "billing", "auto.offset.reset": "earliest"})
    consumer.subscribe(["orders"])
    assert consumer.poll(60).value() == b"first"
    consumed = time.perf_counter()
    consumer.close()
    closed = time.perf_counter()
    kafka.reset(topics=["orders"])
    reset = time.perf_counter()
    kafka.stop()
    cluster = os.times()
    figures = {
        "fixture ready, s": ready - started,
        "first record consumed in a group, s": consumed - started,
        "reset(), s": reset - closed,
        "CPU time of the cluster, start to stop, s": cluster.children_user + cluster.children_system,
    }
    print(json.dumps(figures))


def use_cluster(number):
    with start_cluster(topics=["orders"]) as kafka:
        kafka.produce("orders", str(number))
        assert [record.value for record in kafka.wait_for_records("orders", 1)] == [str(number).encode()]


def count_failed_starts(starts):
    with ThreadPoolExecutor(CONCURRENT_STARTS) as pool:
        futures = [pool.submit(use_cluster, number) for number in range(starts)]
    errors = [future.exception() for future in futures if future.exception() is not None]
    for error in errors:
        print(repr(error), file=sys.stderr)
    return len(errors)


if __name__ == "__main__":
    print(json.dumps({"failures": count_failed_starts(int(sys.argv[1]))}))
