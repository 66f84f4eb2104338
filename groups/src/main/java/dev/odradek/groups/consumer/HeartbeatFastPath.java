package dev.odradek.groups.consumer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.FastPathResponse;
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
public final class HeartbeatFastPath {
    private static final int UNCHANGED = -1;

    private final ConsumerGroupSettings settings;
    private final Supplier<TopicsView> topics;

    /// Entries by group ID and member ID. The map is immutable and replaced on each update.
    private volatile PMap<String, PMap<String, Entry>> byGroup = HashTreePMap.empty();

    /// @param topicsVersion the [TopicsView#contentVersion] that the group's assignment reflects
    private record Entry(
            int epoch,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            long topicsVersion) {}

    HeartbeatFastPath(ConsumerGroupSettings settings, Supplier<TopicsView> topics) {
        this.settings = settings;
        this.topics = topics;
    }

    /// Returns the response to a heartbeat on the fast path, or null if the shard must process it.
    /// May be called on any thread.
    public @Nullable FastPathResponse<ConsumerGroupHeartbeatResponse> tryRespond(
            ClientContext client, ConsumerGroupHeartbeatRequest request) {
        PMap<String, Entry> members = byGroup.get(request.groupId());
        Entry member = members == null ? null : members.get(request.memberId());
        if (member == null
                || !isLivenessOnly(request)
                || request.memberEpoch() != member.epoch()
                || !Objects.equals(request.instanceId(), member.instanceId())
                || !client.clientId().equals(member.clientId())
                || !client.clientHost().equals(member.clientHost())
                || topics.get().contentVersion() != member.topicsVersion()) {
            return null;
        }
        HeartbeatTimes times = settings.of(request.groupId());
        return new FastPathResponse<>(
                response(request.memberId(), member.epoch(), times),
                new MemberTimer(
                        GroupType.CONSUMER,
                        MemberTimer.Kind.SESSION,
                        request.groupId(),
                        request.memberId()),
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
    static boolean isLivenessOnly(ConsumerGroupHeartbeatRequest request) {
        return request.topicPartitions() == null
                && request.rebalanceTimeoutMs() == UNCHANGED
                && request.subscribedTopicNames() == null
                && request.subscribedTopicRegex() == null
                && request.serverAssignor() == null
                && request.rackId() == null;
    }

    /// Adds the member to the fast path if it is eligible. All records of its group must be
    /// committed.
    ///
    /// @param topicsVersion the [TopicsView#contentVersion] of the topic metadata that the group's
    ///   assignment reflects
    void add(ConsumerGroup group, ConsumerMember member, long topicsVersion) {
        if (member.usesClassicProtocol()
                || !group.isSettled()
                || !member.current().isReconciledTo(group.epochs().assignment())) {
            return;
        }
        MemberProfile profile = member.profile();
        PMap<String, Entry> others = byGroup.get(group.groupId());
        var entry =
                new Entry(
                        member.epoch(),
                        profile.instanceId(),
                        profile.clientId(),
                        profile.clientHost(),
                        topicsVersion);
        byGroup =
                byGroup.plus(
                        group.groupId(),
                        others == null
                                ? HashTreePMap.singleton(member.memberId(), entry)
                                : others.plus(member.memberId(), entry));
    }

    /// Removes the fast path entries of a group that is about to change.
    void invalidate(String groupId) {
        if (byGroup.containsKey(groupId)) {
            byGroup = byGroup.minus(groupId);
        }
    }
}
