package dev.odradek.compat.traffic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Checks what the members of a group read. The group must not skip a record, and may repeat only
/// the uncommitted ones of a partition that is assigned again.
///
/// Thread-safe.
final class GroupProgress {
    private static final int MAX_VIOLATIONS = 30;

    private final Map<TopicPartition, Long> read = new HashMap<>();
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private final Map<Assignment, Long> positions = new HashMap<>();
    private final Map<Object, Map<TopicPartition, Long>> committedBeforePoll = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    private record Assignment(Object member, TopicPartition partition) {}

    /// A later commit may race with the member's offset fetch. As in Kafka, a partition moves
    /// without a revocation if its member reports that it does not own it yet, so two members can
    /// read it briefly.
    synchronized void beforePoll(Object member) {
        committedBeforePoll.put(member, Map.copyOf(committed));
    }

    synchronized void onAssigned(Object member, TopicPartition partition, long position) {
        positions.put(new Assignment(member, partition), position);
        long least =
                committedBeforePoll.getOrDefault(member, committed).getOrDefault(partition, 0L);
        if (position < least) {
            addViolation(
                    "%s: starts at %d, but the committed offset is %d", partition, position, least);
        }
    }

    synchronized void onRead(Object member, TopicPartition partition, long offset) {
        long next = read.getOrDefault(partition, 0L);
        if (offset > next) {
            addViolation("%s: skipped from %d to %d", partition, next, offset);
        }
        read.put(partition, Math.max(next, offset + 1));
        Long position = positions.put(new Assignment(member, partition), offset + 1);
        if (position != null && offset < position) {
            addViolation("%s: a member went back from %d to %d", partition, position, offset);
        }
    }

    synchronized void onCommitted(Map<TopicPartition, OffsetAndMetadata> next) {
        next.forEach((partition, offset) -> committed.merge(partition, offset.offset(), Math::max));
    }

    /// Whether the group has read and committed everything before these offsets.
    synchronized boolean hasReached(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream()
                .allMatch(end ->
                        committed.getOrDefault(end.getKey(), 0L) >= end.getValue()
                                && read.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    private void addViolation(String format, Object... arguments) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(String.format(Locale.ROOT, format, arguments));
        }
    }

    @Override
    public synchronized String toString() {
        return "read " + read + ", committed " + committed;
    }
}
