package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupRequest.JoinGroupRequestProtocol;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.JoinGroupResponse.JoinGroupResponseMember;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupRequest.MemberIdentity;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.SyncGroupRequest.SyncGroupRequestAssignment;
import dev.odradek.wire.message.SyncGroupResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The classic group protocol with eager rebalancing, as Kafka's clients use it: all members revoke
/// their partitions and rejoin, and the leader computes the assignment.
final class ClassicMembership implements GroupMember.Membership {
    private static final String PROTOCOL_TYPE = "consumer";
    private static final String ASSIGNOR = "range";
    private static final int HEARTBEAT_MS = 1_000;
    private static final int NO_GENERATION = -1;

    private final GroupMember member;
    private final List<String> topics;
    private final List<TopicPartition> partitions;
    private String memberId = "";
    private int generation = NO_GENERATION;
    private int assigned;
    private boolean isLeader;
    private long sentMs;

    /// @param topics the topics that the member subscribes to
    /// @param partitions the partitions of all topics that clients know of; the list may grow
    ClassicMembership(GroupMember member, List<String> topics, List<TopicPartition> partitions) {
        this.member = member;
        this.topics = List.copyOf(topics);
        this.partitions = partitions;
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int epoch() {
        return generation;
    }

    @Override
    public void begin() {
        join();
    }

    @Override
    public void leave() {
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.LEAVE_GROUP,
                        () ->
                                new LeaveGroupRequest()
                                        .groupId(member.groupId())
                                        .members(List.of(new MemberIdentity().memberId(memberId))),
                        LeaveGroupResponse::errorCode),
                (_, _) -> {});
    }

    private void join() {
        member.revoke(member.held());
        int previous = generation;
        generation = NO_GENERATION;
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.JOIN_GROUP, this::joinRequest, JoinGroupResponse::errorCode),
                (error, response) -> {
                    if (error == ErrorCode.NONE) {
                        memberId = response.memberId();
                        generation = response.generationId();
                        isLeader = memberId.equals(response.leader());
                        sync(response);
                    } else if (error == ErrorCode.MEMBER_ID_REQUIRED) {
                        memberId = response.memberId();
                        join();
                    } else {
                        joinLater(error);
                    }
                });
        commitAhead(previous);
    }

    /// librdkafka commits while its join or sync is waiting. This commit has no offsets.
    private void commitAhead(int inGeneration) {
        if (inGeneration != NO_GENERATION) {
            var request =
                    new OffsetCommitRequest()
                            .groupId(member.groupId())
                            .memberId(memberId)
                            .generationIdOrMemberEpoch(inGeneration);
            member.maybeSendAhead(
                    new CoordinatorCall<>(
                            Apis.OFFSET_COMMIT, () -> request, _ -> ErrorCode.NONE.code()));
        }
    }

    private JoinGroupRequest joinRequest() {
        sentMs = member.nowMs();
        var subscription = new ConsumerProtocolSubscription().topics(topics);
        return new JoinGroupRequest()
                .groupId(member.groupId())
                .memberId(memberId)
                .sessionTimeoutMs(ClusterPlan.GROUP_SESSION_MS)
                .rebalanceTimeoutMs(GroupMember.REBALANCE_MS)
                .protocolType(PROTOCOL_TYPE)
                .protocols(
                        List.of(
                                new JoinGroupRequestProtocol()
                                        .name(ASSIGNOR)
                                        .metadata(
                                                bytes(
                                                        subscription,
                                                        ConsumerProtocolSubscription
                                                                .HIGHEST_VERSION))));
    }

    private void joinLater(ErrorCode error) {
        if (error == ErrorCode.UNKNOWN_MEMBER_ID) {
            memberId = "";
        }
        member.schedule(ClusterClient.BACKOFF_MS, this::join);
    }

    private void sync(JoinGroupResponse joined) {
        List<SyncGroupRequestAssignment> assignments =
                isLeader && !joined.skipAssignment() ? assign(joined.members()) : List.of();
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.SYNC_GROUP,
                        () -> {
                            sentMs = member.nowMs();
                            return new SyncGroupRequest()
                                    .groupId(member.groupId())
                                    .memberId(memberId)
                                    .generationId(generation)
                                    .protocolType(PROTOCOL_TYPE)
                                    .protocolName(joined.protocolName())
                                    .assignments(assignments);
                        },
                        SyncGroupResponse::errorCode),
                (error, response) -> {
                    if (error == ErrorCode.NONE) {
                        member.onRecognized(sentMs, true);
                        member.take(partitionsIn(response.assignment()));
                        heartbeatLater();
                    } else {
                        joinLater(error);
                    }
                });
        commitAhead(generation);
    }

    private List<SyncGroupRequestAssignment> assign(List<JoinGroupResponseMember> members) {
        assigned = partitions.size();
        List<Set<TopicPartition>> shares = new ArrayList<>();
        members.forEach(_ -> shares.add(new TreeSet<>()));
        for (int i = 0; i < assigned; i++) {
            shares.get(i % shares.size()).add(partitions.get(i));
        }
        List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
        for (int i = 0; i < shares.size(); i++) {
            assignments.add(
                    new SyncGroupRequestAssignment()
                            .memberId(members.get(i).memberId())
                            .assignment(
                                    bytes(
                                            assignment(shares.get(i)),
                                            ConsumerProtocolAssignment.HIGHEST_VERSION)));
        }
        return assignments;
    }

    private static ConsumerProtocolAssignment assignment(Set<TopicPartition> share) {
        Map<String, ConsumerProtocolAssignment.TopicPartition> byTopic = new TreeMap<>();
        for (TopicPartition partition : share) {
            byTopic.computeIfAbsent(
                            partition.topic(),
                            topic -> new ConsumerProtocolAssignment.TopicPartition().topic(topic))
                    .partitions()
                    .add(partition.partition());
        }
        return new ConsumerProtocolAssignment().assignedPartitions(List.copyOf(byTopic.values()));
    }

    private void heartbeatLater() {
        member.schedule(
                HEARTBEAT_MS,
                () -> {
                    if (isLeader && assigned < partitions.size()) {
                        join();
                    } else {
                        heartbeat();
                    }
                });
    }

    private void heartbeat() {
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.HEARTBEAT,
                        () -> {
                            sentMs = member.nowMs();
                            return new HeartbeatRequest()
                                    .groupId(member.groupId())
                                    .memberId(memberId)
                                    .generationId(generation);
                        },
                        HeartbeatResponse::errorCode),
                (error, _) -> {
                    if (error == ErrorCode.NONE) {
                        member.onRecognized(sentMs, true);
                        heartbeatLater();
                    } else if (error == ErrorCode.REBALANCE_IN_PROGRESS) {
                        member.onRecognized(sentMs, false);
                        join();
                    } else {
                        member.onRejected(error);
                        joinLater(error);
                    }
                });
    }

    /// Serializes a consumer protocol message, prefixed with its version.
    private static byte[] bytes(Message message, short version) {
        var writer = new MessageWriter(Unpooled.buffer());
        writer.writeShort(version);
        message.write(writer, version);
        return ByteBufUtil.getBytes(writer.buffer());
    }

    private static Set<TopicPartition> partitionsIn(byte[] assignment) {
        Set<TopicPartition> partitions = new TreeSet<>();
        if (assignment.length == 0) {
            return partitions;
        }
        var buffer = Unpooled.wrappedBuffer(assignment);
        short version = buffer.readShort();
        ViolationException.check(
                version <= ConsumerProtocolAssignment.HIGHEST_VERSION,
                GroupHistory.ONE_OWNER,
                "an assignment has version %d",
                version);
        ConsumerProtocolAssignment.read(new MessageReader(buffer), version)
                .assignedPartitions()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(partition ->
                                        partitions.add(
                                                new TopicPartition(topic.topic(), partition))));
        return partitions;
    }
}
