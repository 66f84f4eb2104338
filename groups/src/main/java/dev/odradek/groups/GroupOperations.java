package dev.odradek.groups;

import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.offsets.GroupOffsets;
import dev.odradek.groups.shard.OperationTable;
import dev.odradek.groups.shard.ReadKind;
import dev.odradek.groups.share.ShareGroupOffsets;
import dev.odradek.groups.streams.DescriptionUpdates;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;

/// The table of group coordinator operations: for each API, how to find the group ID in the request
/// and which class handles it.
///
/// Source of checks and errors: Kafka 4.3.1 GroupCoordinatorService.
public final class GroupOperations {
    private static final int PROTOCOL_REQUIRED_SINCE = 5;

    private GroupOperations() {}

    /// Builds the table. The broker's request handlers ensure that all groups named in one request
    /// belong to the same partition of `__consumer_offsets`.
    public static OperationTable<GroupCoordinatorShard> of(GroupCoordinatorSettings settings) {
        var table = new OperationTable<GroupCoordinatorShard>();

        table.onDeferred(
                        Apis.JOIN_GROUP,
                        JoinGroupRequest::groupId,
                        (shard, client, q, future, result) ->
                                shard.classicRequests().join(client, q, future, result))
                .creatingIf((shard, q) -> q.memberId().isEmpty() && shard.lacksGroup(q.groupId()))
                .checkedBy((q, _) -> checkJoin(q, settings.classic()))
                .failingWith((q, _, error) -> joinError(q, error));
        table.onDeferred(
                        Apis.SYNC_GROUP,
                        SyncGroupRequest::groupId,
                        (shard, _, q, future, result) ->
                                shard.classicRequests().sync(q, future, result))
                .checkedBy(GroupOperations::checkSync);
        table.on(
                        Apis.HEARTBEAT,
                        HeartbeatRequest::groupId,
                        (shard, _, q, result) -> shard.classicRequests().heartbeat(q, result))
                .checkedBy((q, _) -> checkGroupId(q.groupId()))
                .failingWith((_, _, error) -> heartbeatError(error));
        table.on(
                        Apis.LEAVE_GROUP,
                        LeaveGroupRequest::groupId,
                        (shard, _, q, result) -> shard.classicRequests().leave(q, result))
                .checkedBy((q, _) -> checkGroupId(q.groupId()))
                .failingWith((_, _, error) -> new LeaveGroupResponse().errorCode(error.code()));
        table.on(
                        Apis.DESCRIBE_GROUPS,
                        q -> q.groups().getFirst(),
                        (shard, client, q, _) ->
                                shard.classic().describeGroups().describe(q, client.apiVersion()))
                .reading(ReadKind.OVERVIEW);

        table.on(
                        Apis.CONSUMER_GROUP_HEARTBEAT,
                        ConsumerGroupHeartbeatRequest::groupId,
                        (shard, client, q, result) ->
                                shard.consumer().heartbeat().heartbeat(client, q, result))
                .creatingIf((shard, q) ->
                        q.memberEpoch() == MemberEpochs.JOINING && shard.lacksGroup(q.groupId()))
                .withFastPath(
                        (shard, client, q) -> shard.consumer().fastPath().tryRespond(client, q));
        table.on(
                        Apis.CONSUMER_GROUP_DESCRIBE,
                        q -> q.groupIds().getFirst(),
                        (shard, _, q, _) -> shard.consumer().describe().describe(q))
                .reading(ReadKind.OVERVIEW);

        addShareGroups(table);
        addStreamsGroups(table, settings.streams());

        table.onEveryShard(Apis.LIST_GROUPS, (shard, _, q, _) -> shard.list(q))
                .reading(ReadKind.OVERVIEW);
        table.onDeferred(
                Apis.DELETE_GROUPS,
                q -> q.groupsNames().getFirst(),
                (shard, client, q, future, result) ->
                        shard.deletion().delete(q, client.apiVersion(), future, result));

        table.onDeferred(
                        Apis.OFFSET_COMMIT,
                        OffsetCommitRequest::groupId,
                        (shard, client, q, future, result) ->
                                shard.offsets().commit(q, client.apiVersion(), future, result))
                .ifTooLarge(ErrorCode.INVALID_COMMIT_OFFSET_SIZE)
                .creatingIf((shard, q) ->
                        q.generationIdOrMemberEpoch() < 0 && shard.lacksGroup(q.groupId()));
        table.onDeferred(
                        Apis.TXN_OFFSET_COMMIT,
                        TxnOffsetCommitRequest::groupId,
                        (shard, client, q, future, result) ->
                                shard.offsets()
                                        .commitInTransaction(
                                                q, client.apiVersion(), future, result))
                .ifTooLarge(ErrorCode.INVALID_COMMIT_OFFSET_SIZE)
                .creatingIf((shard, q) ->
                        q.generationIdOrMemberEpoch() < 0 && shard.lacksGroup(q.groupId()));
        table.on(
                        Apis.OFFSET_FETCH,
                        q -> q.groups().getFirst().groupId(),
                        (shard, _, q, _) -> shard.offsets().fetch(q))
                .reading(ReadKind.EXACT)
                .failingWith(GroupOffsets::fetchError);
        table.on(
                        Apis.OFFSET_DELETE,
                        OffsetDeleteRequest::groupId,
                        (shard, _, q, result) -> shard.offsets().delete(q, result))
                .checkedBy((q, _) -> checkGroupId(q.groupId()))
                .failingWith((_, _, error) -> new OffsetDeleteResponse().errorCode(error.code()));
        return table;
    }

    private static void addStreamsGroups(
            OperationTable<GroupCoordinatorShard> table, StreamsSettings settings) {
        table.onDeferred(
                        Apis.STREAMS_GROUP_HEARTBEAT,
                        StreamsGroupHeartbeatRequest::groupId,
                        (shard, client, q, future, result) ->
                                shard.streams().heartbeat().heartbeat(client, q, future, result))
                .creatingIf((shard, q) ->
                        q.memberEpoch() == MemberEpochs.JOINING && shard.lacksGroup(q.groupId()));
        table.onDeferred(
                        Apis.STREAMS_GROUP_DESCRIBE,
                        q -> q.groupIds().getFirst(),
                        (shard, _, q, future, result) ->
                                shard.streams().describe().describe(q, future, result))
                .reading(ReadKind.OVERVIEW);
        table.onDeferred(
                        Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        StreamsGroupTopologyDescriptionUpdateRequest::groupId,
                        (shard, _, q, future, result) ->
                                shard.streams().descriptionUpdates().update(q, future, result))
                .checkedBy((q, _) -> DescriptionUpdates.checkRequest(q, settings))
                .failingWith(DescriptionUpdates::errorResponse);
    }

    private static void addShareGroups(OperationTable<GroupCoordinatorShard> table) {
        table.on(
                        Apis.SHARE_GROUP_HEARTBEAT,
                        ShareGroupHeartbeatRequest::groupId,
                        (shard, client, q, result) ->
                                shard.share().heartbeat().heartbeat(client, q, result))
                .creatingIf((shard, q) ->
                        q.memberEpoch() == MemberEpochs.JOINING && shard.lacksGroup(q.groupId()));
        table.on(
                        Apis.SHARE_GROUP_DESCRIBE,
                        q -> q.groupIds().getFirst(),
                        (shard, _, q, _) -> shard.share().describe().describe(q))
                .reading(ReadKind.OVERVIEW);
        table.on(
                        Apis.DESCRIBE_SHARE_GROUP_OFFSETS,
                        q -> q.groups().getFirst().groupId(),
                        (shard, _, q, _) -> shard.share().offsets().initialized(q))
                .reading(ReadKind.OVERVIEW);
        table.onDeferred(
                        Apis.ALTER_SHARE_GROUP_OFFSETS,
                        AlterShareGroupOffsetsRequest::groupId,
                        (shard, _, q, future, result) ->
                                shard.share().offsets().alter(q, future, result))
                .creatingIf((shard, q) -> shard.lacksGroup(q.groupId()))
                .checkedBy((q, _) -> checkGroupId(q.groupId()))
                .failingWith((_, _, error) -> ShareGroupOffsets.alterError(error, error.message()));
        table.onDeferred(
                        Apis.DELETE_SHARE_GROUP_OFFSETS,
                        DeleteShareGroupOffsetsRequest::groupId,
                        (shard, _, q, future, result) ->
                                shard.share().offsets().delete(q, future, result))
                .checkedBy((q, _) -> checkGroupId(q.groupId()))
                .failingWith(
                        (_, _, error) -> ShareGroupOffsets.deleteError(error, error.message()));
    }

    /// Rejects the empty group ID, which is only valid for offsets committed without group
    /// membership.
    private static ErrorCode checkGroupId(String groupId) {
        return groupId.isEmpty() ? ErrorCode.INVALID_GROUP_ID : ErrorCode.NONE;
    }

    private static ErrorCode checkJoin(JoinGroupRequest request, ClassicGroupSettings settings) {
        boolean isTimeoutInRange =
                request.sessionTimeoutMs() >= settings.sessionTimeoutMinMs()
                        && request.sessionTimeoutMs() <= settings.sessionTimeoutMaxMs();
        ErrorCode error = checkGroupId(request.groupId());
        return error != ErrorCode.NONE || isTimeoutInRange
                ? error
                : ErrorCode.INVALID_SESSION_TIMEOUT;
    }

    /// Builds an error response. Validation errors echo the member ID of the request.
    private static JoinGroupResponse joinError(JoinGroupRequest request, ErrorCode error) {
        return switch (error) {
            case INVALID_GROUP_ID, INVALID_SESSION_TIMEOUT ->
                    new JoinGroupResponse().memberId(request.memberId()).errorCode(error.code());
            default -> new JoinGroupResponse().errorCode(error.code());
        };
    }

    private static ErrorCode checkSync(SyncGroupRequest request, int apiVersion) {
        boolean lacksProtocol = request.protocolType() == null || request.protocolName() == null;
        return apiVersion >= PROTOCOL_REQUIRED_SINCE && lacksProtocol
                ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                : checkGroupId(request.groupId());
    }

    /// Builds an error response. While the coordinator is loading, heartbeats succeed so that
    /// members keep consuming.
    private static HeartbeatResponse heartbeatError(ErrorCode error) {
        ErrorCode reported =
                error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : error;
        return new HeartbeatResponse().errorCode(reported.code());
    }
}
