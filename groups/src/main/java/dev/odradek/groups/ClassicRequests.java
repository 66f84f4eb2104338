package dev.odradek.groups;

import dev.odradek.groups.classic.ClassicProtocol;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.streams.StreamsGroups;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.SyncGroupResponse;

/// Routes classic protocol requests. The group may have been converted to a consumer group, which
/// serves members of both protocols.
final class ClassicRequests {
    private final ClassicProtocol classic;
    private final ConsumerGroups consumer;
    private final StreamsGroups streams;

    ClassicRequests(ClassicProtocol classic, ConsumerGroups consumer, StreamsGroups streams) {
        this.classic = classic;
        this.consumer = consumer;
        this.streams = streams;
    }

    void join(
            ClientContext client,
            JoinGroupRequest q,
            ResponseFuture<JoinGroupResponse> future,
            CoordinatorResult result) {
        if (consumer.hasMembers(q.groupId())) {
            consumer.classicMembers().join(client, q, future, result);
            return;
        }
        boolean isEmptyStreams = streams.isEmpty(q.groupId());
        if (isEmptyStreams || consumer.isEmpty(q.groupId())) {
            if (!q.memberId().isEmpty()) {
                result.complete(
                        future,
                        new JoinGroupResponse()
                                .memberId(q.memberId())
                                .errorCode(ErrorCode.UNKNOWN_MEMBER_ID.code()));
                return;
            }
            boolean canJoin = !q.protocolType().isEmpty() && !q.protocols().isEmpty();
            if (canJoin && streams.descriptionDeletions().isRequired(q.groupId())) {
                streams.descriptionDeletions()
                        .deleteForConversion(
                                q.groupId(), future, next -> join(client, q, future, next), result);
                return;
            } else if (canJoin && isEmptyStreams) {
                streams.deleteForConversion(q.groupId(), result);
            } else if (canJoin) {
                consumer.deleteForConversion(q.groupId(), result);
            }
        }
        classic.joinGroup().join(client, q, future, result);
    }

    void sync(
            SyncGroupRequest q,
            ResponseFuture<SyncGroupResponse> future,
            CoordinatorResult result) {
        if (consumer.hasMembers(q.groupId())) {
            consumer.classicMembers().sync(q, future, result);
        } else {
            classic.syncGroup().sync(q, future, result);
        }
    }

    HeartbeatResponse heartbeat(HeartbeatRequest q, CoordinatorResult result) {
        return consumer.hasMembers(q.groupId())
                ? consumer.classicMembers().heartbeat(q, result)
                : classic.heartbeat(q, result);
    }

    LeaveGroupResponse leave(LeaveGroupRequest q, CoordinatorResult result) {
        return consumer.hasMembers(q.groupId())
                ? consumer.classicMembers().leave(q, result)
                : classic.leaveGroup().leave(q, result);
    }
}
