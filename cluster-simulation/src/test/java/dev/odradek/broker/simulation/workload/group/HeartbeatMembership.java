package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The KIP-848 consumer protocol, as Kafka's clients use it: the coordinator computes the
/// assignment, and heartbeats carry only the fields that changed.
final class HeartbeatMembership implements GroupMember.Membership {
    private static final int JOINING = 0;
    private static final int LEAVING = -1;

    private final GroupMember member;
    private final ClusterClient client;
    private final List<String> topics;
    private final String memberId;
    private final BooleanSupplier delaysRevocation;
    private int epoch = JOINING;
    private @Nullable Set<TopicPartition> reported;
    private ConsumerGroupHeartbeatResponse.@Nullable Assignment assignment;
    private boolean hasDeferredTopics;
    private long sentMs;

    /// @param topics the topics that the member subscribes to
    /// @param delaysRevocation whether the rebalance listener runs until after the next heartbeat
    HeartbeatMembership(
            GroupMember member,
            ClusterClient client,
            List<String> topics,
            Uuid memberId,
            BooleanSupplier delaysRevocation) {
        this.member = member;
        this.client = client;
        this.topics = List.copyOf(topics);
        this.memberId = memberId.toString();
        this.delaysRevocation = delaysRevocation;
    }

    @Override
    public String memberId() {
        return memberId;
    }

    @Override
    public int epoch() {
        return epoch;
    }

    @Override
    public void begin() {
        heartbeat();
    }

    @Override
    public void leave() {
        epoch = LEAVING;
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.CONSUMER_GROUP_HEARTBEAT,
                        this::baseRequest,
                        ConsumerGroupHeartbeatResponse::errorCode),
                (_, _) -> {});
    }

    private ConsumerGroupHeartbeatRequest baseRequest() {
        return new ConsumerGroupHeartbeatRequest()
                .groupId(member.groupId())
                .memberId(memberId)
                .memberEpoch(epoch);
    }

    private void heartbeat() {
        member.sendToCoordinator(
                new CoordinatorCall<>(
                        Apis.CONSUMER_GROUP_HEARTBEAT,
                        this::request,
                        ConsumerGroupHeartbeatResponse::errorCode),
                this::onResponse);
    }

    /// Includes every field unless the coordinator is known to have its current value.
    private ConsumerGroupHeartbeatRequest request() {
        sentMs = member.nowMs();
        Set<TopicPartition> held = member.held();
        ConsumerGroupHeartbeatRequest request = baseRequest();
        if (reported == null) {
            request.rebalanceTimeoutMs(GroupMember.REBALANCE_MS).subscribedTopicNames(topics);
        }
        if (!held.equals(reported)) {
            request.topicPartitions(byTopic(held));
        }
        // If this heartbeat gets no response, the next one includes all fields again.
        reported = null;
        return request;
    }

    private List<TopicPartitions> byTopic(Set<TopicPartition> partitions) {
        Map<String, TopicPartitions> byTopic = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            byTopic.computeIfAbsent(
                            partition.topic(),
                            topic -> new TopicPartitions().topicId(client.topicId(topic)))
                    .partitions()
                    .add(partition.partition());
        }
        return new ArrayList<>(byTopic.values());
    }

    private void onResponse(ErrorCode error, ConsumerGroupHeartbeatResponse response) {
        if (error != ErrorCode.NONE) {
            member.onRejected(error);
            // The member is no longer in the group, so it has lost all its partitions.
            member.revoke(member.held());
            epoch = JOINING;
            assignment = null;
            member.schedule(ClusterClient.BACKOFF_MS, this::heartbeat);
            return;
        }
        epoch = response.memberEpoch();
        reported = member.held();
        if (response.assignment() != null) {
            assignment = response.assignment();
            if (hasDeferredTopics) {
                // Kafka's clients acknowledge even the removal of a partition that they never took.
                reported = null;
            }
        }
        boolean changed = reconcile();
        member.schedule(changed ? 0 : response.heartbeatIntervalMs(), this::heartbeat);
    }

    /// Revokes the partitions that are no longer assigned and takes the newly assigned ones.
    ///
    /// @return whether the set of owned partitions changed
    private boolean reconcile() {
        Set<TopicPartition> held = member.held();
        Set<TopicPartition> assigned = assigned();
        Set<TopicPartition> revoked = new TreeSet<>(held);
        revoked.removeAll(assigned);
        member.onRecognized(sentMs, revoked.isEmpty());
        if (!revoked.isEmpty() && delaysRevocation.getAsBoolean()) {
            return false;
        }
        member.revoke(revoked);
        member.take(assigned);
        return !member.held().equals(held);
    }

    /// Returns the assigned partitions. Topics that are not in the client's metadata yet are
    /// deferred.
    private Set<TopicPartition> assigned() {
        Set<TopicPartition> assigned = new TreeSet<>();
        if (assignment == null) {
            return assigned;
        }
        for (var each : assignment.topicPartitions()) {
            for (String topic : topics) {
                if (client.topicId(topic).equals(each.topicId())) {
                    each.partitions()
                            .forEach(partition ->
                                    assigned.add(new TopicPartition(topic, partition)));
                }
            }
        }
        long count =
                assignment.topicPartitions().stream()
                        .mapToLong(each -> each.partitions().size())
                        .sum();
        hasDeferredTopics = assigned.size() < count;
        if (hasDeferredTopics) {
            client.refresh();
        }
        return assigned;
    }
}
