package dev.odradek.broker.share;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.groups.sharestate.ShareStates;

/// Delivers records to the members of share groups, and releases them when their acquisition locks
/// expire.
public final class ShareDeliveryPart implements NodePart {
    private static final int QUEUE_CAPACITY = 10_000;

    private final TaskQueue timers;
    private final ShareFetchService service;

    /// @param states the client of the share coordinators
    public ShareDeliveryPart(
            NodeContext node, ReplicationPart replication, PartitionIoPart io, ShareStates states) {
        this.timers = node.tasks().queue("share-group-locks", QUEUE_CAPACITY);
        var configs = new GroupConfigs(node.live(), node.metadata().cluster());
        this.service =
                new ShareFetchService(
                        replication.lookup(),
                        new ShareContext(
                                node.clock(), timers, io.directoryPools(), states, configs),
                        node.coldReads(),
                        io.fetchLimits(),
                        node.config().get(ShareGroupSettings.GROUP_SHARE_MAX_SHARE_SESSIONS));
    }

    public ShareFetchService service() {
        return service;
    }

    @Override
    public void addMetrics(Metrics metrics) {
        ShareMetrics.addSessions(metrics, service);
        ShareMetrics.add(metrics, service.meters());
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the share partitions", timers::close);
    }
}
