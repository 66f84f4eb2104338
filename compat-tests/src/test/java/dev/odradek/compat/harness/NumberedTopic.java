package dev.odradek.compat.harness;

import dev.odradek.compat.clients.programs.Produce;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/// A topic that holds records 0 to `records` (exclusive) as [Produce] writes them, or a copy of
/// them.
public record NumberedTopic(String bootstrap, String name, int partitions, int records) {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(200);

    /// Writes the records.
    public void write() {
        write(0, records);
    }

    /// Writes some of the records.
    public void write(int from, int count) {
        var task = new Properties();
        task.setProperty("bootstrap.servers", bootstrap);
        task.setProperty("topic", name);
        task.setProperty("from", Integer.toString(from));
        task.setProperty("count", Integer.toString(count));
        task.setProperty("partitions", Integer.toString(partitions));
        new Produce().apply(task);
    }

    /// Returns the expected content of a copy in the named topic.
    public NumberedTopic copiedTo(String copy) {
        return new NumberedTopic(bootstrap, copy, partitions, records);
    }

    /// Reads with `read_committed` until all records are read and the end of the log is reached,
    /// which an open transaction would prevent.
    ///
    /// @throws AssertionError if a record is missing, duplicated or out of order
    public void checkCommitted() {
        try (var consumer =
                Clients.of(bootstrap).with("isolation.level", "read_committed").textConsumer()) {
            for (int partition = 0; partition < partitions; partition++) {
                var id = new TopicPartition(name, partition);
                check(consumer, id, () -> endOfLog(id), TIMEOUT);
            }
        }
    }

    void check(
            Consumer<String, String> consumer,
            TopicPartition partition,
            LongSupplier endOfLog,
            Duration timeout) {
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        long next = partition.partition();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (next < records || consumer.position(partition) < endOfLog.getAsLong()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(
                        "%s: no committed record %d within %s, at offset %d of %d"
                                .formatted(
                                        partition,
                                        next,
                                        timeout,
                                        consumer.position(partition),
                                        endOfLog.getAsLong()));
            }
            for (var found : consumer.poll(POLL)) {
                String expected = new String(Produce.value(next), StandardCharsets.US_ASCII);
                if (next >= records || !found.value().equals(expected)) {
                    throw new AssertionError(
                            "%s, offset %d: expected record %d of %d, found <%s>"
                                    .formatted(
                                            partition,
                                            found.offset(),
                                            next,
                                            records,
                                            found.value()));
                }
                next += partitions;
            }
        }
    }

    /// Returns the end offset, including the records of open transactions.
    private long endOfLog(TopicPartition partition) {
        try (var consumer = Clients.of(bootstrap).textConsumer()) {
            return consumer.endOffsets(List.of(partition)).values().iterator().next();
        }
    }
}
