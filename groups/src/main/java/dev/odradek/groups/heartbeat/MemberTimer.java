package dev.odradek.groups.heartbeat;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.shard.TimerKey;

/// A deadline for one member. A member that misses it is removed from its group.
public record MemberTimer(GroupType type, Kind kind, String groupId, String memberId)
        implements TimerKey {
    /// The request that the coordinator waits for.
    public enum Kind {
        /// The next heartbeat.
        SESSION,
        /// The confirmation that partitions or tasks are revoked.
        REVOCATION,
        /// JoinGroup, from a classic member of a consumer group that must rejoin.
        JOIN,
        /// SyncGroup, from a classic member of a consumer group that has rejoined.
        SYNC
    }

    public static MemberTimer of(Kind kind, Group group, String memberId) {
        return new MemberTimer(group.type(), kind, group.groupId(), memberId);
    }

    /// Avoids the identity hash codes of enums, so that simulations replay exactly.
    @Override
    public int hashCode() {
        return 31 * (31 * groupId.hashCode() + memberId.hashCode()) + kind.ordinal();
    }
}
