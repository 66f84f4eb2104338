"""The librdkafka clients of the benchmark's NumberedTraffic.

Usage: librdkafka.py BOOTSTRAP TOPIC

Sends each input line, such as "all 17", with the acks that it names. Prints "acknowledged", "failed"
or "received" and the line, whenever that happens to its record. Ends with its input.
"""

import os
import sys
import threading

from confluent_kafka import Consumer, Producer

BOOTSTRAP, TOPIC = sys.argv[1:]


def report(event, message):
    os.write(1, event + b" " + message.value() + b"\n")


def report_results(producer):
    while True:
        producer.poll(1)


def consume():
    consumer = Consumer({"bootstrap.servers": BOOTSTRAP, "group.id": TOPIC, "auto.offset.reset": "earliest"})
    consumer.subscribe([TOPIC])
    while True:
        message = consumer.poll(1)
        if message is not None and not message.error():
            report(b"received", message)


def on_delivery(error, message):
    report(b"failed" if error else b"acknowledged", message)


producers = {acks: Producer({"bootstrap.servers": BOOTSTRAP, "acks": acks}) for acks in ("all", "1")}
for each in producers.values():
    threading.Thread(target=report_results, args=(each,), daemon=True).start()
threading.Thread(target=consume, daemon=True).start()
for line in sys.stdin:
    producers[line.split()[0]].produce(TOPIC, line.strip(), on_delivery=on_delivery)
