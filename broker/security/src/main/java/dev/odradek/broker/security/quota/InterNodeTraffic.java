package dev.odradek.broker.security.quota;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.Authorizer;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;

/// Recognizes requests between nodes, to which client quotas do not apply.
///
/// Brokers also use the APIs of clients, for example to write dead-letter records. Such a request
/// must claim to be a broker's, and its principal must have CLUSTER_ACTION. Without an authorizer
/// the claim suffices, as any client could then remove its quota.
final class InterNodeTraffic {
    /// The first AddPartitionsToTxn version that only brokers send. Source: KIP-890.
    private static final int ADD_PARTITIONS_FROM_BROKERS_SINCE = 4;

    private final Authorization authorization;

    /// Whether the principal of a connection has CLUSTER_ACTION.
    private static final class Permission {
        private long checkedChangeCount = -1;
        private volatile boolean isGranted;
    }

    InterNodeTraffic(Authorization authorization) {
        this.authorization = authorization;
    }

    boolean includes(RequestContext context, Message request) {
        return context.role() == ListenerRole.CONTROLLER
                || isOnlyForBrokers(context, request)
                || (claimsToBeBroker(context, request) && hasClusterAction(context));
    }

    /// Whether the authorizer denies the request to ordinary clients.
    private static boolean isOnlyForBrokers(RequestContext context, Message request) {
        return switch (request) {
            case FetchRequest fetch ->
                    fetch.replicaId() >= 0 || fetch.replicaState().replicaId() >= 0;
            case AddPartitionsToTxnRequest _ ->
                    context.apiVersion() >= ADD_PARTITIONS_FROM_BROKERS_SINCE;
            case WriteTxnMarkersRequest _,
                    InitializeShareGroupStateRequest _,
                    ReadShareGroupStateRequest _,
                    WriteShareGroupStateRequest _,
                    DeleteShareGroupStateRequest _,
                    ReadShareGroupStateSummaryRequest _ ->
                    true;
            default -> false;
        };
    }

    private static boolean claimsToBeBroker(RequestContext context, Message request) {
        return switch (request) {
            case ListOffsetsRequest lookup when lookup.replicaId() >= 0 -> true;
            case OffsetForLeaderEpochRequest lookup when lookup.replicaId() >= 0 -> true;
            case ApiVersionsRequest first -> isBrokerChannel(context, first.clientSoftwareName());
            default -> isBrokerChannel(context, context.connection().software().name());
        };
    }

    /// An application may happen to have a client ID such as `load-1`, but not the software name.
    private static boolean isBrokerChannel(RequestContext context, String software) {
        return software.equals(PeerChannels.SOFTWARE_NAME)
                && ChannelNames.isInterBroker(context.clientId());
    }

    /// While an authorizer that may block is queried, its previous result applies.
    private boolean hasClusterAction(RequestContext context) {
        ConnectionState connection = context.connection();
        Permission permission = connection.attach(Permission.class, Permission::new);
        long changeCount = authorization.changeCount(context.role());
        if (permission.checkedChangeCount != changeCount) {
            permission.checkedChangeCount = changeCount;

            authorization.run(
                    context.role(), () -> permission.isGranted = queryAuthorizer(context));
        }
        return permission.isGranted;
    }

    private boolean queryAuthorizer(RequestContext context) {
        try {
            return authorization.allows(
                    context,
                    AclOperation.CLUSTER_ACTION,
                    ResourceType.CLUSTER,
                    ResourceType.CLUSTER_NAME);
        } catch (Authorizer.AuthorizerFailedException _) {
            // The failure has been logged.
            return false;
        }
    }
}
