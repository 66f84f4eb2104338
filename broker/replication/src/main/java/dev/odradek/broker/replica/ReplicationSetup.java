package dev.odradek.broker.replica;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.EntityQuotaSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.VersionCap;
import io.netty.util.internal.PlatformDependent;

/// Sets up replication from a broker's configuration, including dynamic updates.
final class ReplicationSetup {
    private static final int PIPELINE_MEMORY_DIVISOR = 16;

    /// The time that a follower allows for a response after the leader's wait has ended.
    private static final long RESPONSE_MS_MIN = 250;

    private ReplicationSetup() {}

    /// @param queue closed by the caller, after the returned instance
    static Replication open(
            NodeContext node,
            TaskQueue queue,
            Partitions partitions,
            MembershipPart membership,
            RemoteTier remote) {
        LiveConfig live = node.live();
        BrokerConfig config = live.current();
        var replication =
                new Replication(
                        fetchers(node, config),
                        limits(live),
                        node.clock(),
                        queue,
                        node.metadata()::tryBetweenImages,
                        partitions,
                        config.listeners().interBroker(),
                        address ->
                                node.peers()
                                        .open(
                                                ChannelNames.REPLICA_FETCHER,
                                                address,
                                                VersionCap.STABLE),
                        membership.controller()::alterPartitions,
                        membership::brokerEpoch,
                        remote);
        live.onChange(changed -> replication.fetchers(fetcherCount(node, changed)));
        return replication;
    }

    private static FetcherCount fetcherCount(NodeContext node, BrokerConfig config) {
        return FetcherCount.of(
                node.environment().threads(config), PlatformDependent.maxDirectMemory());
    }

    private static FetcherSettings fetchers(NodeContext node, BrokerConfig config) {
        return new FetcherSettings(
                config.nodeId(),
                fetcherCount(node, config),
                config.get(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS),
                config.get(ReplicationSettings.REPLICA_FETCH_MIN_BYTES),
                FetcherCount.responseBytesMax(
                        node.environment().threads(config), PlatformDependent.maxDirectMemory()),
                config.get(ReplicationSettings.REPLICA_FETCH_MAX_BYTES),
                config.get(ReplicationSettings.REPLICA_FETCH_BACKOFF_MS),
                fetchTimeoutMs(config),
                Math.min(
                        config.get(OwnSettings.REPLICA_PIPELINE_MAX_BYTES),
                        PlatformDependent.maxDirectMemory() / PIPELINE_MEMORY_DIVISOR));
    }

    /// The settings may be equal. Every idle fetch would then time out, and the follower would
    /// never learn the latest high watermark.
    private static int fetchTimeoutMs(BrokerConfig config) {
        return Math.clamp(
                config.get(ReplicationSettings.REPLICA_FETCH_WAIT_MAX_MS) + RESPONSE_MS_MIN,
                config.get(ReplicationSettings.REPLICA_SOCKET_TIMEOUT_MS),
                Integer.MAX_VALUE);
    }

    private static ReplicaLimits limits(LiveConfig live) {
        return new ReplicaLimits(
                () -> live.current().get(ReplicationSettings.REPLICA_LAG_TIME_MAX_MS),
                () -> live.current().get(OwnSettings.SLOW_FOLLOWER_MS),
                () -> live.current().get(EntityQuotaSettings.LEADER_REPLICATION_THROTTLED_RATE),
                () -> live.current().get(EntityQuotaSettings.FOLLOWER_REPLICATION_THROTTLED_RATE),
                () -> live.current().balancer());
    }
}
