package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A stock consumer that reads partitions from their start into a [History], and keeps following
/// them through broker failures until [#finish] is called.
public final class Reader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final String bootstrap;
    private final History history;
    private final End end;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean finishing;
    private volatile boolean abandoned;

    /// Where the reader may stop.
    private interface End {
        /// Called once, before the first poll.
        BooleanSupplier isReachedBy(KafkaConsumer<byte[], byte[]> consumer);
    }

    private Reader(String bootstrap, History history, End end) {
        this.bootstrap = bootstrap;
        this.history = history;
        this.end = end;
        this.thread = Thread.ofPlatform().daemon().name("reader").start(this::run);
    }

    /// Starts following all partitions of `history`.
    public static Reader follow(String bootstrap, History history) {
        return new Reader(bootstrap, history, consumer -> () -> isAtEnd(consumer));
    }

    /// Reads all partitions once and ends the history.
    public static void readAll(String bootstrap, History history) {
        try (var reader = follow(bootstrap, history)) {
            reader.finish();
        }
    }

    /// Like [#readAll], but only up to the current end offsets, for logs that keep growing.
    public static void readWrittenSoFar(String bootstrap, History history) {
        try (var reader = new Reader(bootstrap, history, Reader::currentEnd)) {
            reader.finish();
        }
    }

    /// Reads to the end of every log and ends the history.
    public void finish() {
        finishing = true;
        try {
            if (!thread.join(TIMEOUT)) {
                throw new AssertionError("the reader did not reach the end offsets");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
        Throwable failed = failure.get();
        if (failed != null) {
            throw new AssertionError("the reader failed", failed);
        }
    }

    @Override
    public void close() {
        abandoned = true;
        thread.interrupt();
    }

    private void run() {
        var clients =
                Clients.of(bootstrap)
                        .with("auto.offset.reset", "none")
                        .withBackoffMs(20, 100)
                        .with("request.timeout.ms", 10_000)
                        .with("default.api.timeout.ms", Math.toIntExact(TIMEOUT.toMillis()));
        try (var consumer = clients.consumer()) {
            consumer.assign(history.partitions());
            startOver(consumer, history.partitions());
            BooleanSupplier isAtEnd = end.isReachedBy(consumer);
            while (!abandoned && !(finishing && isAtEnd.getAsBoolean())) {
                poll(consumer);
            }
            if (!abandoned) {
                history.end();
            }
        } catch (RuntimeException | AssertionError e) {
            if (!abandoned) {
                failure.set(e);
            }
        }
    }

    private void poll(KafkaConsumer<byte[], byte[]> consumer) {
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                history.read(record);
            }
        } catch (OffsetOutOfRangeException e) {
            outOfRange(consumer, e.offsetOutOfRangePartitions());
        }
    }

    private void outOfRange(
            KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> positions) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(positions.keySet());
        positions.forEach((partition, position) -> {
            long endOffset = ends.getOrDefault(partition, 0L);
            if (position > endOffset) {
                history.endsBefore(partition, position, endOffset);
            }
        });
        startOver(consumer, positions.keySet());
    }

    private void startOver(KafkaConsumer<byte[], byte[]> consumer, Set<TopicPartition> partitions) {
        consumer.beginningOffsets(partitions)
                .forEach((partition, start) -> {
                    history.startsAt(partition, start);
                    consumer.seek(partition, start);
                });
    }

    private static BooleanSupplier currentEnd(KafkaConsumer<byte[], byte[]> consumer) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        return () -> hasReached(consumer, ends);
    }

    private static boolean isAtEnd(KafkaConsumer<byte[], byte[]> consumer) {
        Map<TopicPartition, Long> ends;
        try {
            ends = consumer.endOffsets(consumer.assignment());
        } catch (TimeoutException e) {
            return false;
        }
        return hasReached(consumer, ends);
    }

    private static boolean hasReached(
            KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }
}
