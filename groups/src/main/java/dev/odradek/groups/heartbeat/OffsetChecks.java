package dev.odradek.groups.heartbeat;

import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.Group;
import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// Validates the member and epoch of an offset commit or fetch, for consumer and streams groups.
/// Each check returns [ErrorCode#NONE] if the request may proceed.
///
/// Source: Kafka 4.3.1 ConsumerGroup, StreamsGroup; KIP-1251.
public final class OffsetChecks {
    /// The first version of OffsetCommit that carries a member epoch.
    private static final int EPOCHS_SINCE_COMMIT_VERSION = 9;

    private OffsetChecks() {}

    /// @param member the member that the caller names, or null if it is not in the group
    public static ErrorCode checkCommit(
            Group group, ClaimedMember caller, @Nullable HeartbeatMember member) {
        boolean isStandalone = caller.generationOrEpoch() < 0 && group.isEmpty();
        if (isStandalone || (caller.inTransaction() && !caller.claimsMembership())) {
            return ErrorCode.NONE;
        }
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (!caller.inTransaction()
                && !member.usesClassicProtocol()
                && caller.apiVersion() < EPOCHS_SINCE_COMMIT_VERSION) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        return caller.generationOrEpoch() > member.epoch() ? stale(member) : ErrorCode.NONE;
    }

    /// Checks one partition of a commit with a stale epoch. The member may commit for a partition
    /// that it has owned since that epoch.
    ///
    /// @param assignedEpoch the epoch in which the partition was assigned to the member, or null if
    ///   the member does not own it
    public static ErrorCode checkStaleEpoch(
            ClaimedMember caller, HeartbeatMember member, @Nullable Integer assignedEpoch) {
        return assignedEpoch == null || caller.generationOrEpoch() < assignedEpoch
                ? stale(member)
                : ErrorCode.NONE;
    }

    /// @param member the member that the caller names, or null if it is not in the group
    public static ErrorCode checkFetch(ClaimedMember caller, @Nullable HeartbeatMember member) {
        if (caller.memberId() == null && caller.generationOrEpoch() < 0) {
            return ErrorCode.NONE;
        }
        if (member == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return caller.generationOrEpoch() == member.epoch() ? ErrorCode.NONE : stale(member);
    }

    private static ErrorCode stale(HeartbeatMember member) {
        return member.usesClassicProtocol()
                ? ErrorCode.ILLEGAL_GENERATION
                : ErrorCode.STALE_MEMBER_EPOCH;
    }
}
