"""kafka-python: `<api_version>`, followed by a command that OldClient describes."""
import sys

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition

version, command, bootstrap, topic, *arguments = sys.argv[1:]
settings = {"bootstrap_servers": bootstrap, "api_version": tuple(map(int, version.split(".")))}


def produce(codecs, count):
    for partition, codec in enumerate(codecs.split(",")):
        producer = KafkaProducer(acks="all", compression_type=None if codec == "none" else codec, linger_ms=100, **settings)
        results = [producer.send(topic, b"value-%d" % n, b"key-%d" % n, partition=partition) for n in range(int(count))]
        for n, result in enumerate(results):
            print(partition, result.get().offset, f"key-{n} value-{n}")
        producer.close()


def consume(partitions, end):
    end = int(end)
    # Kafka 0.8.2 has no group membership: the client then assigns all partitions to itself, and only commits to the group.
    consumer = KafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", enable_auto_commit=False, **settings)
    finished = {}
    while len(finished) < int(partitions):
        record = next(consumer)
        if record.offset < end:
            print(record.partition, record.offset, record.key.decode(), record.value.decode())
        if record.offset >= end - 1:
            finished[TopicPartition(topic, record.partition)] = OffsetAndMetadata(end, "")
    consumer.commit(finished)
    consumer.close()


{"produce": produce, "consume": consume}[command](*arguments)
