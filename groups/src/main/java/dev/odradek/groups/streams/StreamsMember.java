package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.HeartbeatMember;
import dev.odradek.groups.heartbeat.MemberEpochs;

/// A member of a streams group: one thread of a Streams client.
record StreamsMember(String memberId, StreamsMemberProfile profile, CurrentTasks current)
        implements HeartbeatMember {
    static StreamsMember unknown(String memberId) {
        return new StreamsMember(memberId, StreamsMemberProfile.UNKNOWN, CurrentTasks.EMPTY);
    }

    /// Returns the member that takes the place of this static member, with all its tasks.
    StreamsMember successor(String newMemberId) {
        return new StreamsMember(
                newMemberId,
                profile,
                new CurrentTasks(
                        MemberEpochs.JOINING,
                        MemberEpochs.JOINING,
                        current.state(),
                        current.assigned(),
                        current.revoking()));
    }

    boolean hasLeftTemporarily() {
        return epoch() == MemberEpochs.LEAVING_TEMPORARILY;
    }

    StreamsMember with(StreamsMemberProfile newProfile) {
        return new StreamsMember(memberId, newProfile, current);
    }

    StreamsMember with(CurrentTasks newCurrent) {
        return new StreamsMember(memberId, profile, newCurrent);
    }

    @Override
    public int epoch() {
        return current.epoch();
    }

    String processId() {
        return profile.processId();
    }

    @Override
    public String clientHost() {
        return profile.clientHost();
    }

    @Override
    public int rebalanceTimeoutMs() {
        return profile.rebalanceTimeoutMs();
    }

    @Override
    public boolean isRevoking() {
        return current.state() == StreamsMemberState.UNREVOKED_TASKS;
    }
}
