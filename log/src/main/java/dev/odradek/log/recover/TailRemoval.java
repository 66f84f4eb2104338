package dev.odradek.log.recover;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates a segment at the place that recovery has chosen. If the removed bytes may be more than
/// an incomplete last write, they are first saved as a `.damaged` file; see [DamagedFiles].
record TailRemoval(RecoveryRequest request, DamagedFiles damagedFiles, Cut cut) {
    private static final Logger log = LoggerFactory.getLogger(TailRemoval.class);

    /// Logs the cut, and saves the bytes that it will remove.
    void prepare() throws IOException {
        long invalidBytes = cut.invalidBytes();
        if (invalidBytes == 0) {
            LogMoment.RECOVERY_FOUND_GAP.reach();
            log.error(
                    "Segment {} ends at offset {}, but the next segment starts at {}; truncating"
                            + " the log at the gap",
                    cut.file(),
                    cut.offset(),
                    cut.nextBaseOffset());
            return;
        }
        boolean wasFlushed = cut.offset() < request.recoveryPoint();
        if (cut.savesBytes()) {
            LogMoment.RECOVERY_SAVING_TAIL.reach();
            keepTail(wasFlushed);
        }
        if (wasFlushed) {
            log.error(
                    "Segment {} is corrupt at byte {} ({}). Truncating the log to offset"
                            + " {}, which is below the recovery point {}, so flushed"
                            + " records are lost",
                    cut.file(),
                    cut.position(),
                    cut.reason(),
                    cut.offset(),
                    request.recoveryPoint());
        } else {
            log.info(
                    "Truncating {} invalid bytes from segment {} at byte {} ({}); the log"
                            + " end offset is now {}",
                    invalidBytes,
                    cut.file(),
                    cut.position(),
                    cut.reason(),
                    cut.offset());
        }
    }

    void truncate(Segment segment) throws IOException {
        if (cut.invalidBytes() > 0) {
            SegmentRecovery.truncateUnindexed(segment);
        }
    }

    /// Copies the bytes that are about to be truncated to a `.damaged` file.
    ///
    /// @param isRequired whether recovery fails if the disk has no space for the copy. Otherwise
    ///   the bytes are then discarded
    private void keepTail(boolean isRequired) throws IOException {
        try {
            damagedFiles.copyTail(cut.file(), cut.position());
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            if (isRequired) {
                log.error(
                        "Segment {} is corrupt at byte {} ({}). Recovery needs {} free bytes to keep a copy of the rest",
                        cut.file(),
                        cut.position(),
                        cut.reason(),
                        cut.invalidBytes());
                throw e;
            }
            log.warn(
                    "Failed to keep the unflushed tail of {} because the disk is full, discarding it: {}",
                    cut.file(),
                    e.toString());
        }
    }
}
