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

/// The fast path for heartbeats of fully reconciled members in groups with no pending work. As long
/// as such a member reports no changes, its heartbeats are served from here. Any change to a group
/// invalidates the entries of all its members.
@OwnedBy("coordinator queue; read on any thread")
public final class RestingMembers {
    private static final int UNCHANGED = -1;

    private final ConsumerGroupSettings settings;
    private final Supplier<TopicsView> topics;

    /// Entries by group ID and member ID. The map is immutable and replaced on each update.
    private volatile PMap<String, PMap<String, Resting>> byGroup = HashTreePMap.empty();

    /// @param topicsVersion the [TopicsView#contentVersion] that the group's assignment reflects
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

    /// Returns the response to a heartbeat on the fast path, or null if the shard must process it.
    /// May be called on any thread.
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

    /// Returns whether the heartbeat only signals liveness and reports no changes.
    static boolean saysNothingNew(ConsumerGroupHeartbeatRequest q) {
        return q.topicPartitions() == null
                && q.rebalanceTimeoutMs() == UNCHANGED
                && q.subscribedTopicNames() == null
                && q.subscribedTopicRegex() == null
                && q.serverAssignor() == null
                && q.rackId() == null;
    }

    /// Adds the member to the fast path if it is eligible. All records of its group must be
    /// committed.
    ///
    /// @param topicsVersion the topics version that the group was checked against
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

    /// Removes all members of a group that is about to change.
    void wake(String groupId) {
        if (byGroup.containsKey(groupId)) {
            byGroup = byGroup.minus(groupId);
        }
    }
}
