package dev.odradek.compat.traffic;

import static org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/// A group of stock consumers that read a topic and commit their offsets. [GroupProgress] checks
/// them.
///
/// Threads: one per member.
final class GroupReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final String topic;
    private final Clients clients;
    private final List<Member> members = new ArrayList<>();
    private final GroupProgress progress = new GroupProgress();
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
        this.clients =
                Clients.of(bootstrap)
                        .with("group.id", protocol + "-readers-of-" + topic)
                        .with("group.protocol", protocol)
                        .with("enable.auto.commit", "false")
                        .with("auto.offset.reset", "earliest")
                        .with("reconnect.backoff.max.ms", 100)
                        .with("retry.backoff.max.ms", 100)
                        .with("request.timeout.ms", 10_000);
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

    List<String> violations() {
        return progress.violations();
    }

    /// Waits until the group has committed the topic's end offsets, and then closes it. The
    /// producers must have stopped.
    void finish() {
        Map<TopicPartition, Long> ends = ends();
        Await.within(TIMEOUT)
                .showing(progress::toString)
                .until(
                        "the group reaches " + ends,
                        () -> {
                            if (progress.hasReached(ends)) {
                                return true;
                            }
                            Throwable failed = failure.get();
                            if (failed != null) {
                                throw new AssertionError("a member of the group failed", failed);
                            }
                            return false;
                        });
        close();
    }

    private Map<TopicPartition, Long> ends() {
        try (var consumer = clients.consumer()) {
            return consumer.endOffsets(
                    consumer.partitionsFor(topic).stream()
                            .map(one -> new TopicPartition(topic, one.partition()))
                            .toList());
        }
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

    private void run(Member member) {
        var consumer = clients.consumer();
        try {
            consumer.subscribe(
                    List.of(topic),
                    new ConsumerRebalanceListener() {
                        @Override
                        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

                        @Override
                        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                            partitions.forEach(one ->
                                    progress.onAssigned(member, one, consumer.position(one)));
                        }
                    });
            while (!abandoned && !member.isReplaced) {
                progress.beforePoll(member);
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                records.forEach(record ->
                        progress.onRead(
                                member,
                                new TopicPartition(record.topic(), record.partition()),
                                record.offset()));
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
            progress.onCommitted(next);
        } catch (CommitFailedException | RetriableException e) {
            // The partitions may have a new owner, which reads the uncommitted records again.
        }
    }
}
