package dev.odradek.broker.simulation.workload.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.invariant.RecordSink;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.RecordCursor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Gives all share groups one dead-letter topic, which the brokers create on first use, and reads
/// that topic as an ordinary consumer.
final class DeadLetterWork implements RecordSink {
    static final String TOPIC = "dlq.all";
    private static final int PARTITIONS = 2;

    static final Map<String, String> BROKER_CONFIGS =
            Map.of(
                    "errors.deadletterqueue.auto.create.topics.enable",
                    "true",
                    "num.partitions",
                    Integer.toString(PARTITIONS));

    static final Map<String, String> GROUP_CONFIGS =
            Map.of(
                    "errors.deadletterqueue.topic.name",
                    TOPIC,
                    "errors.deadletterqueue.copy.record.enable",
                    "true");

    private final ClusterClient client;
    private final List<ShareGroupHistory> groups;

    /// @param groups a live view of the share groups
    DeadLetterWork(ClusterClient client, List<ShareGroupHistory> groups) {
        this.client = client;
        this.groups = groups;
    }

    void abandon() {
        client.machine().kill();
    }

    void begin() {
        for (int index = 0; index < PARTITIONS; index++) {
            new PartitionReader(new TopicPartition(TOPIC, index), client, this, false).read();
        }
    }

    @Override
    public void read(TopicPartition partition, RecordCursor record) {
        var headers = new HashMap<String, String>();
        while (record.nextHeader()) {
            headers.put(record.headerKey(), requireNonNull(record.headerValue()).toString(UTF_8));
        }
        var source =
                new TopicPartition(
                        header(headers, "topic"), Integer.parseInt(header(headers, "partition")));
        long offset = Long.parseLong(header(headers, "offset"));
        ShareGroupHistory group =
                groups.get(ShareWorkload.GROUP_IDS.indexOf(header(headers, "group")));
        ShareOutcomes outcomes = group.outcomes(source);
        outcomes.deadLetterRead(offset, Integer.parseInt(header(headers, "delivery.count")));
        if (record.hasValue()) {
            group.written().read(source, record.buffer().getLong(record.valueAt()), offset);
        } else {
            ViolationException.check(
                    Exemption.DELETED_BEFORE_DEAD_LETTER.appliesIf(outcomes.mayBeDeleted(offset)),
                    DeadLetterHistory.AT_LEAST_ONCE,
                    "the dead-letter record with headers %s lacks the original's value",
                    headers);
        }
    }

    private static String header(Map<String, String> headers, String name) {
        return requireNonNull(headers.get("__dlq.errors." + name), name);
    }

    @Override
    public void readTo(TopicPartition partition, long offset) {}

    /// Whether every record that needs a dead-letter record has one.
    boolean isComplete() {
        return groups.stream()
                .flatMap(ShareGroupHistory::outcomes)
                .allMatch(ShareOutcomes::isComplete);
    }

    /// Returns the number of records that have a dead-letter record.
    long count() {
        return groups.stream()
                .flatMap(ShareGroupHistory::outcomes)
                .mapToLong(ShareOutcomes::deadLetterCount)
                .sum();
    }

    /// Lists the records that lack a dead-letter record.
    @Override
    public String toString() {
        return groups.stream()
                .flatMap(ShareGroupHistory::outcomes)
                .filter(each -> !each.isComplete())
                .toList()
                .toString();
    }
}
