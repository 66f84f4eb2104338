package dev.odradek.broker.share;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.share.deadletter.ClusterDeadLetterTopics;
import dev.odradek.broker.share.deadletter.DeadLetterWriter;
import dev.odradek.groups.sharestate.ShareStates;

/// Delivers records to the members of share groups, releases them when their acquisition locks
/// expire, and writes those that cannot be processed to dead-letter topics.
public final class ShareDeliveryPart implements NodePart {
    private static final int QUEUE_CAPACITY = 10_000;

    private final TaskQueue timers;
    private final DeadLetterWriter deadLetters;
    private final ShareFetchService service;

    /// @param controller creates dead-letter topics
    /// @param states the client of the share coordinators
    public ShareDeliveryPart(
            NodeContext node,
            ReplicationPart replication,
            PartitionIoPart io,
            ControllerClient controller,
            ShareStates states) {
        this.timers = node.tasks().queue("share-group-locks", QUEUE_CAPACITY);
        int timeoutMs = node.config().get(NodeSettings.REQUEST_TIMEOUT_MS);
        this.deadLetters =
                new DeadLetterWriter(
                        new ClusterDeadLetterTopics(
                                node, replication.lookup(), io, controller, timeoutMs),
                        timers,
                        node.clock(),
                        timeoutMs);
        var configs = new GroupConfigs(node.live(), node.metadata().cluster());
        this.service =
                new ShareFetchService(
                        replication.lookup(),
                        new ShareContext(node.clock(), timers, states, deadLetters, configs),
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
        ShareMetrics.addDeadLetters(metrics, deadLetters.meters());
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the share partitions", timers::close);
    }
}
