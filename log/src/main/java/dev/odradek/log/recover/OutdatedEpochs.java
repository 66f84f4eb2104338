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

/// Detects and corrects a leader epoch checkpoint that is older than the log, as after that file
/// was restored from a backup.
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

    /// Whether the last batch below `offset` has a different leader epoch than
    /// `leader-epoch-checkpoint` has for its offset.
    ///
    /// @param isOneEnough false to require that the batch before it differs too. No CRC covers the
    ///   epoch in a batch header, so a single difference may be damage
    boolean isOutdatedBelow(long offset, boolean isOneEnough) throws IOException {
        return lastBelow(offset) instanceof Batch last
                && last.contradicts(checkpoint)
                && (isOneEnough || isOutdatedBelow(last.baseOffset(), true));
    }

    /// Whether the log's batches confirm the leader epochs `other`. Checks the last batch of the
    /// log, and the last batch before each epoch change in `other` or in the checkpoint.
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

    /// Rebuilds the leader epochs of the records below `untilOffset`. Keeps the checkpoint's
    /// entries up to the last segment that agrees with them, and reads the later epochs from the
    /// batch headers. If no local batch agrees, the epochs of remote records are unknown, and are
    /// left out.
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

    /// Returns the last batch that ends below `offset`, or null if there is none or damage makes it
    /// unreadable.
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
            // A damaged segment or index must not fail the startup. A fetch or the background scrub
            // of the segments reports it later.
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
