package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.LogStartMark;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.checkpoint.TruncationMark;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchFileScan.Header;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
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
/// After a clean shutdown all files are trusted, and only missing or invalid indexes are rebuilt.
/// After an unclean shutdown, the segment that contains the recovery point and all later segments
/// are scanned from their first byte. Every CRC is verified; the indexes, producer state and leader
/// epochs are rebuilt; and the log is truncated at the first invalid byte that may be a torn write;
/// see [TailRemoval]. Other damage stays in place for a repair, and reads of it fail; see also
/// [LostRecords].
///
/// If only the process crashed and the kernel kept running, only the last segment is scanned, and
/// only its batch headers except at the tail; see [Trust#PAGE_CACHE]. The leader epochs are read
/// from all batch headers after the recovery point, because only a flush writes their checkpoint.
///
/// Source: Kafka 4.3.1 LogLoader, LogSegment.recover.
public final class LogRecovery {
    private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);
    // The number of bytes at the end of a segment whose CRCs are verified even if the page cache is
    // trusted. Larger than a single append under the default settings.
    private static final int TAIL_BYTES = 4 * 1024 * 1024;

    private static final long NO_NEXT = Long.MAX_VALUE;

    private final RecoveryRequest request;
    private final RecoveryCheck check;
    private final LostRecords lost;
    private final DamagedFiles damagedFiles;
    private Trust trust;
    // The later of the checkpointed and the marked log start offset.
    private long recordedStart;
    private final Disk disk;
    private final Path directory;
    private final ProducerStates producers;
    private final List<Segment> segments = new ArrayList<>();
    private LeaderEpochs epochs = LeaderEpochs.EMPTY;
    private LeaderEpochs epochsOnDisk = LeaderEpochs.EMPTY;
    private @Nullable Segment lastScanned;
    // The end offset of the last segment if that segment was trusted, otherwise -1.
    private long trustedEndOffset = -1;
    private boolean hasEpochFile;
    private boolean foundOffsetGaps;
    private boolean isDiskFull;
    // Whether every batch from the current one to the end of the log is scanned.
    private boolean readsToTheEnd;
    private long scannedBytes;
    private long truncatedBytes;

    private LogRecovery(
            RecoveryRequest request, @Nullable LogSummary summary, RecoveryCheck check) {
        this.check = check;
        this.request = request;
        this.trust = request.trust();
        this.disk = request.handles().disk();
        this.directory = request.directory();
        this.lost = new LostRecords(request, summary);
        this.damagedFiles = new DamagedFiles(disk, directory, request.nowMs());
        this.producers = new ProducerStates(disk, directory, request.producers());
    }

    /// @param summary the log at the last clean shutdown, or null
    public static RecoveredLog open(
            RecoveryRequest request, @Nullable LogSummary summary, RecoveryCheck check)
            throws IOException {
        return new LogRecovery(request, summary, check).run();
    }

    /// Returns the empty log of a newly created directory, without reading it.
    public static RecoveredLog fresh(RecoveryRequest request) {
        var recovery = new LogRecovery(request, null, RecoveryCheck.NONE);
        Segment empty = recovery.newSegment(0);
        empty.file().createLater();
        return new RecoveredLog(
                List.of(empty), recovery.producers, LeaderEpochs.EMPTY, 0, 0, 0, 0, 0, false);
    }

    private RecoveredLog run() throws IOException {
        boolean truncating = TruncationMark.isSet(disk, directory);
        if (truncating && trust == Trust.PAGE_CACHE) {
            trust = Trust.FLUSHED;
        }
        var leftovers = new LeftoverFiles(disk, directory);
        LeftoverFiles.RemainingFiles files = leftovers.cleanUp();
        long markedStart = LogStartMark.offsetIn(files.fileNames());
        recordedStart = Math.max(request.logStartOffset(), markedStart);
        lost.markMissing(files.segments(), files.orphanOffsets(), recordedStart, trust);
        leftovers.deleteOrphans(files);
        producers.setSnapshots(files.snapshots());
        readEpochs();
        List<Segment> found = new ArrayList<>();
        for (long baseOffset : files.segments()) {
            found.add(newSegment(baseOffset));
        }
        int firstUntrusted = untrustedFrom(found);
        if (firstUntrusted == found.size() && epochs.isEmpty()) {
            firstUntrusted = lastWithRecords(found);
            trust = firstUntrusted == found.size() ? trust : Trust.PAGE_CACHE;
        }
        for (int i = 0; i < found.size(); i++) {
            Segment segment = found.get(i);
            List<Segment> later = found.subList(i + 1, found.size());
            if (i >= firstUntrusted) {
                readsToTheEnd = true;
                boolean isCut = recover(segment, later);
                segments.add(segment);
                if (isCut) {
                    break;
                }
            } else {
                openTrusted(segment, later);
                segments.add(segment);
                if (request.trust() == Trust.PAGE_CACHE
                        && found.get(i + 1).baseOffset() > request.recoveryPoint()) {
                    readUnflushedEpochs(segment);
                }
            }
        }
        long endOffset = readEndOffset();
        check.atEnd(endOffset);
        long checkpointedStart = plausibleStart(endOffset);
        if (segments.isEmpty()) {
            endOffset = startOver(recordedStart);
        } else if (endOffset < checkpointedStart) {
            request.beforeRepair().onRepair();
            log.warn(
                    "Deleting all segments of {} because its log end offset {} is below its log"
                            + " start offset {}",
                    directory,
                    endOffset,
                    recordedStart);
            endOffset = startOver(recordedStart);
        }
        long startOffset =
                startRule()
                        .startOffset(checkpointedStart, segments.getFirst().baseOffset(), epochs);
        // The mark also applies to a log that the checkpoint does not list.
        startOffset = Math.max(startOffset, Math.min(markedStart, checkpointedStart));
        boolean scanned = firstUntrusted < found.size();
        finishEpochs(startOffset, endOffset);
        finishProducers(startOffset, endOffset, scanned);
        ReplayMark.load(disk, directory, files.fileNames(), segments);
        for (Segment segment : segments.subList(0, segments.size() - 1)) {
            segment.seal();
        }
        long recoveryPoint =
                trust == Trust.CLEAN_STOP
                        ? endOffset
                        : Math.min(request.recoveryPoint(), endOffset);
        boolean directoryDurable = trust == Trust.CLEAN_STOP;
        if (trust == Trust.FLUSHED && scanned && recoveryPoint < endOffset) {
            // Flush the recovered records, because they are served from now on and so must survive
            // the next crash.
            PartitionMetadata.force(disk, directory, request.mayHideFailedWrites());
            forceFrom(recoveryPoint);
            recoveryPoint = endOffset;
            directoryDurable = true;
        } else if (scanned && recoveryPoint >= endOffset) {
            // A truncation may have been interrupted. Make it durable, so that neither the removed
            // records nor their producer state snapshot can reappear.
            force(segments.getLast(), endOffset, Segment::forceRecords);
            disk.syncDirectory(directory);
        }
        if (truncating) {
            TruncationMark.clear(disk, directory);
        }
        return new RecoveredLog(
                List.copyOf(segments),
                producers,
                epochs,
                startOffset,
                endOffset,
                recoveryPoint,
                scannedBytes,
                truncatedBytes,
                directoryDurable);
    }

    /// Returns the checkpointed log start offset, or 0 if it must be wrong. Only a log that has
    /// lost its tail can end below its start.
    private long plausibleStart(long endOffset) {
        boolean hasItsTail =
                trust != Trust.FLUSHED
                        && truncatedBytes == 0
                        && request.recoveryPoint() > 0
                        && endOffset >= request.recoveryPoint();
        if (recordedStart <= endOffset || !hasItsTail) {
            return recordedStart;
        }
        log.error(
                "Ignoring the checkpointed log start offset {} of {}, which is beyond its log end offset {}. Records that were deleted with DeleteRecords may have to be deleted again",
                recordedStart,
                directory,
                endOffset);
        return 0;
    }

    private Segment newSegment(long baseOffset) {
        return new Segment(
                request.handles(),
                directory,
                baseOffset,
                request.rollJitterMs().getAsLong(),
                request.nowMs());
    }

    /// Returns the index of the first segment to scan, or the number of segments if all are
    /// trusted.
    private int untrustedFrom(List<Segment> found) {
        if (trust == Trust.CLEAN_STOP) {
            return found.size();
        }
        if (trust == Trust.PAGE_CACHE) {
            return Math.max(0, found.size() - 1);
        }
        int first = 0;
        for (int i = 0; i < found.size(); i++) {
            // Segments below the log start offset need no recovery.
            if (found.get(i).baseOffset() <= Math.max(request.recoveryPoint(), recordedStart)) {
                first = i;
            }
        }
        return first;
    }

    /// Returns the index of the last segment with records. If the leader epoch checkpoint is lost,
    /// those records supply the latest epoch, without which a follower could not find where its log
    /// diverges from the leader's.
    ///
    /// @return the number of segments if all are empty
    private int lastWithRecords(List<Segment> found) throws IOException {
        for (int i = found.size() - 1; i >= 0; i--) {
            if (disk.sizeBytes(found.get(i).logFile()) > 0) {
                return i;
            }
        }
        return found.size();
    }

    /// Whether batches are missing between a segment and the next. A power failure can lose whole
    /// batches at the end of one file yet keep a later file, whose records then do not continue the
    /// log. Compaction also leaves gaps, so a gap is ignored if there is any sign of compaction. It
    /// is also ignored if the two base offsets are further apart than one segment can span.
    private boolean hasGapBefore(Segment segment, Segment next) {
        return !request.compacted()
                && !foundOffsetGaps
                && producers.endOffset() < next.baseOffset()
                && next.baseOffset() - segment.baseOffset() <= Integer.MAX_VALUE;
    }

    private void openTrusted(Segment segment, List<Segment> later) throws IOException {
        try {
            SegmentRecovery.open(segment);
            lost.checkIndexes(segment);
            if (later.isEmpty()) {
                segment.offsetIndex().loadTail();
                trustedEndOffset = segment.readNextOffset();
            }
        } catch (CorruptIndexException | NoSuchFileException e) {
            log.warn(
                    "Found a missing or corrupt index for segment {}, rebuilding index files:"
                            + " {}",
                    segment.logFile(),
                    e.getMessage());
            if (later.isEmpty()) {
                // New batches are appended to it, so no invalid bytes may remain at its end.
                recover(segment, later);
            } else {
                lost.markIfShortened(segment, later.getFirst().baseOffset());
                rebuild(segment, later.getFirst().baseOffset());
            }
            segment.indexes().write();
        }
    }

    /// Scans a segment, and ends the log at invalid bytes or at a gap after it.
    ///
    /// @param later the following segments
    /// @return whether they were removed
    private boolean recover(Segment segment, List<Segment> later) throws IOException {
        startScan(segment);
        producers.snapshot(trust == Trust.FLUSHED);
        SegmentRecovery.startRebuild(segment, !later.isEmpty());
        Cut cut;
        long fileBytes;
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try {
            fileBytes = lease.file().sizeBytes();
            try (var scan = scan(segment, lease, fileBytes)) {
                cut = indexUntilCut(segment, scan, fileBytes, later);
            }
        } finally {
            lease.release();
        }
        scannedBytes += segment.sizeBytes();
        if (cut != null) {
            check.beforeCut(cut);
            truncatedBytes += fileBytes - cut.position();
            new TailRemoval(request, trust, damagedFiles, cut).apply(segment, fileBytes);
        }
        segment.transactionIndex().releaseReserved();
        if (!later.isEmpty()) {
            SegmentRecovery.commitRebuild(segment);
        }
        if (cut != null) {
            dropSegments(later, true);
        }
        return cut != null;
    }

    /// @return null if the log continues after the segment, or ends with its last byte
    private @Nullable Cut indexUntilCut(
            Segment segment, BatchFileScan scan, long fileBytes, List<Segment> later)
            throws IOException {
        List<AbortedTransaction> oldAborted = null;
        boolean hasLaterBatch = false;
        String reason = index(segment, scan, fileBytes, NO_NEXT);
        while (segment.sizeBytes() < fileBytes) {
            DamagedSegmentException damage = scan.damage();
            // A crash of the process alone leaves at most the beginning of a batch.
            boolean mayBeTorn = trust == Trust.FLUSHED || scan.end() == BatchFileScan.End.CUT_OFF;
            long offset = producers.endOffset();
            hasLaterBatch = scan.skipDamage(offset, offset + Integer.MAX_VALUE);
            Header next = hasLaterBatch ? scan.headerAt(scan.nextPosition()) : null;
            if (next == null || !isRepairableUpTo(next, mayBeTorn)) {
                break;
            }
            oldAborted = oldAborted != null ? oldAborted : SegmentRecovery.readOldAborted(segment);
            ProducerReplay.skip(damage, producers);
            skipTo(segment, scan.nextPosition());
            producers.endOffset(next.baseOffset());
            reason = index(segment, scan, fileBytes, NO_NEXT);
        }
        if (oldAborted != null) {
            SegmentRecovery.keepAborted(segment, oldAborted, producers.endOffset());
        }
        boolean isWhole = segment.sizeBytes() == fileBytes;
        if (isWhole && (later.isEmpty() || !hasGapBefore(segment, later.getFirst()))) {
            return null;
        }
        long nextBaseOffset = later.isEmpty() ? NO_NEXT : later.getFirst().baseOffset();
        return new Cut(
                segment.logFile(),
                segment.sizeBytes(),
                producers.endOffset(),
                isWhole ? "the next segment starts at offset " + nextBaseOffset : reason,
                nextBaseOffset,
                lastWithRecords(later) < later.size() || (hasLaterBatch && !isWhole));
    }

    /// Whether the invalid bytes before a valid batch stay in the log. The batches after them may
    /// be the only intact copies. A repair needs the leader epochs of the lost batches.
    private boolean isRepairableUpTo(Header next, boolean mayBeTorn) {
        return check.keepsDamage()
                && (!mayBeTorn || next.baseOffset() <= request.recoveryPoint())
                && epochs.epochForOffset(next.baseOffset()) == next.leaderEpoch();
    }

    private void skipTo(Segment segment, int position) {
        truncatedBytes += position - segment.sizeBytes();
        SegmentRecovery.skipDamage(segment, position);
    }

    /// Rebuilds the indexes of a flushed, closed segment around any damage.
    private void rebuild(Segment segment, long nextBaseOffset) throws IOException {
        // The snapshot after the segment also covers the batches that the damage has destroyed.
        List<Long> laterSnapshots = producers.setAsideSnapshotsFrom(nextBaseOffset);
        startScan(segment);
        SegmentRecovery.startRebuild(segment, true);
        int fileBytes = (int) disk.sizeBytes(segment.logFile());
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try (var scan = scan(segment, lease, fileBytes)) {
            index(segment, scan, fileBytes, nextBaseOffset);
            // Invalid bytes after the last offset, such as preallocated space, hide nothing.
            while (segment.sizeBytes() < fileBytes && producers.endOffset() < nextBaseOffset) {
                if (laterSnapshots.isEmpty()) {
                    ProducerReplay.skip(scan.damage(), producers);
                } else {
                    scan.damage().report();
                }
                boolean hasLaterBatch = scan.skipDamage(producers.endOffset(), nextBaseOffset);
                skipTo(segment, hasLaterBatch ? scan.nextPosition() : fileBytes);
                index(segment, scan, fileBytes, nextBaseOffset);
            }
        } finally {
            lease.release();
        }
        scannedBytes += segment.sizeBytes();
        if (segment.isDamaged()) {
            SegmentRecovery.keepAborted(
                    segment, SegmentRecovery.readOldAborted(segment), nextBaseOffset);
        }
        SegmentRecovery.commitRebuild(segment);
        if (!laterSnapshots.isEmpty()) {
            producers.addSnapshots(laterSnapshots);
            lastScanned = null;
        }
    }

    private void startScan(Segment segment) throws IOException {
        request.beforeRepair().onRepair();
        rebuildProducersTo(segment.baseOffset());
        producers.endOffset(segment.baseOffset());
        lastScanned = segment;
    }

    private BatchFileScan scan(Segment segment, FileLease lease, long fileBytes) {
        return segment.scan(
                lease,
                0,
                (int) Math.min(Integer.MAX_VALUE, fileBytes),
                trust == Trust.PAGE_CACHE
                        ? BatchFileScan.LOOKUP_CHUNK_BYTES
                        : BatchFileScan.SCAN_CHUNK_BYTES);
    }

    /// Rebuilds the indexes, the producer state and the leader epochs from the valid batches.
    ///
    /// @param untilOffset the first offset that cannot be in the segment
    /// @return the reason why the scan stopped
    private String index(Segment segment, BatchFileScan scan, long fileBytes, long untilOffset)
            throws IOException {
        long trustedUntil = trust == Trust.PAGE_CACHE ? fileBytes - TAIL_BYTES : 0;
        long previousOffset = producers.endOffset() - 1;
        while (scan.nextPosition() < trustedUntil ? nextTrusted(scan) : scan.nextWhole()) {
            RecordBatchView batch = scan.batch();
            String problem =
                    batch.lastOffset() < untilOffset
                                    && segment.offsetIndex().canAppend(batch.lastOffset())
                            ? check.problem(batch, previousOffset + 1)
                            : "offset " + batch.lastOffset() + " after " + previousOffset;
            if (problem != null) {
                scan.reject();
                return problem;
            }
            foundOffsetGaps |=
                    batch.magic() != BatchLayout.MAGIC
                            || batch.baseOffset() != previousOffset + 1
                            || batch.recordCount() != batch.lastOffsetDelta() + 1;
            previousOffset = batch.lastOffset();
            segment.indexed(batch, request.segments().indexIntervalBytes());
            writeIndexBlocks(segment);
            if (batch.magic() == BatchLayout.MAGIC) {
                if (!hasDamagedEpoch(scan)) {
                    recordEpoch(batch);
                }
                if (scan.isWhole()) {
                    replayBatch(batch, segment);
                }
            }
            producers.endOffset(batch.nextOffset());
        }
        return scan.end().toString();
    }

    /// Whether the epoch of the current batch is out of order, while the checkpoint agrees with the
    /// next batch. It must not replace the entries that the scrub needs to find and repair it.
    private boolean hasDamagedEpoch(BatchFileScan scan) throws IOException {
        long offset = scan.batch().baseOffset();
        int epoch = scan.batch().partitionLeaderEpoch();
        return offset < request.recoveryPoint()
                && epoch != epochs.epochForOffset(offset)
                && scan.headerAt(scan.nextPosition()) instanceof Header next
                && next.leaderEpoch() == epochs.epochForOffset(next.baseOffset())
                && (epoch < epochs.epochForOffset(offset - 1) || epoch > next.leaderEpoch());
    }

    /// Writes the pending index blocks. A full disk does not stop recovery: the entries then stay
    /// on the heap.
    private void writeIndexBlocks(Segment segment) throws IOException {
        if (isDiskFull) {
            return;
        }
        try {
            segment.indexes().writeBlocks();
        } catch (IOException e) {
            if (DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            isDiskFull = true;
            log.warn(
                    "Failed to write the indexes of {} because the disk is full, keeping them"
                            + " in memory: {}",
                    segment.logFile(),
                    e.toString());
        }
    }

    /// Reads the leader epochs of a trusted segment's batches from the recovery point on.
    private void readUnflushedEpochs(Segment segment) throws IOException {
        readsToTheEnd = true;
        int from = (int) segment.positionOf(request.recoveryPoint());
        FileLease lease = request.handles().leaseExisting(segment.logFile());
        try (var scan =
                segment.scan(lease, from, segment.sizeBytes(), BatchFileScan.LOOKUP_CHUNK_BYTES)) {
            while (scan.next()) {
                if (scan.batch().magic() == BatchLayout.MAGIC) {
                    recordEpoch(scan.batch());
                }
            }
        } finally {
            lease.release();
        }
    }

    private void recordEpoch(RecordBatchView batch) {
        int epoch = batch.partitionLeaderEpoch();
        if (readsToTheEnd && epoch >= 0) {
            // An epoch of truncated records may start inside the batch that replaced them.
            epochs = epochs.confirm(epoch, batch.baseOffset()).confirm(epoch, batch.lastOffset());
        } else if (epoch > epochs.latestEpoch()) {
            epochs = epochs.assign(epoch, batch.baseOffset());
        }
    }

    private static boolean nextTrusted(BatchFileScan scan) throws IOException {
        if (!scan.next()) {
            return false;
        }
        if (scan.batch().magic() != BatchLayout.MAGIC || scan.batch().isControl()) {
            scan.loadWhole();
        }
        return true;
    }

    private void replayBatch(RecordBatchView batch, Segment segment) throws IOException {
        CompletedTransaction completed = producers.replay(batch);
        if (completed != null) {
            if (completed.aborted()) {
                segment.transactionIndex().append(producers.indexEntry(completed));
            }
            producers.complete(completed);
        }
    }

    /// Rebuilds the producer state as of `offset`.
    private void rebuildProducersTo(long offset) throws IOException {
        boolean nothingToReplay = offset == 0 && !producers.hasSnapshots();
        boolean upToDate = !segments.isEmpty() && segments.getLast().equals(lastScanned);
        if (nothingToReplay || upToDate) {
            return;
        }
        // Ignore snapshots from before the first segment, because the records between such a
        // snapshot and that segment can no longer be replayed.
        long first = segments.isEmpty() ? offset : segments.getFirst().baseOffset();
        producers.reload(Math.max(recordedStart, first - 1), offset, request.nowMs());
        var replay = new ProducerReplay(request.handles(), producers);
        replay.replayTo(segments, offset);
        scannedBytes += replay.readBytes();
    }

    private long readEndOffset() throws IOException {
        if (trustedEndOffset >= 0 || segments.isEmpty()) {
            return trustedEndOffset;
        }
        return segments.getLast().readNextOffset();
    }

    private long startOver(long offset) throws IOException {
        boolean wasEmpty = segments.isEmpty();
        dropSegments(segments, trust != Trust.FLUSHED);
        segments.clear();
        Segment empty = newSegment(offset);
        if (wasEmpty && offset == 0) {
            empty.file().createLater();
        } else {
            empty.file().create();
        }
        segments.add(empty);
        producers.restartAt(offset);
        epochs = LeaderEpochs.EMPTY;
        return offset;
    }

    /// @param keepsRecords whether the batches are kept as [DamagedFiles]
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

    private void readEpochs() throws IOException {
        try {
            List<EpochEntry> entries = EpochCheckpoint.readIfPresent(disk, directory);
            if (entries != null) {
                hasEpochFile = true;
                epochsOnDisk = LeaderEpochs.of(entries);
            }
        } catch (CorruptCheckpointException e) {
            log.warn(
                    "The leader epoch checkpoint of {} is corrupt, rebuilding it from the log: {}",
                    directory,
                    e.getMessage());
        }
        epochs = epochsOnDisk;
    }

    private StartRule startRule() {
        return request.startRule() == StartRule.EPOCHS && !hasEpochFile
                ? StartRule.UNKNOWN
                : request.startRule();
    }

    private void finishEpochs(long startOffset, long endOffset) throws IOException {
        epochs = epochs.truncateFromEnd(endOffset);
        if (request.trust() != Trust.CLEAN_STOP
                || epochsOnDisk.isEmpty()
                || startRule() == StartRule.CHECKPOINT) {
            epochs =
                    EarlierEpochs.extend(
                            epochs, startOffset, endOffset, segments, request.handles());
        }
        epochs = epochs.truncateFromStart(startOffset);
        // Until the log start offset is checkpointed, the next recovery would take it from the
        // file.
        boolean wouldRaiseStart =
                startRule() == StartRule.UNKNOWN && startOffset < segments.getFirst().baseOffset();
        if (!wouldRaiseStart && !epochs.entries().equals(epochsOnDisk.entries())) {
            EpochCheckpoint.write(disk, directory, epochs.entries());
        }
    }

    private void finishProducers(long startOffset, long endOffset, boolean scanned)
            throws IOException {
        // A scan deletes snapshots, and leaves the state at the end of its segment.
        boolean hadSnapshots = producers.hasSnapshots() || lost.hadSnapshots();
        if (trust == Trust.CLEAN_STOP && !hadSnapshots && lastScanned == null) {
            // A clean shutdown leaves a snapshot unless there was no producer state.
            producers.endOffset(endOffset);
        } else {
            rebuildProducersTo(endOffset);
        }
        if (scanned) {
            producers.deleteSnapshotsAfter(endOffset);
            producers.snapshot(trust == Trust.FLUSHED && request.recoveryPoint() < endOffset);
        }
        producers.deleteStraySnapshots(segments.stream().map(Segment::baseOffset).toList());
        producers.logStartOffset(startOffset);
    }

    @FunctionalInterface
    private interface Force {
        void on(Segment segment) throws IOException;
    }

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
