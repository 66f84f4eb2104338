package dev.odradek.log.recover;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import org.jspecify.annotations.Nullable;

/// Determines the start offset of a log that is being opened. One that is too high would delete the
/// records before it on all replicas. One that is behind loses nothing: the leader, or the expiry
/// of remote segments, advances it again.
///
/// | log | start offset, unless its [Mark#LOG_START] is higher |
/// | --- | --- |
/// | not tiered | the stored offset, but at least that of the first segment |
/// | tiered, and in the checkpoint | the stored offset |
/// | tiered, with its leader epochs | that of the first epoch, but at most that of the first segment |
/// | tiered, with neither | 0, until the leader or the remote log metadata shows a later one |
///
/// The checkpoint omits a log that was not tiered when it was written. Kafka then assumes offset 0,
/// but leader epochs are cut only at the log start offset, so they reach back at least that far.
/// Source: Kafka 4.4.0 LogLoader.
///
/// @param isListed whether the checkpoint lists the log, or the manifest shows remote records
/// @param stored from the checkpoint and the manifest, or 0
/// @param marked [Mark#NONE] if the log has no mark
public record LogStart(boolean isTiered, boolean isListed, long stored, long marked) {
    /// For a log without checkpoints and remote records.
    public static final LogStart FIRST_SEGMENT = new LogStart(false, false, 0, Mark.NONE);

    /// Prefers the manifest, which has a checksum, to a checkpoint that is lost or would delete
    /// more.
    ///
    /// @param checkpointed null if the checkpoint does not list the log
    /// @param summary the log at the last clean shutdown, or null
    public static LogStart of(
            boolean isTiered, @Nullable Long checkpointed, @Nullable LogSummary summary) {
        long stored = 0;
        if (checkpointed != null) {
            stored =
                    summary == null
                            ? checkpointed
                            : Math.min(checkpointed, summary.logStartOffset());
        } else if (summary != null
                && summary.logStartOffset() != summary.segments().getFirst().baseOffset()) {
            // As in Kafka, a log that started with its first segment serves older ones that are put
            // back.
            stored = summary.logStartOffset();
        }
        // The leader epochs may have been rebuilt from the local segments alone.
        boolean hadRemoteRecords =
                summary != null
                        && summary.logStartOffset() < summary.segments().getFirst().baseOffset();
        return new LogStart(
                isTiered, checkpointed != null || hadRemoteRecords, Math.max(0, stored), Mark.NONE);
    }

    LogStart withMark(long offset) {
        return new LogStart(isTiered, isListed, stored, offset);
    }

    /// Returns the offset below which the records are known to be deleted.
    long recorded() {
        return Math.max(stored, marked);
    }

    /// Discards the [#recorded] offset if it must be wrong. Only a log that has lost its tail can
    /// end below its start.
    LogStart checkedAgainst(long endOffset, boolean hasItsTail) {
        return hasItsTail && recorded() > endOffset
                ? new LogStart(isTiered, isListed, 0, Mark.NONE)
                : this;
    }

    /// @param firstBaseOffset that of the first local segment
    /// @param epochs null if their checkpoint is lost
    long offset(long firstBaseOffset, @Nullable LeaderEpochs epochs) {
        long offset;
        if (!isTiered) {
            offset = Math.max(stored, firstBaseOffset);
        } else if (isListed) {
            offset = stored;
        } else if (epochs != null) {
            offset =
                    epochs.earliest() instanceof EpochEntry earliest
                            ? Math.min(earliest.startOffset(), firstBaseOffset)
                            : firstBaseOffset;
        } else {
            offset = 0;
        }
        return Math.max(offset, marked);
    }

    /// Whether the checkpoint alone determines the offset, however many local segments exist.
    boolean isFromCheckpoint() {
        return isTiered && isListed;
    }

    /// Whether the leader epochs determine the offset.
    boolean isFromEpochs() {
        return isTiered && !isListed;
    }
}
