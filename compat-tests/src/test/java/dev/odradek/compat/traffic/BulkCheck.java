package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// Checks a topic that one producer has filled with a [Bulk]. Each record must be at its own
/// offset, and only those whose key has a later record may be missing.
public final class BulkCheck {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    private BulkCheck() {}

    /// @return the number of records in the topic
    public static long verify(String bootstrap, Bulk written) {
        var clients =
                Clients.of(bootstrap)
                        .with("auto.offset.reset", "earliest")
                        .with("max.poll.records", 10_000);
        try (var consumer = clients.consumer()) {
            consumer.assign(
                    IntStream.range(0, written.partitions())
                            .mapToObj(partition -> new TopicPartition(written.topic(), partition))
                            .toList());
            return verify(consumer, written);
        }
    }

    static long verify(Consumer<byte[], byte[]> consumer, Bulk written) {
        var found = new BitSet();
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        long progressNanos = System.nanoTime();
        while (ends.entrySet().stream()
                .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            assertThat(Duration.ofNanos(System.nanoTime() - progressNanos))
                    .as("time without records before %s", ends)
                    .isLessThan(STALL_TIMEOUT);
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(200))) {
                long number = record.offset() * written.partitions() + record.partition();
                assertThat(Bulk.number(record.value()))
                        .as(
                                "the record at offset %d of partition %d",
                                record.offset(), record.partition())
                        .isEqualTo(number);
                found.set(Math.toIntExact(number));
                progressNanos = System.nanoTime();
            }
        }
        var laterKeys = new BitSet();
        for (int number = Math.toIntExact(written.records()) - 1; number >= 0; number--) {
            int key = written.keys() == 0 ? number : written.key(number);
            if (!found.get(number) && !laterKeys.get(key)) {
                throw new AssertionError("Record " + number + " of " + written + " is lost");
            }
            laterKeys.set(key);
        }
        return found.cardinality();
    }
}
