package dev.odradek.log.recover;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import org.jspecify.annotations.Nullable;

/// Determines the log start offset of a log that is being opened. An offset that is too high would
/// delete the records before it on all replicas. An offset that is too low loses nothing: the
/// leader, or the expiry of remote segments, advances it again.
///
/// | log | log start offset, unless `marked` is higher |
/// | --- | --- |
/// | not tiered | `stored`, but at least the base offset of the first segment |
/// | tiered, and listed in `log-start-offset-checkpoint` | `stored` |
/// | tiered, not listed, with a leader epoch checkpoint | the start of the first epoch, but at most the base offset of the first segment |
/// | tiered, with neither checkpoint | 0, until the leader or the remote log metadata shows a later one |
///
/// `log-start-offset-checkpoint` omits a log that was not tiered when it was written. Kafka then
/// assumes offset 0, but leader epochs are removed only below the log start offset, so they reach
/// back at least that far. Source: Kafka 4.4.0 LogLoader.
///
/// @param isListed whether that checkpoint lists the log, or the [LogManifest] of the last clean
///   shutdown shows remote records
/// @param stored the log start offset from that checkpoint and the manifest, or 0
/// @param marked the offset of the [Mark#LOG_START] file, which replaces the checkpoint while the
///   disk is full, or [Mark#NONE]
public record LogStart(boolean isTiered, boolean isListed, long stored, long marked) {
    /// Takes the first segment's base offset as the log start offset. For a log that has neither
    /// checkpoints nor remote records.
    public static final LogStart FIRST_SEGMENT = new LogStart(false, false, 0, Mark.NONE);

    /// Combines the log start offset from the checkpoint with the one that the last clean shutdown
    /// recorded in the [LogManifest]. The manifest has a checksum, so it is preferred if the
    /// checkpoint is lost or has a higher offset.
    ///
    /// @param checkpointed the offset in `log-start-offset-checkpoint`, or null if that does not
    ///   list the log
    /// @param summary the log's entry in the manifest, or null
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
            // Use the log start offset of the last clean shutdown only if it differed from the
            // first segment's base offset. Otherwise it would hide older segments that an operator
            // has restored, which Kafka serves.
            stored = summary.logStartOffset();
        }
        // If the log had remote records at the last clean shutdown, prefer its start offset of that
        // time to the start of the first leader epoch: the epochs may have been rebuilt from the
        // local segments alone.
        boolean hadRemoteRecords =
                summary != null
                        && summary.logStartOffset() < summary.segments().getFirst().baseOffset();
        return new LogStart(
                isTiered, checkpointed != null || hadRemoteRecords, Math.max(0, stored), Mark.NONE);
    }

    LogStart withMark(long offset) {
        return new LogStart(isTiered, isListed, stored, offset);
    }

    /// Returns the highest log start offset that is stored on disk. The records below it are known
    /// to be deleted.
    long recorded() {
        return Math.max(stored, marked);
    }

    /// Returns a copy without the stored log start offset if that is above the log end offset
    /// although the log is complete. The offset must then be wrong, because only a log that has
    /// lost its newest records can end below its start.
    ///
    /// @param hasItsTail whether the log is known to still have its newest records
    LogStart checkedAgainst(long endOffset, boolean hasItsTail) {
        return hasItsTail && recorded() > endOffset
                ? new LogStart(isTiered, isListed, 0, Mark.NONE)
                : this;
    }

    /// Returns the log start offset to use; the class comment lists the cases.
    ///
    /// @param firstBaseOffset the base offset of the first local segment
    /// @param epochs the leader epochs, or null if their checkpoint is lost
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

    /// Whether the log start offset is taken from `log-start-offset-checkpoint` alone, regardless
    /// of the local segments. This applies to a tiered log that the checkpoint lists.
    boolean isFromCheckpoint() {
        return isTiered && isListed;
    }

    /// Whether the log start offset is derived from the first leader epoch. This applies to a
    /// tiered log that has no checkpointed start offset.
    boolean isFromEpochs() {
        return isTiered && !isListed;
    }
}
