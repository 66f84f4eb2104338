package dev.odradek.groups.classic;

import dev.odradek.groups.shard.TimerKey;

/// The timers of a classic group.
public sealed interface ClassicTimer extends TimerKey {
    String groupId();

    /// The session timeout of a member, or the deadline for a pending member to rejoin with its new
    /// ID.
    record Session(String groupId, String memberId) implements ClassicTimer {}

    /// The deadline of the join phase.
    record Join(String groupId) implements ClassicTimer {}

    /// The deadline for all members of a generation to send SyncGroup.
    record Sync(String groupId) implements ClassicTimer {}
}
