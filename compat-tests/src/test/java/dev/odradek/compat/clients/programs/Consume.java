package dev.odradek.compat.clients.programs;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Consumes the records of [Produce] as a group member, commits, and leaves the group. Checks that
/// the record numbers in each partition increase by the partition count, so that none is lost,
/// duplicated or reordered.
///
/// Takes `topic`, `count`, `to.end`, `partitions`, `timeout.ms` and `next.<partition>` (the next
/// expected number) in addition to the consumer's properties. Returns the new `next.<partition>`
/// values and the number of records read.
public final class Consume implements Function<Properties, Map<String, String>> {
    @Override
    public Map<String, String> apply(Properties task) {
        String topic = task.getProperty("topic");
        long count = Long.parseLong(task.getProperty("count"));
        int partitions = Integer.parseInt(task.getProperty("partitions"));
        long deadline =
                System.nanoTime() + 1_000_000 * Long.parseLong(task.getProperty("timeout.ms"));
        boolean toEnd = Boolean.parseBoolean(task.getProperty("to.end"));
        long[] next = new long[partitions];
        Properties clientProperties = new Properties();
        clientProperties.putAll(task);
        for (int partition = 0; partition < partitions; partition++) {
            Object given = clientProperties.remove("next." + partition);
            next[partition] = given == null ? partition : Long.parseLong(given.toString());
        }
        for (String name : new String[] {"topic", "count", "to.end", "partitions", "timeout.ms"}) {
            clientProperties.remove(name);
        }
        clientProperties.putIfAbsent("auto.offset.reset", "earliest");
        clientProperties.putIfAbsent("enable.auto.commit", "false");
        long read;
        try (var consumer =
                new KafkaConsumer<byte[], byte[]>(
                        clientProperties,
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.subscribe(java.util.List.of(topic));
            read = read(consumer, count, toEnd, next, deadline);
            consumer.commitSync();
        }
        Map<String, String> result = new TreeMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            result.put("next." + partition, Long.toString(next[partition]));
        }
        result.put("read", Long.toString(read));
        return result;
    }

    /// Reads at least `count` records.
    ///
    /// @param toEnd whether to continue to the end offsets, where a duplicate may be
    /// @return the number of records
    public static long read(
            Consumer<byte[], byte[]> consumer,
            long count,
            boolean toEnd,
            long[] next,
            long deadlineNanos) {
        long read = 0;
        while (read < count || (toEnd && !isAtEnd(consumer))) {
            if (System.nanoTime() > deadlineNanos) {
                throw new IllegalStateException(
                        "Timed out after reading " + read + " of " + count + " records");
            }
            for (ConsumerRecord<byte[], byte[]> entry : consumer.poll(Duration.ofMillis(500))) {
                check(entry, next, next.length);
                read++;
            }
        }
        return read;
    }

    private static boolean isAtEnd(Consumer<byte[], byte[]> consumer) {
        return consumer.endOffsets(consumer.assignment()).entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private static void check(ConsumerRecord<byte[], byte[]> entry, long[] next, int partitions) {
        long expected = next[entry.partition()];
        String value = new String(entry.value(), StandardCharsets.US_ASCII);
        long number = Long.parseLong(value.substring(0, value.indexOf(' ')));
        if (number != expected
                || !value.equals(new String(Produce.value(number), StandardCharsets.US_ASCII))) {
            throw new IllegalStateException(
                    "partition "
                            + entry.partition()
                            + " offset "
                            + entry.offset()
                            + ": expected record "
                            + expected
                            + ", found "
                            + value);
        }
        next[entry.partition()] = expected + partitions;
    }
}
