"""The measurements of python.mjs. This file is also the test that it times."""

import json
import os
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka import Consumer, Producer

from brokerbench import start_cluster

RUNS = 7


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
        "fixture ready": ready - started,
        "first record consumed in a group": consumed - started,
        "reset": reset - closed,
        "CPU time of the cluster, start to stop": cluster.children_user + cluster.children_system,
    }
    print(json.dumps(figures))


def time_fixture():
    command = [sys.executable, "-B", "-m", "pytest", "-qs", "-p", "no:cacheprovider", __file__]
    first, *runs = [json.loads(subprocess.check_output(command).splitlines()[0]) for _ in range(RUNS + 1)]
    for name in first:
        median = statistics.median(run[name] for run in runs)
        print(f"{name}: {median:.3f} s (median of {RUNS} runs; the first after installing took {first[name]:.3f} s)")


def use_cluster(number):
    with start_cluster(topics=["orders"]) as kafka:
        kafka.produce("orders", str(number))
        assert [record.value for record in kafka.wait_for_records("orders", 1)] == [str(number).encode()]


def count_failed_starts(starts, at_once):
    started = time.perf_counter()
    with ThreadPoolExecutor(at_once) as pool:
        futures = [pool.submit(use_cluster, number) for number in range(starts)]
    errors = [future.exception() for future in futures if future.exception() is not None]
    print(f"{starts} starts, {at_once} at a time: {len(errors)} failed, in {time.perf_counter() - started:.0f} s")
    for error in errors:
        print(repr(error))
    return len(errors)


if __name__ == "__main__":
    time_fixture()
    sys.exit(1 if count_failed_starts(int(sys.argv[1]), int(sys.argv[2])) else 0)
