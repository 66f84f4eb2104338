"""python3-confluent-kafka: `produce <bootstrap> <topic> <codec> <folder>`, `consume <bootstrap> <topic> <group> <count>`,
`copy <bootstrap> <from> <to> <count> <whether to exit in the middle of a transaction>` or `logins <topic> <file>`.

Produced records are read from the folder, one file per partition. Consumed records are written to standard output.
"""

import json
import os
import sys
import time

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition, libversion

DEADLINE_SECONDS = 180
AUTHENTICATION_TIMEOUT_SECONDS = 20


def produce(bootstrap, topic, codec, folder):
    failures = []
    acknowledged = 0

    def delivered(error, _message):
        nonlocal acknowledged
        if error is None:
            acknowledged += 1
        else:
            failures.append(error)

    producer = Producer({
        "bootstrap.servers": bootstrap,
        "acks": "all",
        "enable.idempotence": True,
        "compression.type": codec,
        "linger.ms": 5,
        "queue.buffering.max.messages": 200_000,
    })
    files = [open(os.path.join(folder, name), "rb") for name in sorted(os.listdir(folder))]
    for lines in zip_uneven(files):
        for partition, line in lines:
            while True:
                try:
                    producer.produce(topic, line.rstrip(b"\n"), partition=partition, on_delivery=delivered)
                    break
                except BufferError:
                    producer.poll(0.1)
        producer.poll(0)
    producer.flush(DEADLINE_SECONDS)
    if failures:
        sys.exit(f"{len(failures)} sends failed, the first with {failures[0]}")
    print(f"acknowledged {acknowledged}")


def zip_uneven(files):
    """Yields the next line of each file with the file's index, until all files are exhausted."""
    open_files = list(enumerate(files))
    while open_files:
        lines = [(number, file.readline()) for number, file in open_files]
        open_files = [open_files[i] for i, (_, line) in enumerate(lines) if line]
        yield [(number, line) for number, line in lines if line]


def consume(bootstrap, topic, group, count):
    consumer = Consumer({
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    consumer.subscribe([topic])
    deadline = time.monotonic() + DEADLINE_SECONDS
    left = int(count)
    next_offsets = {}
    output = sys.stdout.buffer
    while left > 0:
        if time.monotonic() > deadline:
            sys.exit(f"{left} of {count} records were not received before the timeout")
        for message in consumer.consume(min(left, 10_000), 0.5):
            if message.error():
                if message.error().retriable() or message.error().name() in ("_TRANSPORT", "UNKNOWN_TOPIC_OR_PART"):
                    continue
                sys.exit(str(message.error()))
            output.write(b"%d %s\n" % (message.partition(), message.value()))
            next_offsets[message.partition()] = message.offset() + 1
            left -= 1
    consumer.commit(
        offsets=[TopicPartition(topic, partition, offset) for partition, offset in next_offsets.items()],
        asynchronous=False)
    consumer.close()
    output.flush()


def copy(bootstrap, source, target, count, killed):
    """Copies records in transactions. Each batch is first aborted, then written again and committed."""
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": target})
    producer.init_transactions(DEADLINE_SECONDS)
    consumer = Consumer({
        "bootstrap.servers": bootstrap,
        "group.id": target,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    partitions = consumer.list_topics(source, DEADLINE_SECONDS).topics[source].partitions
    consumer.assign([TopicPartition(source, partition) for partition in partitions])
    deadline = time.monotonic() + DEADLINE_SECONDS
    copied = 0

    def write(messages):
        producer.begin_transaction()
        next_offsets = {}
        for message in messages:
            producer.produce(target, message.value(), partition=message.partition())
            next_offsets[message.partition()] = message.offset() + 1
        offsets = [TopicPartition(source, partition, offset) for partition, offset in next_offsets.items()]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), DEADLINE_SECONDS)

    while copied < int(count) or killed == "true":
        if time.monotonic() > deadline:
            sys.exit(f"timed out after copying {copied} of {count} records")
        messages = consumer.consume(500, 0.5)
        errors = [message.error() for message in messages if message.error()]
        if errors:
            sys.exit(str(errors[0]))
        if not messages:
            continue
        write(messages)
        if copied >= int(count):
            producer.flush(DEADLINE_SECONDS)
            print(copied, flush=True)
            os._exit(0)
        producer.abort_transaction(DEADLINE_SECONDS)
        write(messages)
        producer.commit_transaction(DEADLINE_SECONDS)
        copied += len(messages)
    consumer.close()
    print(copied)


def logins(topic, file):
    """Produces a record with each set of credentials in a file, and prints `acknowledged` or the error for each.

    The last line is the librdkafka version.
    """
    with open(file) as listed:
        for login in json.load(listed):
            print(login["name"] + ": " + outcome(topic, login), flush=True)
    print("librdkafka: " + libversion()[0])


def outcome(topic, login):
    settings = {
        "bootstrap.servers": login["bootstrap"],
        "security.protocol": "SASL_SSL" if "mechanism" in login else "SSL",
        "ssl.ca.location": login["ca"],
    }
    if "mechanism" in login:
        settings["sasl.mechanisms"] = login["mechanism"]
        settings["sasl.username"] = login["user"]
        settings["sasl.password"] = login["password"]
    else:
        settings["ssl.certificate.location"] = settings["ssl.key.location"] = login["own"]
    outcomes = []

    def failed(error):
        if error.code() in (KafkaError._AUTHENTICATION, KafkaError._SSL, KafkaError._ALL_BROKERS_DOWN):
            outcomes.append(str(error))

    producer = Producer(settings | {"error_cb": failed})
    producer.produce(topic, b"1", on_delivery=lambda error, _: outcomes.append(str(error or "acknowledged")))
    deadline = time.monotonic() + AUTHENTICATION_TIMEOUT_SECONDS
    while not outcomes and time.monotonic() < deadline:
        producer.poll(0.1)
    producer.purge()
    return outcomes[0] if outcomes else "timed out"


if __name__ == "__main__":
    {"produce": produce, "consume": consume, "copy": copy, "logins": logins}[sys.argv[1]](*sys.argv[2:])
