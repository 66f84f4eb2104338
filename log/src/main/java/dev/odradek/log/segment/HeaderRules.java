package dev.odradek.log.segment;

import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.BatchFileScan.Header;
import org.jspecify.annotations.Nullable;

/// Judges the base offset and the leader epoch of a batch. No CRC covers them, so they are compared
/// with those of its neighbors.
public final class HeaderRules {
    private HeaderRules() {}

    /// The explanation of a gap in the offsets before a batch.
    public enum GapCause {
        /// Nothing contradicts the batch, so earlier ones were compacted or are damaged.
        REMOVED_BATCHES,
        /// Without the gap, the following batch would continue this one exactly.
        WRONG_OFFSET,
        /// The batch overlaps the following one, and either may be wrong.
        DISPUTED
    }

    /// @param expected the offset after the previous batch
    /// @param following the base offset of the following batch
    public static GapCause explainGap(
            long expected, long baseOffset, long nextOffset, long following) {
        long withoutGap = expected + nextOffset - baseOffset;
        if (following == withoutGap) {
            return GapCause.WRONG_OFFSET;
        }
        // A torn write of the following batch must not discredit this one.
        return following > withoutGap && following < nextOffset
                ? GapCause.DISPUTED
                : GapCause.REMOVED_BATCHES;
    }

    /// Whether `found` consists of the low bytes of `implied`, as after zeros that end within the
    /// field.
    static boolean isZeroed(long found, long implied) {
        int zeroBits = Long.numberOfLeadingZeros(found) / Byte.SIZE * Byte.SIZE;
        return implied > found && (found == 0 || (implied - found) << zeroBits == 0);
    }

    /// Whether the epochs before and after a batch are in order, but its own is not between them.
    public static boolean isOutlier(int before, int epoch, int after) {
        return before <= after && (epoch < before || epoch > after);
    }

    /// Whether the checkpoint has another epoch for `offset`.
    public static boolean contradicts(LeaderEpochs checkpoint, long offset, int epoch) {
        int checkpointed = checkpoint.epochForOffset(offset);
        return checkpointed >= 0 && checkpointed != epoch;
    }

    /// Whether the checkpoint outweighs the epoch of a batch. It has no checksum either, so at
    /// least one neighbor must agree with it, and none may disagree.
    ///
    /// @param expected the offset after the previous batch
    /// @param previous the epoch of that batch, or null if there is none
    /// @param nextOffset the offset after `batch`
    public static boolean hasWrongEpoch(
            LeaderEpochs checkpoint,
            long expected,
            @Nullable Integer previous,
            Header batch,
            long nextOffset,
            @Nullable Header following) {
        int checkpointed = checkpoint.epochForOffset(batch.baseOffset());
        int before = checkpoint.epochForOffset(expected - 1);
        return checkpointed >= 0
                && isOutlier(
                        before < 0 ? checkpointed : before,
                        batch.leaderEpoch(),
                        checkpoint.epochForOffset(nextOffset))
                && (previous != null || following != null)
                && (previous == null || !contradicts(checkpoint, expected - 1, previous))
                && (following == null
                        || following.leaderEpoch()
                                == checkpoint.epochForOffset(following.baseOffset()));
    }
}
