package dev.odradek.log.recover;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.HeaderRules;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Detects and corrects a leader epoch checkpoint from an earlier time, as from a backup.
///
/// Two logs that have the same epoch at an offset are equal up to there. So a checkpoint that was
/// once correct, and that agrees with one batch, is correct for all earlier batches. The check
/// therefore reads only the last batch that recovery has not scanned.
///
/// @param segments the opened segments of the log
record OutdatedEpochs(LeaderEpochs checkpoint, List<Segment> segments) {
    /// The offsets and the leader epoch of a stored batch.
    private record Batch(long baseOffset, long lastOffset, int epoch) {
        boolean contradicts(LeaderEpochs epochs) {
            return epoch >= 0 && HeaderRules.contradicts(epochs, lastOffset, epoch);
        }
    }

    /// Whether the batches just below `offset` contradict the checkpoint.
    ///
    /// @param isOneEnough false to require two batches, because no CRC covers the epoch of one
    boolean isOutdatedBelow(long offset, boolean isOneEnough) throws IOException {
        return lastBelow(offset) instanceof Batch last
                && last.contradicts(checkpoint)
                && (isOneEnough || isOutdatedBelow(last.baseOffset(), true));
    }

    /// Whether `other` agrees with the batches at the end of each of its epochs and the
    /// checkpoint's.
    boolean confirms(LeaderEpochs other, long endOffset) throws IOException {
        for (LeaderEpochs epochs : List.of(other, checkpoint)) {
            for (EpochEntry entry : epochs.entries()) {
                if (lastBelow(entry.startOffset()) instanceof Batch last
                        && last.contradicts(other)) {
                    return false;
                }
            }
        }
        return lastBelow(endOffset) instanceof Batch last && !last.contradicts(other);
    }

    /// Returns the epochs of the records below `untilOffset`. Reads the batch headers after the
    /// last segment that agrees with the checkpoint. If no local batch does, the epochs of remote
    /// records are unknown, and are left out.
    LeaderEpochs rebuild(long startOffset, long untilOffset) throws IOException {
        long fromOffset = startOffset;
        LeaderEpochs confirmed = LeaderEpochs.EMPTY;
        for (Segment segment : segments.reversed()) {
            if (segment.baseOffset() < untilOffset
                    && lastBelow(segment.baseOffset()) instanceof Batch last
                    && !last.contradicts(checkpoint)) {
                fromOffset = segment.baseOffset();
                confirmed = checkpoint.truncateFromEnd(last.lastOffset() + 1);
                break;
            }
        }
        LeaderEpochs read = EarlierEpochs.read(fromOffset, untilOffset, segments);
        if (read.earliest() instanceof EpochEntry first
                && checkpoint.epochForOffset(first.startOffset()) == first.epoch()) {
            confirmed = checkpoint.truncateFromEnd(first.startOffset() + 1);
        }
        return confirmed.followedBy(read);
    }

    /// Returns the last batch that ends below `offset`, or null if there is none or damage hides
    /// it.
    private @Nullable Batch lastBelow(long offset) throws IOException {
        try {
            for (Segment segment : segments.reversed()) {
                if (segment.baseOffset() < offset && segment.sizeBytes() > 0) {
                    int until = (int) segment.positionOf(offset);
                    if (until > 0) {
                        return lastBefore(segment, until);
                    }
                }
            }
            return null;
        } catch (DamagedSegmentException | CorruptIndexException _) {
            // Reads and the scrub report the damage, which must not fail the startup.
            return null;
        }
    }

    private static @Nullable Batch lastBefore(Segment segment, int until) throws IOException {
        FileLease lease = segment.file().lease();
        try {
            if (!(segment.findLast(lease, 0, until) instanceof BatchPosition last)) {
                return null;
            }
            try (BatchFileScan scan =
                    segment.scan(lease, last.position(), until, BatchFileScan.LOOKUP_CHUNK_BYTES)) {
                return scan.next()
                        ? new Batch(
                                last.baseOffset(),
                                last.lastOffset(),
                                scan.batch().partitionLeaderEpoch())
                        : null;
            }
        } finally {
            lease.release();
        }
    }
}
