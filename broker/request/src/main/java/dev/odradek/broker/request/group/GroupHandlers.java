package dev.odradek.broker.request.group;

import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.coordinator.CoordinatorHandler;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.coordinator.cluster.ImageTopics;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.metadata.Feature;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The handlers of classic, consumer and streams groups, and of their committed offsets.
public record GroupHandlers(NodeContext node, CoordinatorsPart coordinators) implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        CoordinatorRuntime<?> groups = coordinators.groups();
        var topics = new ImageTopics(node.metadata().cluster());
        BooleanSupplier hasConsumerGroups = isEnabled(GroupType.CONSUMER, Feature.GROUP_VERSION);
        BooleanSupplier hasStreamsGroups = isEnabled(GroupType.STREAMS, Feature.STREAMS_VERSION);
        return List.of(
                new FindCoordinatorHandler(coordinators.all(), coordinators.topicCreation()),
                new ListGroupsHandler(groups),
                new DeleteGroupsHandler(groups),
                new OffsetCommitHandler(groups, topics),
                new OffsetFetchHandler(groups, topics),
                new OffsetDeleteHandler(groups, topics),
                new JoinGroupHandler(groups),
                new CoordinatorHandler<>(Apis.SYNC_GROUP, groups),
                new CoordinatorHandler<>(Apis.HEARTBEAT, groups),
                new LeaveGroupHandler(groups),
                new DescribeGroupsHandler(groups),
                new ConsumerGroupHeartbeatHandler(
                        groups,
                        coordinators.patterns(),
                        coordinators.assignors(),
                        hasConsumerGroups),
                new GroupDescribeHandler<>(groups, hasConsumerGroups, GroupDescribeApi.CONSUMER),
                new StreamsGroupHeartbeatHandler(groups, hasStreamsGroups),
                new CoordinatorHandler<>(
                        Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, groups, hasStreamsGroups),
                new GroupDescribeHandler<>(groups, hasStreamsGroups, GroupDescribeApi.STREAMS));
    }

    /// Returns a check of whether both this broker and the cluster currently support groups of a
    /// type.
    private BooleanSupplier isEnabled(GroupType type, Feature feature) {
        List<String> protocols =
                node.config().get(GroupSettings.GROUP_COORDINATOR_REBALANCE_PROTOCOLS);
        return () ->
                protocols.contains(type.wireName()) && node.image().features().level(feature) > 0;
    }
}
