package dev.odradek.broker.request.share;

import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.coordinator.CoordinatorHandler;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.coordinator.cluster.ImageTopics;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.request.group.GroupDescribeApi;
import dev.odradek.broker.request.group.GroupDescribeHandler;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.share.ShareDeliveryPart;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.metadata.Feature;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The handlers of share groups: membership, delivery, offsets, and the share coordinator's state.
public record ShareHandlers(
        NodeContext node,
        ReplicationPart replication,
        CoordinatorsPart coordinators,
        ShareDeliveryPart delivery,
        Authorization authorization)
        implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        CoordinatorRuntime<?> groups = coordinators.groups();
        ShareCoordinator shares = coordinators.shares();
        MetadataCache cluster = node.metadata().cluster();
        var leaders = new CurrentLeaders(cluster, replication.lookup());
        BooleanSupplier isEnabled =
                () -> cluster.image().features().level(Feature.SHARE_VERSION) > 0;
        return List.of(
                new ShareGroupHeartbeatHandler(groups, isEnabled),
                new GroupDescribeHandler<>(groups, isEnabled, GroupDescribeApi.SHARE),
                new ShareFetchHandler(
                        delivery.service(),
                        leaders,
                        authorization.fetchPermissions(Apis.SHARE_FETCH),
                        isEnabled),
                new ShareAcknowledgeHandler(
                        delivery.service(),
                        leaders,
                        authorization.fetchPermissions(Apis.SHARE_ACKNOWLEDGE),
                        isEnabled),
                new DescribeShareGroupOffsetsHandler(
                        groups,
                        new ImageTopics(cluster),
                        coordinators.shareStates(),
                        coordinators.endOffsets(node.config().get(NodeSettings.REQUEST_TIMEOUT_MS)),
                        isEnabled),
                new CoordinatorHandler<>(Apis.ALTER_SHARE_GROUP_OFFSETS, groups, isEnabled),
                new CoordinatorHandler<>(Apis.DELETE_SHARE_GROUP_OFFSETS, groups, isEnabled),
                new ShareStateHandler<>(ShareStateApis.INITIALIZE, shares),
                new ShareStateHandler<>(ShareStateApis.READ, shares),
                new ShareStateHandler<>(ShareStateApis.WRITE, shares),
                new ShareStateHandler<>(ShareStateApis.DELETE, shares),
                new ShareStateHandler<>(ShareStateApis.SUMMARIZE, shares));
    }
}
