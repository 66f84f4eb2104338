package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.RecoveryRules.Decision;
import dev.odradek.log.recover.RecoveryRules.Flushed;
import dev.odradek.log.recover.RecoveryRules.Following;
import dev.odradek.log.recover.RecoveryRules.Gap;
import dev.odradek.log.recover.RecoveryRules.InvalidBytes;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.verify.BatchInspection;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.SegmentVisitor;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Finds the place at which recovery must truncate a log. It scans the segments that a crash may
/// have left incomplete, in order, and lets [RecoveryRules] decide about invalid bytes and offset
/// gaps. It changes no file, so `odradek-verify.sh` runs it too.
///
/// It decides one segment at a time, so that recovery can index the segment in the same pass.
/// Unlike recovery, the tool does not clean up the directory first, so it does not complete an
/// interrupted swap of compacted segments, for example.
public final class CutSurvey {
    private final Disk disk;
    private final CrashWindow window;
    private final RecoveryCheck check;
    private final ScannedEpochs epochs;
    private boolean mayBeCompacted;
    // The offset after the batch or damaged range that was scanned last.
    private long endOffset;

    /// @param checkpointed the leader epochs from the checkpoint file, with which the scanned
    ///   batches are compared
    /// @param isCompacted whether the log is compacted, according to its config or the cleaner's
    ///   checkpoint
    public CutSurvey(
            Disk disk,
            CrashWindow window,
            RecoveryCheck check,
            LeaderEpochs checkpointed,
            boolean isCompacted) {
        this(
                disk,
                window,
                check,
                new ScannedEpochs(checkpointed, window.recoveryPoint()),
                isCompacted);
    }

    CutSurvey(
            Disk disk,
            CrashWindow window,
            RecoveryCheck check,
            ScannedEpochs epochs,
            boolean isCompacted) {
        this.disk = disk;
        this.window = window;
        this.check = check;
        this.epochs = epochs;
        this.mayBeCompacted = isCompacted;
    }

    CrashWindow window() {
        return window;
    }

    /// Returns a visitor for a flushed segment that is scanned only to rebuild its indexes. The
    /// visitor never truncates the log. It notes signs of compaction, which can explain offset gaps
    /// between later segments.
    ///
    /// @param readsEpochs whether to collect the leader epochs too, which requires that all later
    ///   segments are scanned as well
    SegmentVisitor observerOf(long baseOffset, boolean readsEpochs) {
        endOffset = baseOffset;
        return new SegmentVisitor() {
            @Override
            public void onBatch(BatchFileScan scan) throws IOException {
                observe(scan, baseOffset, readsEpochs);
            }

            @Override
            public void onDamage(DamagedRange range, @Nullable Header next) {
                endOffset = range.untilOffset();
            }
        };
    }

    private void observe(BatchFileScan scan, long baseOffset, boolean readsEpochs)
            throws IOException {
        RecordBatchView batch = scan.batch();
        boolean mayHaveGap =
                batch.magic() != BatchLayout.MAGIC
                        || batch.baseOffset() != endOffset
                        || batch.recordCount() != batch.lastOffsetDelta() + 1;
        mayBeCompacted |= mayHaveGap && baseOffset > window.sparseUpTo();
        endOffset = batch.nextOffset();
        if (readsEpochs) {
            epochs.onBatch(scan);
        }
    }

    /// Scans a segment, and returns the place in it at which the log must be truncated. Must be
    /// called for the segments in offset order.
    ///
    /// @param later the base offsets of the following segments
    /// @param kept receives the valid batches and the damaged ranges that stay in the log
    /// @return null if the whole segment and the following ones may stay
    public @Nullable Cut survey(
            DiskFile file, long baseOffset, Iterable<Long> later, SegmentVisitor kept)
            throws IOException {
        endOffset = baseOffset;
        var pass = new Pass(file, baseOffset, later, kept);
        new BatchInspection(pass.extent, pass).finish(file, chunkBytes(window.trust()));
        if (pass.cut == null
                && pass.nextBaseOffset != SegmentExtent.UNKNOWN_END
                && endOffset < pass.nextBaseOffset) {
            pass.onGap();
        }
        return pass.cut;
    }

    /// Whether two base offsets differ by more than the 32-bit relative offsets of a segment can
    /// span. A follower must roll at such an offset gap, so a gap between these segments is no sign
    /// of a loss.
    public static boolean isOversizedGap(long baseOffset, long nextBaseOffset) {
        return nextBaseOffset - baseOffset > Integer.MAX_VALUE;
    }

    /// Returns the number of bytes that a scan reads at a time. It is small after a crash of the
    /// process alone, because that scan needs little more than the batch headers.
    static int chunkBytes(Trust trust) {
        return trust == Trust.PAGE_CACHE
                ? BatchFileScan.LOOKUP_CHUNK_BYTES
                : BatchFileScan.SCAN_CHUNK_BYTES;
    }

    private final class Pass implements SegmentVisitor {
        private final long fileBytes;
        private final SegmentExtent extent;
        private final Iterable<Long> later;
        private final long nextBaseOffset;
        private final SegmentVisitor kept;
        private @Nullable Cut cut;

        Pass(DiskFile file, long baseOffset, Iterable<Long> later, SegmentVisitor kept)
                throws IOException {
            this.fileBytes = file.sizeBytes();
            this.extent =
                    SegmentExtent.of(file.path(), baseOffset, SegmentExtent.UNKNOWN_END, fileBytes);
            this.later = later;
            this.kept = kept;
            Iterator<Long> first = later.iterator();
            this.nextBaseOffset = first.hasNext() ? first.next() : SegmentExtent.UNKNOWN_END;
        }

        @Override
        public boolean trusts(RecordBatchView header, int position) {
            return kept.trusts(header, position);
        }

        @Override
        public @Nullable String problem(RecordBatchView batch, long expectedOffset) {
            return check.problem(batch, expectedOffset) instanceof String found
                    ? found
                    : kept.problem(batch, expectedOffset);
        }

        @Override
        public boolean isDone() {
            return cut != null;
        }

        @Override
        public void onBatch(BatchFileScan scan) throws IOException {
            // Take leader epochs from the batch headers only after a crash. No CRC covers that
            // field, so the checkpoint of a clean shutdown is more reliable.
            observe(scan, extent.baseOffset(), window.trust() != Trust.CLEAN_STOP);
            kept.onBatch(scan);
        }

        @Override
        public void onDamage(DamagedRange range, @Nullable Header next) throws IOException {
            // An interrupted write can explain any invalid bytes after a power failure. A crash of
            // the process alone leaves at most the beginning of a batch, or the batch of a failed
            // append.
            boolean mayBeTorn =
                    window.trust() == Trust.FLUSHED
                            || range.problem().equals(DamagedRange.INCOMPLETE_BATCH)
                            || range.problem().equals(DamagedRange.EXHAUSTED_OFFSETS);
            boolean isLong = fileBytes - range.fromPosition() > BatchFileScan.DAMAGE_BYTES_MAX;
            Following following = following(next);
            Decision decision =
                    RecoveryRules.decide(
                            new InvalidBytes(flushedBefore(next), following, mayBeTorn, isLong));
            if (decision == Decision.KEEP_AS_DAMAGED) {
                kept.onDamage(range, next);
                endOffset = range.untilOffset();
            } else {
                cutAt(range.fromPosition(), range.problem(), decision, following);
            }
        }

        /// Decides whether an offset gap between this segment and the next truncates the log. A
        /// power failure can lose whole batches at the end of one file yet keep a later file, whose
        /// records then do not continue the log.
        void onGap() throws IOException {
            boolean isOversized = isOversizedGap(extent.baseOffset(), nextBaseOffset);
            Decision decision =
                    RecoveryRules.decide(
                            new Gap(
                                    check.isContiguous() || window.wasContiguous(nextBaseOffset),
                                    mayBeCompacted || isOversized));
            if (decision != Decision.KEEP) {
                String reason = "the next segment starts at offset " + nextBaseOffset;
                cutAt(extent.sizeBytes(), reason, decision, following(null));
            }
        }

        private void cutAt(int position, String reason, Decision decision, Following following) {
            cut =
                    new Cut(
                            extent.file(SegmentFiles.Kind.LOG),
                            position,
                            fileBytes - position,
                            endOffset,
                            reason,
                            nextBaseOffset,
                            decision == Decision.CUT_AND_SAVE,
                            following != Following.NOTHING);
        }

        private Flushed flushedBefore(@Nullable Header next) {
            if (next != null && next.baseOffset() <= window.recoveryPoint()) {
                return Flushed.ALL;
            }
            return endOffset < window.recoveryPoint() ? Flushed.FIRST : Flushed.NONE;
        }

        private Following following(@Nullable Header next) throws IOException {
            if (next != null) {
                return check.keepsDamage() && epochs.agreesWith(next)
                        ? Following.REPAIRABLE_RECORDS
                        : Following.RECORDS;
            }
            for (long baseOffset : later) {
                if (disk.sizeBytes(
                                SegmentFiles.path(
                                        extent.directory(), baseOffset, SegmentFiles.Kind.LOG))
                        > 0) {
                    return Following.RECORDS;
                }
            }
            return Following.NOTHING;
        }
    }
}
