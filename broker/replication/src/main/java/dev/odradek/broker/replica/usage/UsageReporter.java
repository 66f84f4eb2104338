package dev.odradek.broker.replica.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.measure.CachedSupplier;
import dev.odradek.base.measure.Meter;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.node.ClusterProblems;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeParts;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteStatus;
import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.raft.driver.QuorumStatus;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.RawTaggedField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Keeps this broker's [TrafficHistory] and builds its [UsageReport] and [NodeReport]. A sample is
/// taken for each report, and periodically only if [#tick] is called.
///
/// Thread-safe: the history is guarded by this object's monitor.
public final class UsageReporter {
    private final NodeContext node;
    private final Partitions partitions;
    private final BrokerMeters meters;
    private final LogDirectories logs;
    private final Supplier<Boolean> isMetadataDamaged;
    private volatile NodePart parts = NodeParts.of();

    @GuardedBy("this")
    private TrafficHistory history = TrafficHistory.EMPTY;

    @GuardedBy("this")
    private long nextSampleMs = Long.MIN_VALUE;

    public UsageReporter(
            NodeContext node, Partitions partitions, BrokerMeters meters, LogDirectories logs) {
        this.node = node;
        this.partitions = partitions;
        this.meters = meters;
        this.logs = logs;
        this.isMetadataDamaged =
                new CachedSupplier<>(
                        node.clock(),
                        () -> node.metadata().quorum().status().thenApply(QuorumStatus::isDamaged),
                        false);
    }

    /// Sets the parts that contribute to [#nodeReport]. Call before the broker starts.
    public void useParts(NodePart all) {
        parts = all;
    }

    /// Must not be called on an event loop.
    public NodeReport nodeReport() {
        return nodeReport(false);
    }

    private NodeReport nodeReport(boolean withCluster) {
        var report = new NodeReport.Builder();
        if (withCluster) {
            ClusterProblems.addTo(report, node, logs);
        }
        if (isMetadataDamaged.get()) {
            report.add(NodeProblem.of(NodeProblem.Kind.METADATA_DAMAGED, ""));
        }
        parts.addTo(report);
        return report.build(node.commit());
    }

    /// Takes a sample if one is due. Call about once a second; does not block.
    public synchronized void tick() {
        if (node.clock().monotonicMs() >= nextSampleMs) {
            nextSampleMs = sample().samples().getLast().atMs() + TrafficHistory.INTERVAL_MS;
        }
    }

    private synchronized TrafficHistory sample() {
        history =
                history.with(
                        new Sample(
                                node.clock().monotonicMs(),
                                meters.traffic(Traffic.BYTES_IN).count(),
                                meters.traffic(Traffic.BYTES_OUT).count(),
                                meters.traffic(Traffic.MESSAGES_IN).count(),
                                node.dispatcher().counts().stream()
                                        .mapToLong(RequestDispatcher.RequestCount::requests)
                                        .sum()));
        return history;
    }

    /// Returns the tagged fields of a DescribeLogDirs response, given those of its request. Must
    /// not be called on an event loop.
    public List<RawTaggedField> respond(List<RawTaggedField> request) {
        Scope scope = UsageTag.requested(request);
        var fields = new ArrayList<RawTaggedField>();
        if (scope != null) {
            fields.addAll(UsageTag.write(report(scope), node.clock().monotonicMs()));
        }
        if (NodeReportTag.isRequested(request)) {
            fields.add(NodeReportTag.write(nodeReport(NodeReportTag.isClusterRequested(request))));
        }
        if (OldClientsTag.isRequested(request)) {
            fields.add(OldClientsTag.write(node.dispatcher().oldClients(), node.clock().wallMs()));
        }
        return fields;
    }

    /// Must not be called on an event loop.
    public UsageReport report(Scope scope) {
        Runtime runtime = Runtime.getRuntime();
        ProcessHandle.Info process = ProcessHandle.current().info();
        List<LogDirectoryView> directories = logs.describe(Set.of());
        return new UsageReport(
                process.startInstant()
                        .map(start -> node.clock().wallMs() - start.toEpochMilli())
                        .orElse(-1L),
                process.totalCpuDuration().map(Duration::toMillis).orElse(-1L),
                runtime.totalMemory() - runtime.freeMemory(),
                node.listeners().connectionCount(),
                directories.stream()
                        .filter(each -> each.stalledMs() > 0)
                        .map(each -> each.path().toString())
                        .toList(),
                sample(),
                scope == Scope.TOPICS ? new UsageReport.Topics(topicRates(), remote()) : null,
                reservedBytes(directories));
    }

    private static Map<String, Long> reservedBytes(List<LogDirectoryView> directories) {
        var byPath = new HashMap<String, Long>();
        for (LogDirectoryView each : directories) {
            byPath.put(each.path().toString(), each.volume().reservedBytes());
        }
        return byPath;
    }

    private Map<String, Rates> topicRates() {
        var byTopic = new HashMap<String, Rates>();
        meters.topics()
                .forEach((topic, own) -> {
                    var rates =
                            new Rates(
                                    rate(own, Traffic.BYTES_IN),
                                    rate(own, Traffic.BYTES_OUT),
                                    rate(own, Traffic.MESSAGES_IN),
                                    0);
                    if (rates.hasRecords()) {
                        byTopic.put(topic, rates);
                    }
                });
        return byTopic;
    }

    private static double rate(TopicMeters meters, Traffic kind) {
        Meter meter = meters.find(kind);
        return meter == null ? 0 : meter.recentRate();
    }

    private Map<TopicPartition, Remote> remote() {
        var remote = new HashMap<TopicPartition, Remote>();
        for (Partition partition : partitions.all()) {
            RemoteStatus.Usage usage = partition.remote().status().usage(partition);
            if (usage != null) {
                remote.put(
                        partition.topicPartition(),
                        new Remote(usage.remoteBytes(), usage.lagBytes()));
            }
        }
        return remote;
    }
}
