"""The kafka-python applications of the corpus. Usage: NAME BOOTSTRAP. Each is restarted after an error, as by a supervisor."""
import sys
import time

from kafka import KafkaConsumer
from kafka.errors import KafkaError

name, bootstrap = sys.argv[1:]


def consume(handle, **settings):
    consumer = KafkaConsumer("orders", bootstrap_servers=bootstrap, group_id="billing", auto_offset_reset="earliest", **settings)
    try:
        for _ in consumer:
            print("consumed")
            handle(consumer)
    finally:
        consumer.close()


def short_session():
    consume(lambda _: None, session_timeout_ms=3000, heartbeat_interval_ms=1000)


def slow_jobs():
    def run_job(consumer):
        time.sleep(15)
        consumer.commit()

    consume(run_job, enable_auto_commit=False, max_poll_interval_ms=10000, session_timeout_ms=10000)


while True:
    try:
        globals()[name]()
    except KafkaError as error:
        print(repr(error))
        time.sleep(5)
