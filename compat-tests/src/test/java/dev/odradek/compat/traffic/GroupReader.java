package dev.odradek.compat.traffic;

import static org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// A group of stock consumers that read a topic and commit their offsets. The group may read a
/// record again after a rebalance, but must not skip any. A partition's new owner must start at or
/// after the committed offset.
///
/// Threads: one per member; shared state is guarded by this object's lock.
final class GroupReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_VIOLATIONS = 30;

    private final String topic;
    private final Map<String, Object> settings;
    private final List<Member> members = new ArrayList<>();
    private final Map<TopicPartition, Long> read = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean abandoned;

    private static final class Member {
        private final Thread thread;
        private volatile boolean isReplaced;

        Member(String name, Consumer<Member> life) {
            thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> life.accept(this));
        }
    }

    private GroupReader(String bootstrap, String topic, String protocol) {
        this.topic = topic;
        this.settings =
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "group.id",
                        protocol + "-readers-of-" + topic,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        "false",
                        "auto.offset.reset",
                        "earliest",
                        "reconnect.backoff.max.ms",
                        100,
                        "retry.backoff.max.ms",
                        100,
                        "request.timeout.ms",
                        10_000);
    }

    /// Starts a group on all partitions of a topic.
    ///
    /// @param protocol `classic` or `consumer`
    static GroupReader start(String bootstrap, String topic, String protocol, int members) {
        var group = new GroupReader(bootstrap, topic, protocol);
        for (int member = 1; member <= members; member++) {
            group.add();
        }
        return group;
    }

    private void add() {
        var member = new Member("group-member-" + (members.size() + 1), this::run);
        members.add(member);
        member.thread.start();
    }

    /// Stops the oldest member without letting it leave the group, and adds a new member.
    void replaceMember() {
        for (Member member : members) {
            if (!member.isReplaced) {
                member.isReplaced = true;
                add();
                return;
            }
        }
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /// Waits until the group has committed the topic's end offsets, and then closes it. The
    /// producers must have stopped.
    void finish() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Map<TopicPartition, Long> ends = ends();
        while (!hasCommitted(ends)) {
            Throwable failed = failure.get();
            if (failed != null) {
                throw new AssertionError("a member of the group failed", failed);
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError(
                        "the group did not reach the end offsets: " + this + " of " + ends);
            }
            Writers.pauseMs(20);
        }
        close();
    }

    private Map<TopicPartition, Long> ends() {
        try (var consumer = consumer()) {
            return consumer.endOffsets(
                    consumer.partitionsFor(topic).stream()
                            .map(one -> new TopicPartition(topic, one.partition()))
                            .toList());
        }
    }

    private synchronized boolean hasCommitted(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    @Override
    public void close() {
        abandoned = true;
        try {
            for (Member member : members) {
                if (!member.thread.join(TIMEOUT)) {
                    throw new AssertionError(member.thread.getName() + " did not stop");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Override
    public synchronized String toString() {
        return "read " + read + ", committed " + committed;
    }

    private KafkaConsumer<byte[], byte[]> consumer() {
        return new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private void run(Member member) {
        var consumer = consumer();
        try {
            consumer.subscribe(
                    List.of(topic),
                    new ConsumerRebalanceListener() {
                        @Override
                        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

                        @Override
                        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                            partitions.forEach(one -> onAssigned(one, consumer.position(one)));
                        }
                    });
            while (!abandoned && !member.isReplaced) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                records.forEach(this::read);
                commit(consumer, records);
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        } finally {
            consumer.close(
                    member.isReplaced
                            ? CloseOptions.groupMembershipOperation(REMAIN_IN_GROUP)
                                    .withTimeout(Duration.ZERO)
                            : CloseOptions.timeout(Duration.ofSeconds(1)));
        }
    }

    private void commit(
            KafkaConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records) {
        if (records.isEmpty()) {
            return;
        }
        try {
            Map<TopicPartition, OffsetAndMetadata> next = records.nextOffsets();
            consumer.commitSync(next);
            committed(next);
        } catch (CommitFailedException | RetriableException e) {
            // The partitions may have a new owner, which reads the uncommitted records again.
        }
    }

    private synchronized void committed(Map<TopicPartition, OffsetAndMetadata> next) {
        next.forEach((partition, offset) -> committed.merge(partition, offset.offset(), Math::max));
    }

    /// Checks the starting position of a newly assigned partition.
    private synchronized void onAssigned(TopicPartition partition, long position) {
        long least = committed.getOrDefault(partition, 0L);
        if (position < least) {
            addViolation(
                    "%s: starts at %d, but the committed offset is %d", partition, position, least);
        }
    }

    private synchronized void read(ConsumerRecord<byte[], byte[]> record) {
        var partition = new TopicPartition(record.topic(), record.partition());
        long next = read.getOrDefault(partition, 0L);
        if (record.offset() > next) {
            addViolation("%s: skipped from %d to %d", partition, next, record.offset());
        }
        read.put(partition, Math.max(next, record.offset() + 1));
    }

    private void addViolation(String format, Object... arguments) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(String.format(Locale.ROOT, format, arguments));
        }
    }
}
