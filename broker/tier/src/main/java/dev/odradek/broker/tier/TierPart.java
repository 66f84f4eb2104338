package dev.odradek.broker.tier;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.tier.copy.CopyManager;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.InternalTopics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Tiered storage on a broker. Must follow replication in the list of parts, because it works with
/// the replicas of each metadata image.
public final class TierPart implements NodePart {
    private final TierServices services;
    private final CopyManager copies;
    private final Partitions partitions;
    // Listed before the first image marks those of deleted topics as stray. Emptied on start.
    private volatile List<RemotePartitionId> loadedLogs;

    public TierPart(
            NodeContext node,
            TierServices services,
            MembershipPart membership,
            ReplicationPart replication) {
        this.services = services;
        this.partitions = replication.partitions();
        this.copies =
                new CopyManager(
                        new CopyManager.Broker(
                                node.environment(),
                                node.live()::current,
                                replication.partitions(),
                                replication.meters(),
                                new MetadataCatchUp(
                                        node.nodeId(), membership, node.metadata().publisher())),
                        new CopyManager.Remote(
                                services.store(), services.catalog(), services.health()));
        replication.onLateLogs(copies::onLateReplicas);
        this.loadedLogs =
                replication.logs().all().stream()
                        .map(log -> new RemotePartitionId(log.topicId(), log.topicPartition()))
                        .filter(id -> !id.topicId().isZero())
                        .filter(id -> !InternalTopics.isInternal(id.topic()))
                        .toList();
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of(copies);
    }

    @Override
    public void addMetrics(Metrics metrics) {
        services.addMetrics(metrics);
        copies.addMetrics(metrics);
        Map<String, Supplier<?>> throttles = new LinkedHashMap<>();
        addThrottle(throttles, "remote-copy-throttle-time", copies.throttleTimesMs());
        addThrottle(throttles, "remote-fetch-throttle-time", services.fetchThrottleTimesMs());
        metrics.add("kafka.server:type=RemoteLogManager", new Metric.Group(throttles));
    }

    private static void addThrottle(Map<String, Supplier<?>> group, String name, Histogram times) {
        group.put(name + "-avg", () -> times.read("Mean"));
        group.put(name + "-max", () -> times.read("Max"));
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        if (services.health().failure() instanceof String failure) {
            report.add(NodeProblem.of(Kind.REMOTE_STORAGE_FAILING, failure));
        }
        for (RemotePartitionId id : copies.partitionsWithGaps()) {
            report.add(NodeProblem.of(Kind.REMOTE_RECORDS_MISSING, id.topicPartition(), -1));
        }
        Map<RemotePartitionId, Long> unreadable =
                services.health().unreadable().retain(this::isInLog);
        unreadable.forEach((id, offset) ->
                report.add(
                        NodeProblem.of(Kind.REMOTE_RECORDS_DAMAGED, id.topicPartition(), offset)));
    }

    private boolean isInLog(RemotePartitionId id, long offset) {
        return partitions.get(id.topicPartition()) instanceof Partition replica
                && replica.topicId().equals(id.topicId())
                && offset >= replica.log().logStartOffset();
    }

    @Override
    public void onStarted() {
        copies.start(loadedLogs);
        loadedLogs = List.of();
    }

    @Override
    public void stop() {
        copies.stop();
    }

    @Override
    public void close(Shutdown shutdown) {
        copies.close(shutdown);
        services.close();
    }
}
