package dev.odradek.broker.request.share;

import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.share.ShareFetchService;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Handles ShareFetch, which returns records from this broker's leader partitions to a share group
/// member.
public final class ShareFetchHandler
        extends ShareMemberHandler<ShareFetchRequest, ShareFetchResponse> {
    private final ShareFetchService fetches;

    /// @param permissions returns the read permissions of a member
    /// @param isEnabled whether share groups are currently enabled in the cluster
    public ShareFetchHandler(
            ShareFetchService fetches,
            CurrentLeaders leaders,
            BiFunction<RequestContext, ShareFetchRequest, FetchAuthorization> permissions,
            BooleanSupplier isEnabled) {
        super(leaders, permissions, isEnabled);
        this.fetches = fetches;
    }

    @Override
    public Api<ShareFetchRequest, ShareFetchResponse> api() {
        return Apis.SHARE_FETCH;
    }

    @Override
    MemberIdentity identity(ShareFetchRequest request) {
        return new MemberIdentity(request.groupId(), request.memberId());
    }

    @Override
    void process(
            RequestContext context,
            ShareFetchRequest request,
            String groupId,
            String memberId,
            FetchAuthorization allowed,
            Consumer<ShareFetchResponse> onResponse) {
        fetches.fetch(context, request, groupId, memberId, allowed, onResponse::accept);
    }

    @Override
    void addLeaders(ShareFetchResponse response, ShareLeaderHints found) {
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
                                        new ShareFetchResponse.NodeEndpoint()
                                                .nodeId(id)
                                                .host(endpoint.host())
                                                .port(endpoint.port())
                                                .rack(found.rack(id))));
    }
}
