package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.HeartbeatMember;
import dev.odradek.groups.heartbeat.MemberEpochs;
import org.jspecify.annotations.Nullable;

/// A member of a consumer group.
record ConsumerMember(String memberId, MemberProfile profile, CurrentAssignment current)
        implements HeartbeatMember {
    static ConsumerMember unknown(String memberId) {
        return new ConsumerMember(memberId, MemberProfile.UNKNOWN, CurrentAssignment.EMPTY);
    }

    ConsumerMember with(MemberProfile newProfile) {
        return new ConsumerMember(memberId, newProfile, current);
    }

    ConsumerMember with(CurrentAssignment newCurrent) {
        return new ConsumerMember(memberId, profile, newCurrent);
    }

    @Nullable String instanceId() {
        return profile.instanceId();
    }

    @Override
    public int epoch() {
        return current.epoch();
    }

    @Override
    public boolean usesClassicProtocol() {
        return profile.usesClassicProtocol();
    }

    @Override
    public String clientHost() {
        return profile.clientHost();
    }

    @Override
    public int rebalanceTimeoutMs() {
        return profile.rebalanceTimeoutMs();
    }

    /// Returns whether the member must revoke partitions within its rebalance timeout. False for a
    /// classic member, which has a timer to rejoin instead, and for a static member that has left
    /// temporarily, to which only the session timeout applies.
    @Override
    public boolean isRevoking() {
        return current.state() == MemberState.UNREVOKED_PARTITIONS
                && epoch() != MemberEpochs.LEAVING_TEMPORARILY
                && !usesClassicProtocol();
    }
}
