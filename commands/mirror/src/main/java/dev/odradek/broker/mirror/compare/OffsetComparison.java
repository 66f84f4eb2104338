package dev.odradek.broker.mirror.compare;

import static dev.odradek.broker.mirror.compare.ComparisonFinding.counted;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Range;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compares the log starts, log ends and last stable offsets of partitions.
final class OffsetComparison {
    private record Bounds(long start, long stable, long end) {}

    /// The offsets of one cluster.
    private record Reading(
            RemoteCluster cluster, Map<LogOffset, Results<TopicPartition, Long>> offsets) {
        Reading(RemoteCluster cluster) {
            this(cluster, new EnumMap<>(LogOffset.class));
        }

        CompletableFuture<?> read(List<TopicPartition> partitions, LogOffset... inOrder) {
            CompletableFuture<?> done = completedFuture(true);
            for (LogOffset offset : inOrder) {
                done =
                        done.thenCompose(_ -> offset.read(cluster, partitions))
                                .thenAccept(results -> offsets.put(offset, results));
            }
            return done;
        }

        /// Returns null, after adding a finding, if an offset could not be read.
        @Nullable Bounds bounds(TopicPartition partition, List<ComparisonFinding> findings) {
            for (var read : offsets.entrySet()) {
                if (read.getValue().errors().get(partition) instanceof Results.Failure error) {
                    String detail =
                            "was not compared. Cannot read its offsets on the %s: %s"
                                    .formatted(cluster, error);
                    findings.add(
                            Subject.of(partition)
                                    .finding(Verdict.UNVERIFIED, Kind.RECORDS, detail)
                                    .retriable(
                                            error.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED));
                    return null;
                }
            }
            return new Bounds(
                    value(LogOffset.START, partition),
                    value(LogOffset.LAST_STABLE, partition),
                    value(LogOffset.END, partition));
        }

        Map<TopicPartition, Long> values(LogOffset offset) {
            return requireNonNull(offsets.get(offset)).values();
        }

        private long value(LogOffset offset, TopicPartition partition) {
            return requireNonNull(values(offset).get(partition));
        }
    }

    private final Reading source;
    private final Reading target;

    /// The target's log ends, without the abort markers of an interrupted stop.
    private Map<TopicPartition, Long> copiedEnds = Map.of();

    OffsetComparison(RemoteCluster source, RemoteCluster target) {
        this.source = new Reading(source);
        this.target = new Reading(target);
    }

    /// Reads the target first, so that a running copier cannot take it past the source's offsets.
    /// The order within each cluster is the one that [#compareStable] needs.
    CompletableFuture<?> read(List<TopicPartition> partitions) {
        return target.read(partitions, LogOffset.START, LogOffset.END, LogOffset.LAST_STABLE)
                .thenCompose(_ ->
                        source.read(
                                partitions, LogOffset.LAST_STABLE, LogOffset.END, LogOffset.START));
    }

    /// Reads what the closing mirrors have after the source's ends. Call it after [#read].
    CompletableFuture<?> findStopMarkers(
            BatchFetcher batches, Predicate<TopicPartition> isClosing) {
        Map<TopicPartition, Long> sourceEnds = source.values(LogOffset.END);
        return StopMarkers.exclude(
                        batches,
                        target.values(LogOffset.END),
                        each ->
                                isClosing.test(each)
                                        ? sourceEnds.getOrDefault(each, Long.MAX_VALUE)
                                        : Long.MAX_VALUE)
                .thenAccept(ends -> copiedEnds = ends);
    }

    /// Adds the findings and the ranges to compare to a topic whose partitions were read.
    void compare(ComparedTopic topic, ConfigComparison configs) {
        long lagOffsets = 0;
        long expired = 0;
        int lagging = 0;
        int untrimmed = 0;
        for (TopicPartition partition : topic.partitions) {
            Bounds from = source.bounds(partition, topic.findings);
            Bounds to = from == null ? null : target.bounds(partition, topic.findings);
            if (from == null || to == null) {
                continue;
            }
            if (to.end < from.end && topic.state == TargetState.FOLLOWING) {
                lagging++;
                lagOffsets += Math.max(0, from.end - Math.max(to.end, from.start));
                expired += Math.max(0, from.start - to.end);
            } else if (to.end > from.end
                    && copiedEnds.getOrDefault(partition, to.end) == from.end) {
                String detail =
                        "has transactions that are open on the source, and that an interrupted stop has aborted on the target";
                topic.findings.add(
                        between(
                                Subject.of(partition)
                                        .finding(Verdict.NOTE, Kind.TRANSACTIONS, detail),
                                from.end,
                                to.end));
            } else {
                compareEnds(topic, Subject.of(partition), from, to);
            }
            if (to.start < Math.min(from.start, to.end)) {
                untrimmed++;
            }
            compareStarts(topic, Subject.of(partition), from, to);
            compareStable(topic, Subject.of(partition), from, to);
            topic.ranges.add(
                    new ComparedRange(
                            partition,
                            Math.max(from.start, to.start),
                            Math.min(from.end, to.end),
                            topic.state,
                            configs.isCompacted(),
                            configs.batchBytesMax()));
        }
        if (lagging > 0) {
            String detail =
                    "is %s behind on the target, in %s"
                            .formatted(
                                    counted(lagOffsets, "offset"), counted(lagging, "partition"));
            if (expired > 0) {
                detail +=
                        ", apart from %s that the source has already deleted"
                                .formatted(counted(expired, "offset"));
            }
            topic.addCounted(Verdict.LAG, Kind.LOG_END, detail, lagOffsets);
        }
        if (untrimmed > 0) {
            topic.addCounted(
                    topic.state == TargetState.FOLLOWING ? Verdict.LAG : Verdict.NOTE,
                    Kind.LOG_START,
                    "still has old records on the target that the source has deleted",
                    untrimmed);
        }
    }

    private static void compareEnds(
            ComparedTopic topic, Subject partition, Bounds from, Bounds to) {
        String detail =
                "ends at offset %s on the target, but at %s on the source"
                        .formatted(to.end, from.end);
        if (to.end < from.end) {
            topic.findings.add(
                    between(
                            partition.finding(
                                    Verdict.DIFFERENCE,
                                    Kind.LOG_END,
                                    detail + ", and is no longer copied"),
                            to.end,
                            from.end));
        } else if (to.end > from.end && topic.state != TargetState.WRITABLE) {
            // Before Kafka 2.2, a new leader can report a lower end for a moment.
            topic.findings.add(
                    between(
                                    partition.finding(Verdict.DIFFERENCE, Kind.LOG_END, detail),
                                    from.end,
                                    to.end)
                            .retriable(true));
        }
    }

    /// Reports records that only the target has deleted. A mirror has no retention of its own.
    private static void compareStarts(
            ComparedTopic topic, Subject partition, Bounds from, Bounds to) {
        if (to.start > from.start) {
            String detail =
                    "starts at offset %s on the target, but at %s on the source, so the target lacks the records in between"
                            .formatted(to.start, from.start);
            Verdict verdict =
                    topic.state == TargetState.WRITABLE ? Verdict.NOTE : Verdict.DIFFERENCE;
            topic.findings.add(
                    between(
                                    partition.finding(verdict, Kind.LOG_START, detail),
                                    from.start,
                                    to.start)
                            .retriable(true));
        }
    }

    /// Reports a transaction that is open only on the target, although that has reached the end of
    /// the source, and so should have the marker.
    private static void compareStable(
            ComparedTopic topic, Subject partition, Bounds from, Bounds to) {
        if (to.end >= from.end && Math.max(to.stable, from.start) < from.stable) {
            String detail =
                    "has an open transaction from offset %s only on the target, which blocks read_committed consumers"
                            .formatted(to.stable);
            topic.findings.add(
                    partition
                            .finding(Verdict.DIFFERENCE, Kind.TRANSACTIONS, detail)
                            .retriable(true));
        }
    }

    private static ComparisonFinding between(ComparisonFinding finding, long from, long until) {
        return finding.affecting(until - from, List.of(new Range(from, until - 1)));
    }
}
