package dev.odradek.groups.offsets;

import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.OffsetCommitValue;

/// The committed offset of a group for one partition.
///
/// @param offset the offset of the next record to read
/// @param leaderEpoch the leader epoch of the last record read, or -1
/// @param metadata client-supplied metadata; never null
/// @param expiresAtMs the wall-clock expiration time if a commit of version 2 to 4 set a retention
///   time, otherwise -1
/// @param topicId [Uuid#ZERO] if the commit carried no topic ID
/// @param recordOffset the offset of the commit record in the log
/// @param isCopy whether the offset has the origin [OffsetOrigin#COPY]
public record CommittedOffset(
        long offset,
        int leaderEpoch,
        String metadata,
        long committedAtMs,
        long expiresAtMs,
        Uuid topicId,
        long recordOffset,
        boolean isCopy) {
    static final long NEVER = -1;

    /// Returns whether the offset may have been committed for the topic with this ID. Offsets
    /// without a topic ID match every topic.
    boolean matches(Uuid id) {
        return topicId.isZero() || topicId.equals(id);
    }

    static CommittedOffset of(OffsetCommitValue value, long recordOffset) {
        return new CommittedOffset(
                value.offset(),
                value.leaderEpoch(),
                // Nearly all offsets can share one string.
                value.metadata().isEmpty() ? "" : value.metadata(),
                value.commitTimestamp(),
                value.expireTimestamp(),
                value.topicId(),
                recordOffset,
                OffsetOrigin.find(value.unknownTaggedFields()) == OffsetOrigin.COPY);
    }
}
