package dev.odradek.broker;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.DelegationTokens;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.coordinator.CoordinatorHandler;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.coordinator.cluster.ImageTopics;
import dev.odradek.broker.coordinator.cluster.ProducerIds;
import dev.odradek.broker.coordinator.cluster.TopicCreation;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.DirectoryPools;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.cluster.DescribeTopicPartitionsHandler;
import dev.odradek.broker.request.cluster.MetadataHandler;
import dev.odradek.broker.request.config.ListConfigResourcesHandler;
import dev.odradek.broker.request.group.ConsumerGroupHeartbeatHandler;
import dev.odradek.broker.request.group.DeleteGroupsHandler;
import dev.odradek.broker.request.group.DescribeGroupsHandler;
import dev.odradek.broker.request.group.DescribedKind;
import dev.odradek.broker.request.group.FindCoordinatorHandler;
import dev.odradek.broker.request.group.GroupDescribeHandler;
import dev.odradek.broker.request.group.JoinGroupHandler;
import dev.odradek.broker.request.group.LeaveGroupHandler;
import dev.odradek.broker.request.group.ListGroupsHandler;
import dev.odradek.broker.request.group.OffsetCommitHandler;
import dev.odradek.broker.request.group.OffsetDeleteHandler;
import dev.odradek.broker.request.group.OffsetFetchHandler;
import dev.odradek.broker.request.group.StreamsGroupHeartbeatHandler;
import dev.odradek.broker.request.log.AlterReplicaLogDirsHandler;
import dev.odradek.broker.request.log.DeleteRecordsHandler;
import dev.odradek.broker.request.log.DescribeLogDirsHandler;
import dev.odradek.broker.request.log.DescribeProducersHandler;
import dev.odradek.broker.request.log.FetchHandler;
import dev.odradek.broker.request.log.ListOffsetsHandler;
import dev.odradek.broker.request.log.OffsetForLeaderEpochHandler;
import dev.odradek.broker.request.produce.ProduceHandler;
import dev.odradek.broker.request.produce.TransactionVerifier;
import dev.odradek.broker.request.security.DescribeClientQuotasHandler;
import dev.odradek.broker.request.security.DescribeDelegationTokenHandler;
import dev.odradek.broker.request.share.DescribeShareGroupOffsetsHandler;
import dev.odradek.broker.request.share.ShareAcknowledgeHandler;
import dev.odradek.broker.request.share.ShareFetchHandler;
import dev.odradek.broker.request.share.ShareGroupHeartbeatHandler;
import dev.odradek.broker.request.share.ShareStateHandler;
import dev.odradek.broker.request.transaction.AddOffsetsToTxnHandler;
import dev.odradek.broker.request.transaction.AddPartitionsToTxnHandler;
import dev.odradek.broker.request.transaction.DescribeTransactionsHandler;
import dev.odradek.broker.request.transaction.InitProducerIdHandler;
import dev.odradek.broker.request.transaction.ListTransactionsHandler;
import dev.odradek.broker.request.transaction.TxnOffsetCommitHandler;
import dev.odradek.broker.request.transaction.WriteTxnMarkersHandler;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.share.ShareFetchService;
import dev.odradek.broker.telemetry.GetTelemetrySubscriptionsHandler;
import dev.odradek.broker.telemetry.PushTelemetryHandler;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.Feature;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The requests that only brokers answer, one handler each. What the node serves, advertises and
/// counts is derived from this list and those that [Server] adds.
final class BrokerHandlers {
    private BrokerHandlers() {}

    static List<RequestHandler<?, ?>> of(
            BrokerConfig config,
            String clusterId,
            MetadataCache cluster,
            PartitionLookup lookup,
            BatchAppender appender,
            FetchService fetches,
            ShareFetchService shareFetches,
            LogDirectories logs,
            CoordinatorRuntime<?> groups,
            List<Assignor> assignors,
            CoordinatorRuntime<?> transactions,
            ShareCoordinator shares,
            ShareStates shareStates,
            EndOffsets endOffsets,
            WorkerPool workers,
            DirectoryPools directoryPools,
            TopicCreation topics,
            ProducerIds producerIds,
            TransactionVerifier verifier,
            MarkerAppender markers,
            NodeClientMetrics clientMetrics,
            Authorization authorization) {
        var leaders = new CurrentLeaders(cluster, lookup);
        var topicNames = new ImageTopics(cluster);
        BooleanSupplier hasConsumerGroups =
                has(config, cluster, GroupType.CONSUMER, Feature.GROUP_VERSION);
        BooleanSupplier hasShareGroups =
                () -> cluster.image().features().level(Feature.SHARE_VERSION) > 0;
        BooleanSupplier hasStreamsGroups =
                has(config, cluster, GroupType.STREAMS, Feature.STREAMS_VERSION);
        int pageMax = config.get(NetworkSettings.MAX_REQUEST_PARTITION_SIZE_LIMIT);
        return List.of(
                new ProduceHandler(lookup, appender, leaders, verifier),
                new FetchHandler(fetches, leaders, authorization.fetchRights(Apis.FETCH)),
                new ShareFetchHandler(
                        shareFetches,
                        leaders,
                        authorization.fetchRights(Apis.SHARE_FETCH),
                        hasShareGroups),
                new ShareAcknowledgeHandler(
                        shareFetches,
                        leaders,
                        authorization.fetchRights(Apis.SHARE_ACKNOWLEDGE),
                        hasShareGroups),
                new ListOffsetsHandler(lookup, directoryPools),
                new MetadataHandler(cluster, clusterId, topics),
                new OffsetCommitHandler(groups, topicNames),
                new OffsetFetchHandler(groups, topicNames),
                new TxnOffsetCommitHandler(groups, topicNames, lookup, verifier),
                new FindCoordinatorHandler(List.of(groups, transactions, shares.runtime()), topics),
                new JoinGroupHandler(groups),
                new CoordinatorHandler<>(Apis.HEARTBEAT, groups),
                new LeaveGroupHandler(groups),
                new CoordinatorHandler<>(Apis.SYNC_GROUP, groups),
                new DescribeGroupsHandler(groups),
                new ConsumerGroupHeartbeatHandler(groups, assignors, hasConsumerGroups),
                new GroupDescribeHandler<>(groups, hasConsumerGroups, DescribedKind.CONSUMER),
                new ShareGroupHeartbeatHandler(groups, hasShareGroups),
                new GroupDescribeHandler<>(groups, hasShareGroups, DescribedKind.SHARE),
                new DescribeShareGroupOffsetsHandler(
                        groups, topicNames, shareStates, endOffsets, hasShareGroups),
                new CoordinatorHandler<>(Apis.ALTER_SHARE_GROUP_OFFSETS, groups, hasShareGroups),
                new CoordinatorHandler<>(Apis.DELETE_SHARE_GROUP_OFFSETS, groups, hasShareGroups),
                new StreamsGroupHeartbeatHandler(groups, hasStreamsGroups),
                new GroupDescribeHandler<>(groups, hasStreamsGroups, DescribedKind.STREAMS),
                new ListGroupsHandler(groups),
                new DeleteRecordsHandler(lookup, directoryPools),
                new InitProducerIdHandler(producerIds, transactions),
                new OffsetForLeaderEpochHandler(lookup),
                new AddPartitionsToTxnHandler(transactions, topicNames),
                new AddOffsetsToTxnHandler(transactions, topicNames, topics),
                new CoordinatorHandler<>(Apis.END_TXN, transactions),
                new WriteTxnMarkersHandler(markers, config.get(NodeSettings.REQUEST_TIMEOUT_MS)),
                new AlterReplicaLogDirsHandler(
                        logs.moves(), lookup, directoryPools.ofAnyDirectory()),
                new DescribeLogDirsHandler(logs, directoryPools.ofAnyDirectory()),
                new DeleteGroupsHandler(groups),
                new OffsetDeleteHandler(groups, topicNames),
                new DescribeDelegationTokenHandler(
                        cluster::image, DelegationTokens.secret(config), workers),
                new DescribeClientQuotasHandler(cluster::image),
                new DescribeProducersHandler(lookup, directoryPools),
                new DescribeTransactionsHandler(transactions),
                new ListTransactionsHandler(transactions),
                new ListConfigResourcesHandler(cluster::image),
                new ShareStateHandler<>(ShareStateApis.INITIALIZE, shares),
                new ShareStateHandler<>(ShareStateApis.READ, shares),
                new ShareStateHandler<>(ShareStateApis.WRITE, shares),
                new ShareStateHandler<>(ShareStateApis.DELETE, shares),
                new ShareStateHandler<>(ShareStateApis.SUMMARIZE, shares),
                new DescribeTopicPartitionsHandler(cluster, topics, pageMax),
                new GetTelemetrySubscriptionsHandler(clientMetrics.metrics()),
                new PushTelemetryHandler(clientMetrics.metrics(), clientMetrics.workers()));
    }

    /// Whether node and cluster serve groups of a type, at the moment.
    private static BooleanSupplier has(
            BrokerConfig config, MetadataCache cluster, GroupType type, Feature feature) {
        return () ->
                config.get(GroupSettings.GROUP_COORDINATOR_REBALANCE_PROTOCOLS)
                                .contains(type.wireName())
                        && cluster.image().features().level(feature) > 0;
    }
}
