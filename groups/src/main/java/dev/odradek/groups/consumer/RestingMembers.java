package dev.odradek.groups.consumer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.StandingAnswer;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Members that have all that they are to have, in groups where nothing is to be done: as long as
/// they say nothing new, their heartbeats are answered from here. Whatever changes a group wakes
/// its members.
@OwnedBy("coordinator queue; answers on any thread")
public final class RestingMembers {
    private static final int UNCHANGED = -1;

    private final ConsumerGroupSettings settings;
    private final Supplier<TopicsView> topics;

    /// By the ids of groups and of their members. Never changes: another takes its place.
    private volatile PMap<String, PMap<String, Resting>> byGroup = HashTreePMap.empty();

    /// @param topicsVersion the [TopicsView#contentVersion] that the group's assignment fits to
    private record Resting(
            int epoch,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            long topicsVersion) {}

    RestingMembers(ConsumerGroupSettings settings, Supplier<TopicsView> topics) {
        this.settings = settings;
        this.topics = topics;
    }

    /// The answer to a heartbeat of a member at rest; null when the shard has to decide. Any
    /// thread.
    public @Nullable StandingAnswer<ConsumerGroupHeartbeatResponse> answer(
            ClientContext client, ConsumerGroupHeartbeatRequest q) {
        PMap<String, Resting> members = byGroup.get(q.groupId());
        Resting member = members == null ? null : members.get(q.memberId());
        if (member == null
                || !saysNothingNew(q)
                || q.memberEpoch() != member.epoch()
                || !Objects.equals(q.instanceId(), member.instanceId())
                || !client.clientId().equals(member.clientId())
                || !client.clientHost().equals(member.clientHost())
                || topics.get().contentVersion() != member.topicsVersion()) {
            return null;
        }
        HeartbeatTimes times = settings.of(q.groupId());
        return new StandingAnswer<>(
                response(q.memberId(), member.epoch(), times),
                new MemberTimer(
                        GroupType.CONSUMER, MemberTimer.Kind.SESSION, q.groupId(), q.memberId()),
                times.sessionTimeoutMs());
    }

    static ConsumerGroupHeartbeatResponse response(
            String memberId, int epoch, HeartbeatTimes times) {
        return new ConsumerGroupHeartbeatResponse()
                .memberId(memberId)
                .memberEpoch(epoch)
                .heartbeatIntervalMs(times.heartbeatIntervalMs());
    }

    /// Whether a member only says that it is there.
    static boolean saysNothingNew(ConsumerGroupHeartbeatRequest q) {
        return q.topicPartitions() == null
                && q.rebalanceTimeoutMs() == UNCHANGED
                && q.subscribedTopicNames() == null
                && q.subscribedTopicRegex() == null
                && q.serverAssignor() == null
                && q.rackId() == null;
    }

    /// Lets a member rest, if it may: all that its group has written is committed.
    ///
    /// @param topicsVersion that the group was compared with
    void rest(ConsumerGroup group, ConsumerMember member, long topicsVersion) {
        if (member.speaksClassic()
                || !group.isAtRest()
                || !member.current().isReconciledTo(group.epochs().assignment())) {
            return;
        }
        MemberProfile profile = member.profile();
        PMap<String, Resting> others = byGroup.get(group.groupId());
        var resting =
                new Resting(
                        member.epoch(),
                        profile.instanceId(),
                        profile.clientId(),
                        profile.clientHost(),
                        topicsVersion);
        byGroup =
                byGroup.plus(
                        group.groupId(),
                        others == null
                                ? HashTreePMap.singleton(member.memberId(), resting)
                                : others.plus(member.memberId(), resting));
    }

    /// Something about the group is about to change.
    void wake(String groupId) {
        if (byGroup.containsKey(groupId)) {
            byGroup = byGroup.minus(groupId);
        }
    }
}
