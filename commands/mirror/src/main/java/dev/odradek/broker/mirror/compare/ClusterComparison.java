package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.Retry;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares the topics of two clusters, then their groups, and then their records. Clients and
/// copiers may run meanwhile: records are compared up to the ends that the logs had at the start.
/// Use an instance once, on the clusters' event loop.
public final class ClusterComparison {
    private final RemoteCluster source;
    private final RemoteCluster target;
    private final ComparisonOptions options;
    private final Consumer<ComparisonFinding> onFinding;
    private final Retry retry;
    private final BatchFetcher sourceBatches;
    private final BatchFetcher targetBatches;
    private final Set<PartitionComparison> running = new LinkedHashSet<>();
    private int topicCount;
    private int groupCount;
    private int partitions;
    private int finishedPartitions;
    private long offsets;
    private long finishedOffsets;
    private long equalRecords;

    public ClusterComparison(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            ComparisonOptions options,
            Consumer<ComparisonFinding> onFinding) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.onFinding = onFinding;
        this.retry = new Retry(target.loop(), clock, options.timeoutMs(), _ -> {});
        this.sourceBatches = new BatchFetcher(source, clock, options);
        this.targetBatches = new BatchFetcher(target, clock, options);
    }

    /// Runs the quick form for mirrors that are about to be closed. It compares no groups.
    ///
    /// Lag is a failure here, which a retry may clear. These differences are only notes, because
    /// the operator may have caused them, and can deal with them after the stop: fewer replicas, a
    /// later log start, and the configs of a mirror that no longer follows its source.
    ///
    /// The future fails with a [MirrorException] if the topics of a cluster cannot be read at all.
    public static CompletableFuture<ComparisonResult> beforeStop(
            RemoteCluster source, RemoteCluster target, Clock clock, Collection<String> topics) {
        var findings = new ArrayList<ComparisonFinding>();
        return new ClusterComparison(
                        source,
                        target,
                        clock,
                        ComparisonOptions.BEFORE_STOP,
                        each -> findings.add(forStop(each)))
                .run(topics, null)
                .thenApply(_ -> new ComparisonResult(List.copyOf(findings)));
    }

    private static ComparisonFinding forStop(ComparisonFinding finding) {
        Kind kind = finding.kind();
        if (finding.verdict() == Verdict.LAG && kind == Kind.LOG_END) {
            return finding.as(Verdict.DIFFERENCE).retriable(true);
        }
        boolean isTolerated =
                kind == Kind.REPLICATION
                        || kind == Kind.LOG_START
                        || (kind == Kind.CONFIG && !finding.isRetriable());
        return finding.verdict() == Verdict.DIFFERENCE && isTolerated
                ? finding.as(Verdict.NOTE)
                : finding;
    }

    /// The future fails with a [MirrorException] if the topics of a cluster cannot be read at all.
    ///
    /// @param groups null to compare no groups
    public CompletableFuture<ComparisonProgress> run(
            Collection<String> topics, @Nullable Selection groups) {
        var settling = new Settling<ComparedTopic>(retry, topic -> topic.findings, this::survey);
        return retry.run(() -> survey(topics))
                .thenCompose(first -> settling.run(first, options.settleMs()))
                .thenCompose(surveyed -> compare(surveyed.values(), groups))
                .whenComplete((_, _) -> {
                    sourceBatches.close();
                    targetBatches.close();
                })
                .thenApply(_ -> progress());
    }

    public ComparisonProgress progress() {
        return new ComparisonProgress(
                topicCount,
                groupCount,
                partitions,
                finishedPartitions,
                offsets,
                finishedOffsets
                        + running.stream().mapToLong(PartitionComparison::finishedOffsets).sum(),
                equalRecords + running.stream().mapToLong(PartitionComparison::equalRecords).sum(),
                sourceBatches.readBytes() + targetBatches.readBytes());
    }

    private CompletableFuture<Map<String, ComparedTopic>> survey(Collection<String> names) {
        return new TopicSurvey(source, target, names, options.replicationFactor())
                .run(targetBatches);
    }

    private CompletableFuture<?> compare(
            Collection<ComparedTopic> topics, @Nullable Selection groups) {
        var states = new HashMap<TopicPartition, TargetState>();
        var ranges = new ArrayList<ComparedRange>();
        for (ComparedTopic topic : topics) {
            topic.findings.forEach(onFinding);
            topic.partitions.forEach(partition -> states.put(partition, topic.state));
            topicCount += topic.partitions.isEmpty() ? 0 : 1;
            ranges.addAll(topic.ranges);
        }
        partitions = ranges.size();
        ranges.removeIf(range -> range.size() == 0);
        finishedPartitions = partitions - ranges.size();
        offsets = ranges.stream().mapToLong(ComparedRange::size).sum();
        CompletableFuture<?> groupsDone =
                groups == null ? completedFuture(true) : compareGroups(groups, states);
        return groupsDone.thenCompose(_ -> compareRecords(ranges));
    }

    private CompletableFuture<?> compareGroups(
            Selection groups, Map<TopicPartition, TargetState> states) {
        var comparison = new CommitComparison(source, target, states);
        var settling =
                new Settling<List<ComparisonFinding>>(
                        retry, findings -> findings, ids -> comparison.compare(ids::contains));
        return retry.run(() -> comparison.compare(groups))
                .thenCompose(first -> settling.run(first, options.settleMs()))
                .handle((findings, failure) -> {
                    if (failure == null) {
                        groupCount = findings.size();
                        findings.values().forEach(each -> each.forEach(onFinding));
                        reportUnmatched(groups, comparison.listed());
                    } else {
                        reportUnlisted(groups, failure);
                    }
                    return true;
                });
    }

    private void reportUnmatched(Selection groups, Set<String> listed) {
        for (String item : RemoteGroups.unmatched(groups, listed)) {
            onFinding.accept(
                    Subject.group(item)
                            .finding(
                                    Verdict.UNVERIFIED,
                                    Kind.SELECTION,
                                    "matches nothing in either cluster. Correct --groups, or grant the permission DESCRIBE"));
        }
    }

    private void reportUnlisted(Selection groups, Throwable failure) {
        String detail = "was not compared. " + MirrorException.reason(failure);
        onFinding.accept(
                Subject.group(groups.toString())
                        .finding(Verdict.UNVERIFIED, Kind.GROUP_OFFSETS, detail)
                        .retriable(true));
    }

    private CompletableFuture<?> compareRecords(List<ComparedRange> ranges) {
        var logs = new LogPair(sourceBatches, targetBatches, ReadPlan.of(options, ranges.size()));
        var lanes = new Lanes(target.loop(), logs.plan().lanes());
        var manyKeys = new Lanes(target.loop(), 1);
        return Futures.all(
                ranges,
                range -> lanes.run(ReadPlan.lanesOf(range), () -> compare(logs, range, manyKeys)));
    }

    private CompletableFuture<Boolean> compare(LogPair logs, ComparedRange range, Lanes manyKeys) {
        var comparison = new PartitionComparison(logs, range, options, manyKeys);
        running.add(comparison);
        return comparison
                .run()
                .thenApply(findings -> {
                    running.remove(comparison);
                    finishedPartitions++;
                    finishedOffsets += range.size();
                    equalRecords += comparison.equalRecords();
                    findings.forEach(onFinding);
                    return true;
                });
    }
}
