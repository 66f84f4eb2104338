package dev.odradek.broker.request.share;

import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.share.ShareFetchService;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Handles ShareAcknowledge, with which a share group member acknowledges the records that it has
/// acquired.
public final class ShareAcknowledgeHandler
        extends ShareMemberHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponse> {
    private final ShareFetchService fetches;

    /// @param permissions returns the read permissions of a member
    /// @param isEnabled whether share groups are currently enabled in the cluster
    public ShareAcknowledgeHandler(
            ShareFetchService fetches,
            CurrentLeaders leaders,
            BiFunction<RequestContext, ShareAcknowledgeRequest, FetchAuthorization> permissions,
            BooleanSupplier isEnabled) {
        super(leaders, permissions, isEnabled);
        this.fetches = fetches;
    }

    @Override
    public Api<ShareAcknowledgeRequest, ShareAcknowledgeResponse> api() {
        return Apis.SHARE_ACKNOWLEDGE;
    }

    @Override
    MemberIdentity identity(ShareAcknowledgeRequest request) {
        return new MemberIdentity(request.groupId(), request.memberId());
    }

    @Override
    void process(
            RequestContext context,
            ShareAcknowledgeRequest request,
            String groupId,
            String memberId,
            FetchAuthorization allowed,
            Consumer<ShareAcknowledgeResponse> onResponse) {
        fetches.acknowledge(context, request, groupId, memberId, allowed, onResponse::accept);
    }

    @Override
    void addLeaders(ShareAcknowledgeResponse response, ShareLeaderHints found) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (ShareLeaderHints.includesLeader(partition.errorCode())) {
                    var leader = found.of(topic.topicId(), partition.partitionIndex());
                    partition.currentLeader().leaderId(leader.id()).leaderEpoch(leader.epoch());
                }
            }
        }
        found.endpoints()
                .forEach((id, endpoint) ->
                        response.nodeEndpoints()
                                .add(
                                        new ShareAcknowledgeResponse.NodeEndpoint()
                                                .nodeId(id)
                                                .host(endpoint.host())
                                                .port(endpoint.port())
                                                .rack(found.rack(id))));
    }
}
