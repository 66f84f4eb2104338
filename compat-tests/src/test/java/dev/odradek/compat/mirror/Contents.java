package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// The records that `read_committed` consumers have received, by partition.
final class Contents {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Map<TopicPartition, List<Received>> partitions = new HashMap<>();

    record Received(long offset, long timestamp, String key, String value, List<Header> headers) {
        static Received of(ConsumerRecord<byte[], byte[]> record) {
            return new Received(
                    record.offset(),
                    record.timestamp(),
                    hex(record.key()),
                    hex(record.value()),
                    List.of(record.headers().toArray()));
        }

        private static String hex(byte @Nullable [] bytes) {
            return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
        }
    }

    static Clients readers(String bootstrap) {
        return Clients.of(bootstrap)
                .with("isolation.level", "read_committed")
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", false)
                .with("fetch.max.wait.ms", 50)
                .withBackoffMs(50, 200);
    }

    /// Reads the partitions from start to end.
    static Contents read(String bootstrap, List<TopicPartition> partitions) {
        var contents = new Contents();
        try (var consumer = readers(bootstrap).consumer()) {
            contents.readTo(ends(bootstrap, partitions), consumer);
        }
        return contents;
    }

    /// Returns the end offsets, which a reader does not reach while a transaction is open.
    static Map<TopicPartition, Long> ends(String bootstrap, List<TopicPartition> partitions) {
        try (var consumer = Clients.of(bootstrap).consumer()) {
            return consumer.endOffsets(partitions);
        }
    }

    /// Continues from the offsets of the consumer's group, if it has any.
    void readTo(Map<TopicPartition, Long> ends, KafkaConsumer<byte[], byte[]> consumer) {
        consumer.assign(ends.keySet());
        Await.within(TIMEOUT)
                .repeatUntil(
                        "the records up to " + ends,
                        () ->
                                ends.entrySet().stream()
                                        .allMatch(end ->
                                                consumer.position(end.getKey()) >= end.getValue()),
                        () -> poll(consumer));
    }

    /// Returns whether records arrived.
    boolean poll(KafkaConsumer<byte[], byte[]> consumer) {
        var records = consumer.poll(POLL);
        for (TopicPartition partition : records.partitions()) {
            records.records(partition).forEach(record -> of(partition).add(Received.of(record)));
        }
        return !records.isEmpty();
    }

    List<Received> of(TopicPartition partition) {
        return partitions.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    /// Returns the records that compaction must retain.
    Map<String, Received> lastByKey(TopicPartition partition) {
        var last = new HashMap<String, Received>();
        of(partition).forEach(record -> last.put(record.key(), record));
        return last;
    }

    boolean hasGap(TopicPartition partition) {
        List<Received> records = of(partition);
        return !records.isEmpty() && records.getLast().offset() >= records.size();
    }
}
