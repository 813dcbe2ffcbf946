"""A member of a share group on librdkafka. See test/helpers/checks/share-workers.ts."""
import json
import sys
import threading

from confluent_kafka import AcknowledgeType, ShareConsumer

bootstrap, name, mode = sys.argv[1:]
ended = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), ended.set()), daemon=True).start()


def say(**line):
    print(json.dumps(line), flush=True)


def confirmed(_offsets, error):
    if error is not None:
        say(error=str(error))
    say(confirmed=error is None)


def type_for(record):
    wish = record.value().decode()
    if wish == "reject":
        return AcknowledgeType.REJECT
    if wish == "poison" or (wish == "release" and record.delivery_count() == 1):
        return AcknowledgeType.RELEASE
    return AcknowledgeType.ACCEPT


def work(consumer, records):
    for record in records:
        if record.error() is not None:
            say(error=str(record.error()))
            continue
        say(offset=record.offset(), delivery=record.delivery_count(), among=len(records))
        if mode in ("sync", "async"):
            consumer.acknowledge(record, type_for(record))
    if mode == "sync":
        consumer.commit_sync()
    elif mode == "async":
        consumer.commit_async()
    elif mode == "hold":
        ended.wait()


settings = {
    "bootstrap.servers": bootstrap,
    "group.id": name,
    "fetch.wait.max.ms": 200,
    "share.acknowledgement.mode": "implicit" if mode == "implicit" else "explicit",
}
with ShareConsumer(settings) as member:
    member.set_acknowledgement_commit_callback(confirmed)
    member.subscribe([name])
    while not ended.is_set():
        polled = member.poll(0.1)
        if len(polled) > 0:
            work(member, polled)
