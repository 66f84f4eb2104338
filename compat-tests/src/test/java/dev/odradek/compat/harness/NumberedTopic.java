package dev.odradek.compat.harness;

import dev.odradek.compat.clients.programs.Produce;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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
        var next = new AtomicLong(partition.partition());
        Await.within(timeout)
                .showing(() ->
                        "No record %d, at offset %d of %d"
                                .formatted(
                                        next.get(),
                                        consumer.position(partition),
                                        endOfLog.getAsLong()))
                .repeatUntil(
                        "the committed records of " + partition,
                        () ->
                                next.get() >= records
                                        && consumer.position(partition) >= endOfLog.getAsLong(),
                        () ->
                                consumer.poll(POLL)
                                        .forEach(found ->
                                                checkRecord(
                                                        partition,
                                                        found,
                                                        next.getAndAdd(partitions))));
    }

    private void checkRecord(
            TopicPartition partition, ConsumerRecord<String, String> found, long number) {
        String expected = new String(Produce.value(number), StandardCharsets.US_ASCII);
        if (number >= records || !found.value().equals(expected)) {
            throw new AssertionError(
                    "%s, offset %d: expected record %d of %d, found <%s>"
                            .formatted(partition, found.offset(), number, records, found.value()));
        }
    }

    /// Returns the end offset, including the records of open transactions.
    private long endOfLog(TopicPartition partition) {
        try (var consumer = Clients.of(bootstrap).textConsumer()) {
            return consumer.endOffsets(List.of(partition)).values().iterator().next();
        }
    }
}
