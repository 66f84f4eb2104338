package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentRecovery;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens and recovers a partition directory.
///
/// After a clean shutdown the segments are not scanned, and only missing or invalid indexes are
/// rebuilt. After an unclean shutdown, the segment that contains the recovery point and all later
/// segments are scanned from their first byte. Every CRC is verified; the indexes, producer state
/// and leader epochs are rebuilt; and the log is truncated at the first invalid byte that an
/// interrupted write may have left; see [RecoveryRules]. Other damage stays in place until it is
/// repaired from another replica, and reads of it fail; see also [LostRecords].
///
/// If only the process crashed and the kernel kept running, only the last segment is scanned, and
/// mostly its batch headers, except at the tail; see [Trust#PAGE_CACHE]. The leader epochs are read
/// from all batch headers after the recovery point, because only a flush writes their checkpoint.
///
/// Source: Kafka 4.3.1 LogLoader, LogSegment.recover.
public final class LogRecovery {
    private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

    private final RecoveryRequest request;
    private final RecoveryCheck check;
    private final LostRecords lost;
    private final DamagedFiles damagedFiles;
    private final RecoveryPlan plan;
    private final Trust trust;
    private LogStart start;

    private final Disk disk;
    private final Path directory;
    private final ProducerStates producers;
    private final List<Segment> segments = new ArrayList<>();
    private final RecoveredEpochs epochs;
    private @Nullable Segment lastScanned;
    // The end offset of the last segment if it was opened without a scan, otherwise -1.
    private long trustedEndOffset = -1;
    private long scannedBytes;
    private long truncatedBytes;

    private LogRecovery(
            RecoveryRequest request,
            RecoveryCheck check,
            RecoveryPlan plan,
            LostRecords lost,
            RecoveredEpochs epochs) {
        this.check = check;
        this.request = request;
        this.plan = plan;
        this.trust = plan.window().trust();
        this.start = plan.start();
        this.disk = request.handles().disk();
        this.directory = request.directory();
        this.lost = lost;
        this.damagedFiles = new DamagedFiles(disk, directory, request.nowMs());
        this.epochs = epochs;
        this.producers = new ProducerStates(disk, directory, request.producers());
    }

    /// Opens and recovers the log in the partition directory that `request` names.
    ///
    /// @param summary the state of the log that the last clean shutdown recorded, or null
    public static RecoveredLog open(
            RecoveryRequest request, @Nullable LogSummary summary, RecoveryCheck check)
            throws IOException {
        var lost = new LostRecords(request, summary);
        var epochs = new RecoveredEpochs(request, summary);
        RecoveryPlan plan = RecoveryPlan.prepare(request, lost, epochs);
        var recovery = new LogRecovery(request, check, plan, lost, epochs);
        // The logs that load at the same time share the budget.
        recovery.producers.setCharged(true);
        try {
            return recovery.run();
        } finally {
            recovery.producers.setCharged(false);
        }
    }

    /// Returns the empty log of a newly created directory, without reading it.
    public static RecoveredLog fresh(RecoveryRequest request) {
        var producers =
                new ProducerStates(
                        request.handles().disk(), request.directory(), request.producers());
        Segment empty = request.newSegment(0);
        empty.file().createLater();
        return new RecoveredLog(
                List.of(empty), producers, LeaderEpochs.EMPTY, 0, 0, 0, 0, 0, false);
    }

    private RecoveredLog run() throws IOException {
        if (plan.hasLostEnd()) {
            // Count the missing newest segments as one truncated byte. Their size is unknown, and
            // any count above 0 tells the caller that records were lost.
            truncatedBytes++;
        }
        producers.snapshots().addAll(plan.files().snapshots());

        boolean scanned = plan.scans();
        openSegments(new ArrayList<>(plan.segments()), plan.window(), plan.scanFromOffset());
        long endOffset = settleEnd();
        long startOffset = start.offset(segments.getFirst().baseOffset(), epochs.ifCheckpointed());
        LeaderEpochs finalEpochs = epochs.finish(segments, startOffset, endOffset);
        finishProducers(startOffset, endOffset, scanned);
        ReplayMark.load(plan.files().fileNames(), segments);
        for (Segment segment : segments.subList(0, segments.size() - 1)) {
            segment.seal();
        }

        boolean isDurable = (scanned && makeDurable(endOffset)) || trust == Trust.CLEAN_STOP;
        lost.limitInventory(segments);
        if (plan.wasTruncating()) {
            LogMoment.RECOVERY_FINISHING_TRUNCATION.reach();
            new Marks(disk, directory).clear(Mark.TRUNCATING);
        }
        return new RecoveredLog(
                List.copyOf(segments),
                producers,
                finalEpochs,
                startOffset,
                endOffset,
                isDurable ? endOffset : Math.min(request.recoveryPoint(), endOffset),
                scannedBytes,
                truncatedBytes,
                isDurable);
    }

    /// Opens the segments in offset order, and stops if the log is truncated in one of them.
    ///
    /// @param untrustedOffset the segment that contains this offset and all later ones are scanned;
    ///   `Long.MAX_VALUE` to scan none
    private void openSegments(List<Segment> found, CrashWindow window, long untrustedOffset)
            throws IOException {
        var indexer = new SegmentIndexer(request, trust, producers);
        var survey = new CutSurvey(disk, window, check, epochs.scanned(), request.compacted());
        var outdated = new OutdatedSegments(request, damagedFiles);
        boolean isCut = false;
        for (int i = 0; i < found.size() && !isCut; i++) {
            Segment segment = found.get(i);
            List<Segment> later = found.subList(i + 1, found.size());
            if (later.isEmpty()) {
                openLast(indexer, survey, segment, untrustedOffset == Long.MAX_VALUE);
            } else {
                String indexProblem = openIndexes(segment, false);
                if (check.keepsDamage()) {
                    outdated.setAsideAfter(segment, indexProblem == null, later);
                }
                long nextBaseOffset = later.getFirst().baseOffset();
                if (nextBaseOffset <= untrustedOffset) {
                    openTrusted(indexer, survey, segment, nextBaseOffset, indexProblem);
                } else if (check.keepsDamage() && !window.contains(nextBaseOffset)) {
                    rebuild(indexer, survey, segment, nextBaseOffset, true);
                } else {
                    isCut = recover(indexer, survey, segment, later);
                }
            }
            segments.add(segment);
        }
        truncatedBytes += indexer.skippedBytes();
    }

    /// Returns the log end offset, and resolves the conflict if the stored log start offset is
    /// higher. If the log cannot have lost its newest records, that start offset is wrong and is
    /// ignored. Otherwise all segments are removed, and the log restarts there.
    private long settleEnd() throws IOException {
        long endOffset = readEndOffset();
        check.atEnd(endOffset);
        long recorded = start.recorded();
        boolean hasItsTail =
                trust != Trust.FLUSHED
                        && truncatedBytes == 0
                        && request.recoveryPoint() > 0
                        && endOffset >= request.recoveryPoint();
        start = start.checkedAgainst(endOffset, hasItsTail);
        if (start.recorded() != recorded) {
            log.error(
                    "Ignoring the checkpointed log start offset {} of {}, which is beyond its log end offset {}. Records that were deleted with DeleteRecords may have to be deleted again",
                    recorded,
                    directory,
                    endOffset);
        }
        if (endOffset >= start.recorded()) {
            return endOffset;
        }
        if (!segments.isEmpty()) {
            LogMoment.RECOVERY_RESTARTING_LOG.reach();
            request.beforeRepair().onRepair();
            log.warn(
                    "Deleting all segments of {} because its log end offset {} is below its log start offset {}",
                    directory,
                    endOffset,
                    recorded);
        }
        return startOver(recorded);
    }

    /// Opens and checks the existing indexes of a segment.
    ///
    /// @return the reason why the indexes must be rebuilt, or null if they are valid
    private @Nullable String openIndexes(Segment segment, boolean isLast) throws IOException {
        try {
            SegmentRecovery.open(segment);
            lost.checkIndexes(segment);
            if (isLast) {
                segment.offsetIndex().loadTail();
                long endOffset = segment.readNextOffset();
                if (endOffset < segment.baseOffset() || endOffset > lost.offsetBound(segment)) {
                    return "the segment cannot end at offset " + endOffset;
                }
                trustedEndOffset = endOffset;
            }
            return null;
        } catch (CorruptIndexException | NoSuchFileException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void openTrusted(
            SegmentIndexer indexer,
            CutSurvey survey,
            Segment segment,
            long nextBaseOffset,
            @Nullable String indexProblem)
            throws IOException {
        if (indexProblem != null) {
            logRebuild(segment, indexProblem);
            rebuild(indexer, survey, segment, nextBaseOffset, false);
            segment.indexes().write();
        }
        if (request.trust() == Trust.PAGE_CACHE && nextBaseOffset > request.recoveryPoint()) {
            epochs.readUnflushed(segment, nextBaseOffset);
        }
    }

    /// Opens the active segment. It is scanned if `isTrusted` is false, as after a crash, or if its
    /// indexes are invalid. The scan truncates invalid bytes at its end, where new batches will be
    /// appended.
    private void openLast(
            SegmentIndexer indexer, CutSurvey survey, Segment segment, boolean isTrusted)
            throws IOException {
        if (!isTrusted) {
            recover(indexer, survey, segment, List.of());
        } else if (openIndexes(segment, true) instanceof String problem) {
            logRebuild(segment, problem);
            recover(indexer, survey, segment, List.of());
            segment.indexes().write();
        }
    }

    private static void logRebuild(Segment segment, String problem) {
        log.warn(
                "Found a missing or corrupt index for segment {}, rebuilding index files: {}",
                segment.logFile(),
                problem);
    }

    /// Scans a segment and rebuilds its indexes. Truncates the log if [RecoveryRules] says so for
    /// invalid bytes in the segment, or for an offset gap after it.
    ///
    /// @param later the following segments
    /// @return whether the log was truncated, which also removes the following segments
    private boolean recover(
            SegmentIndexer indexer, CutSurvey survey, Segment segment, List<Segment> later)
            throws IOException {
        startScan(segment);
        producers.snapshot(trust == Trust.FLUSHED);
        SegmentRecovery.startRebuild(segment, !later.isEmpty());
        Cut cut = indexer.indexUntilCut(segment, lost.offsetBound(segment), survey, later);
        scannedBytes += segment.sizeBytes();
        if (cut != null) {
            check.beforeCut(cut);
            truncatedBytes += cut.invalidBytes();
            var removal = new TailRemoval(request, damagedFiles, cut);
            removal.prepare();
            // The log shrinks from its end. If recovery is interrupted, a cut segment before later
            // ones would pass for the work of the cleaner.
            dropSegments(later.reversed(), true);
            LogMoment.RECOVERY_CUT_LOG.reach();
            removal.truncate(segment);
        }
        segment.transactionIndex().releaseReserved();
        if (!later.isEmpty()) {
            SegmentRecovery.commitRebuild(segment);
        }
        return cut != null;
    }

    /// Rebuilds the indexes of a flushed, closed segment. Damaged bytes are skipped and stay in the
    /// file; the log is never truncated here.
    ///
    /// @param readsEpochs whether to collect the leader epochs too, which requires that all later
    ///   segments are scanned as well
    private void rebuild(
            SegmentIndexer indexer,
            CutSurvey survey,
            Segment segment,
            long nextBaseOffset,
            boolean readsEpochs)
            throws IOException {
        lost.markIfShortened(segment, nextBaseOffset, survey.window());
        boolean hasAbortIndex = lost.hasAbortIndex(segment);
        // Keep the scan from deleting the producer snapshots at and after this segment's end
        // offset. They include the batches that damage has since made unreadable.
        List<Long> laterSnapshots = producers.snapshots().setAsideFrom(nextBaseOffset);
        // If the following segments were lost together with their producer snapshots, keep the
        // snapshots from the next existing segment on: only they include the lost batches.
        List<Long> afterLoss = producers.snapshots().setAsideFrom(lost.skipLost(nextBaseOffset));
        startScan(segment);
        producers.snapshots().addAll(afterLoss);
        SegmentRecovery.startRebuild(segment, true);
        indexer.indexAroundDamage(
                segment,
                nextBaseOffset,
                survey.observerOf(segment.baseOffset(), readsEpochs),
                () ->
                        !laterSnapshots.isEmpty()
                                && (hasAbortIndex || !producers.hasOpenTransactions()));
        scannedBytes += segment.sizeBytes();

        LogMoment.RECOVERY_REBUILT_INDEXES.reach();
        SegmentRecovery.commitRebuild(segment);
        if (!laterSnapshots.isEmpty()) {
            producers.snapshots().addAll(laterSnapshots);
            lastScanned = null;
        }
    }

    private void startScan(Segment segment) throws IOException {
        request.beforeRepair().onRepair();
        rebuildProducersTo(segment.baseOffset());
        producers.endOffset(segment.baseOffset());
        lastScanned = segment;
    }

    /// Rebuilds the producer state as of `offset`.
    private void rebuildProducersTo(long offset) throws IOException {
        boolean nothingToReplay = offset == 0 && producers.snapshots().isEmpty();
        boolean upToDate = !segments.isEmpty() && segments.getLast().equals(lastScanned);
        if (nothingToReplay || upToDate) {
            return;
        }
        // Ignore producer snapshots from before the first segment, because the records between such
        // a snapshot and that segment can no longer be replayed.
        long first = segments.isEmpty() ? offset : segments.getFirst().baseOffset();
        producers.reload(Math.max(start.recorded(), first - 1), offset, request.nowMs());
        var replay = new ProducerReplay(producers);
        replay.replayTo(segments, offset);
        scannedBytes += replay.readBytes();
    }

    private long readEndOffset() throws IOException {
        if (endsWithUnusedSegment()) {
            return segments.get(segments.size() - 2).readNextOffset();
        }
        if (trustedEndOffset >= 0 || segments.isEmpty()) {
            return trustedEndOffset;
        }
        return segments.getLast().readNextOffset();
    }

    /// Whether the last segment was rolled for a batch after an oversized offset gap, but has not
    /// received it. The log must then end before the gap, which no follower could cross.
    private boolean endsWithUnusedSegment() {
        if (segments.size() < 2 || segments.getLast().sizeBytes() > 0) {
            return false;
        }
        Segment previous = segments.get(segments.size() - 2);
        long baseOffset = segments.getLast().baseOffset();
        return CutSurvey.isOversizedGap(previous.baseOffset(), baseOffset)
                && !previous.isDamaged()
                && Math.max(request.recoveryPoint(), start.recorded()) < baseOffset
                && !lost.wasFlushedUpTo(baseOffset);
    }

    private long startOver(long offset) throws IOException {
        boolean wasEmpty = segments.isEmpty();
        dropSegments(segments, trust != Trust.FLUSHED);
        segments.clear();
        Segment empty = request.newSegment(offset);
        if (wasEmpty && offset == 0) {
            empty.file().createLater();
        } else {
            empty.file().create();
        }
        segments.add(empty);
        producers.restartAt(offset);
        epochs.clear();
        return offset;
    }

    /// Deletes segments and their indexes, but not their producer snapshots.
    ///
    /// @param keepsRecords whether non-empty `.log` files are renamed to `.damaged` instead
    private void dropSegments(List<Segment> dropped, boolean keepsRecords) throws IOException {
        for (Segment segment : dropped) {
            log.info(
                    "Deleting segment {}, which is beyond the end of the recovered log",
                    segment.logFile());
            segment.retire();
            segment.file().forgetHandles();
            if (keepsRecords && disk.sizeBytes(segment.logFile()) > 0) {
                damagedFiles.move(segment.logFile());
            }
            for (Kind kind : Kind.values()) {
                if (kind != Kind.PRODUCER_SNAPSHOT) {
                    disk.delete(SegmentFiles.path(directory, segment.baseOffset(), kind));
                }
            }
        }
        if (!dropped.isEmpty()) {
            disk.syncDirectory(directory);
        }
    }

    private void finishProducers(long startOffset, long endOffset, boolean scanned)
            throws IOException {
        // A log without producer snapshots may still have producer state if a segment was scanned:
        // a scan deletes snapshots, and rebuilds the state only up to the end of that segment.
        boolean hadSnapshots = !producers.snapshots().isEmpty() || lost.hadSnapshots();
        if (trust == Trust.CLEAN_STOP && !hadSnapshots && lastScanned == null) {
            // Skip the replay: a clean shutdown leaves a producer snapshot unless the log has no
            // producer state.
            producers.endOffset(endOffset);
        } else {
            rebuildProducersTo(endOffset);
        }
        if (scanned) {
            producers.deleteSnapshotsAfter(endOffset);
            producers.snapshot(trust == Trust.FLUSHED && request.recoveryPoint() < endOffset);
        }
        producers.snapshots().deleteStrays(segments);
        producers.logStartOffset(startOffset);
    }

    /// Syncs the unflushed records that recovery has kept, or the truncation that it has made.
    /// After a crash of the process alone, unflushed records are left to the next flush.
    ///
    /// @return whether the whole partition directory is durable now
    private boolean makeDurable(long endOffset) throws IOException {
        if (request.recoveryPoint() >= endOffset) {
            // A truncation may have been interrupted. Make it durable, so that neither the removed
            // records nor their producer state snapshot can reappear.
            force(segments.getLast(), endOffset, Segment::forceRecords);
            disk.syncDirectory(directory);
            return false;
        }
        if (trust == Trust.FLUSHED) {
            // Sync the unflushed records that recovery has kept: they are served from now on, and
            // so must survive the next crash.
            PartitionMetadata.force(disk, directory, request.mayHideFailedWrites());
            LogMoment.RECOVERY_FLUSHING.reach();
            forceFrom(request.recoveryPoint());
        }
        return trust == Trust.FLUSHED;
    }

    @FunctionalInterface
    private interface Force {
        void on(Segment segment) throws IOException;
    }

    /// Syncs a segment with `force`. If an earlier writeback may have failed, or this one fails,
    /// writes the unflushed data again and syncs that, because the kernel does not retry such
    /// pages.
    ///
    /// @param offset the first offset that may not be durable
    private void force(Segment segment, long offset, Force force) throws IOException {
        if (!request.mayHideFailedWrites()) {
            try {
                force.on(segment);
                return;
            } catch (SyncFailedException e) {
                log.warn(
                        "Writeback of {} failed, rewriting its unflushed data: {}",
                        segment.logFile(),
                        e.getMessage());
            }
        }
        SegmentRecovery.forceAgain(segment, offset);
    }

    private void forceFrom(long offset) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            boolean last = i == segments.size() - 1;
            if (last || segments.get(i + 1).baseOffset() > offset) {
                segments.get(i).indexes().write();
                force(segments.get(i), offset, Segment::force);
            }
        }
        disk.syncDirectory(directory);
    }
}
