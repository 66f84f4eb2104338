package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.recover.RecoveryRules.LastSegment;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.log.segment.SegmentSummary;
import dev.odradek.log.verify.SegmentExtent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds closed segments that have disappeared or were shortened.
///
/// A gap in the offsets proves nothing, because any replica may once have been compacted. A loss is
/// proved by the list of flushed segments ([SegmentInventory]), by the summary that a clean
/// shutdown wrote ([LogManifest]), or by an index whose batches no longer exist.
///
/// Recovery overwrites all three, so the loss is recorded in the `.log` file itself: one byte is
/// appended, so that the file ends with an incomplete batch. A missing file is created with only
/// that byte, as a *placeholder*. Reads then fail there instead of skipping the gap, and a lost
/// first segment does not advance the log start offset, which the other replicas would adopt. Kafka
/// ignores an incomplete last batch.
final class LostRecords {
    private static final Logger log = LoggerFactory.getLogger(LostRecords.class);

    private final RecoveryRequest request;
    private final Disk disk;
    private final Map<Long, SegmentSummary> summaries = new HashMap<>();
    // Maps the base offset of each segment that this recovery has found missing to the base offset
    // of the next segment that still exists.
    private final Map<Long, Long> lostUntil = new HashMap<>();
    private final @Nullable LogSummary atShutdown;
    private SegmentInventory stored = SegmentInventory.EMPTY;
    // The flushed segments that the log must still have. Empty if the stored list of them does not
    // match the `.log` files, as after an operator has replaced them.
    private SegmentInventory inventory = SegmentInventory.EMPTY;

    /// @param summary the state of the log that the last clean shutdown recorded, or null
    LostRecords(RecoveryRequest request, @Nullable LogSummary summary) {
        this.request = request;
        this.disk = request.handles().disk();
        this.atShutdown = summary;
        if (summary != null) {
            summary.segments().forEach(each -> summaries.put(each.baseOffset(), each));
        }
    }

    /// Reads the file that lists the log's flushed segments. The other methods compare the segments
    /// with it, so this must be called first.
    ///
    /// @return an empty inventory if the file is missing, is corrupt or describes other segments
    SegmentInventory readInventory(LeftoverFiles.RemainingFiles files) throws IOException {
        if (files.fileNames().contains(SegmentFiles.INVENTORY)) {
            stored = SegmentInventory.read(disk, request.directory());
            inventory = stored.ifDescribes(files.segments());
        }
        return inventory;
    }

    /// Updates the file that lists the flushed segments, so that it has no segment or byte that the
    /// recovered log lacks. This must happen before new records reuse the missing offsets.
    void limitInventory(List<Segment> recovered) throws IOException {
        SegmentInventory limited = inventory.limitedTo(recovered);
        if (!limited.equals(stored)) {
            stored = limited.writeOrDelete(disk, request.directory());
        }
    }

    /// Logs an error if the newest segments are missing although the [SegmentInventory] lists them.
    /// The checkpoints may be too old to reveal that loss.
    ///
    /// @param segments the base offsets of the existing segments
    /// @return whether the newest segments are lost
    boolean reportMissingEnd(TreeSet<Long> segments) throws IOException {
        long expected = inventory.endOffset();
        var last =
                new LastSegment(request.trust(), expected >= 0, segments.ceiling(expected) != null);
        if (!RecoveryRules.isLoss(last)) {
            return false;
        }
        log.error(
                "Segment {} is missing at the end of its log. Its records will be fetched again if another replica has them",
                file(expected));
        request.beforeRepair().onRepair();
        return true;
    }

    /// Whether the [SegmentInventory] lists all segments before `offset` as flushed.
    boolean wasFlushedUpTo(long offset) {
        return inventory.endOffset() >= offset;
    }

    /// Whether the last shutdown was clean and recorded that the log had producer snapshot files.
    boolean hadSnapshots() {
        return atShutdown != null && !atShutdown.snapshots().isEmpty();
    }

    /// Creates a one-byte `.log` file in place of each lost segment, so that reads of its offsets
    /// fail instead of skipping them.
    ///
    /// @param segments the base offsets of the existing segments; those of the new files are added
    /// @param orphans the base offsets of indexes that have no `.log` file, and no sign of an
    ///   interrupted deletion
    void markMissing(TreeSet<Long> segments, Set<Long> orphans, CrashWindow window)
            throws IOException {
        var candidates = new TreeSet<>(orphans);
        candidates.addAll(summaries.keySet());
        candidates.addAll(inventory.entries().keySet());
        candidates.removeAll(segments);
        var endOffsets = new HashMap<Long, Long>();
        for (long baseOffset : candidates.reversed()) {
            Long previous = segments.lower(baseOffset);
            Long next = segments.higher(baseOffset);
            if (next == null || window.isDeleted(next) || !hadRecords(baseOffset)) {
                continue;
            }

            // A missing segment is not lost if the previous one covers its offsets, or if local
            // retention may have left it only in remote storage. Retention first removes a segment
            // from the [SegmentInventory], so it has not deleted one that is still there.
            boolean mayBeElsewhere =
                    previous == null
                            ? request.start().isFromCheckpoint() && !inventory.expects(baseOffset)
                            : endOffset(previous, endOffsets) > baseOffset;
            if (window.isLost(
                    baseOffset,
                    next,
                    previous == null,
                    orphans.contains(baseOffset),
                    mayBeElsewhere)) {
                mark(baseOffset, baseOffset, next);
                // Give the one-byte file that replaces the lost segment the next segment's
                // modification time, which retention uses for a segment without timestamps.
                disk.lastModifiedMs(file(baseOffset), disk.lastModifiedMs(file(next)));
                segments.add(baseOffset);
                lostUntil.put(baseOffset, skipLost(next));
            }
        }
    }

    /// Skips lost segments: returns `baseOffset`, or the base offset of the next existing segment
    /// if [#markMissing] has found the segment at `baseOffset` missing.
    long skipLost(long baseOffset) {
        return lostUntil.getOrDefault(baseOffset, baseOffset);
    }

    /// Returns the offset after the last readable batch of a segment.
    ///
    /// @param known caches the results by base offset, because each call reads a whole segment
    private long endOffset(long baseOffset, Map<Long, Long> known) throws IOException {
        Long endOffset = known.get(baseOffset);
        if (endOffset == null) {
            endOffset = content(baseOffset).endOffset();
            known.put(baseOffset, endOffset);
        }
        return endOffset;
    }

    private boolean hadRecords(long baseOffset) throws IOException {
        if (!summaries.isEmpty() || inventory.expects(baseOffset)) {
            return expectedBytes(baseOffset) > 0;
        }
        Path times = SegmentFiles.path(request.directory(), baseOffset, Kind.TIME_INDEX);
        if (!disk.exists(times)) {
            return false;
        }
        try (DiskFile index = disk.open(times, Disk.Access.READ)) {
            var timestamp = ByteBuffer.allocate(Long.BYTES);
            index.read(timestamp, 0);
            return timestamp.getLong(0) > 0;
        }
    }

    /// Compares the sizes of an opened segment and its indexes with those that were recorded at the
    /// last clean shutdown and in the [SegmentInventory].
    ///
    /// @throws CorruptIndexException if the indexes must be rebuilt
    void checkIndexes(Segment segment) throws CorruptIndexException {
        SegmentSummary summary = summaries.get(segment.baseOffset());
        if (summary != null
                && (isShortened(segment)
                        || hasOutgrownIndexes(segment, summary)
                        || segment.transactionIndex().count() < summary.abortedTransactions()
                        || segment.timeIndex().count() < summary.timeEntries())) {
            throw new CorruptIndexException(
                    segment.logFile(),
                    "or an index of it has changed its size since the last shutdown");
        }
        if (isShortened(segment) || segment.transactionIndex().count() < listedAborts(segment)) {
            throw new CorruptIndexException(
                    segment.logFile(), "or its transaction index has shrunk since it was flushed");
        }
    }

    private int listedAborts(Segment segment) {
        return inventory.entry(segment.baseOffset()).abortedTransactions();
    }

    /// Returns an exclusive upper bound for the offsets in a segment. Only this bound can reveal a
    /// damaged base offset in a log's last batch: no CRC covers that field, and no batch follows.
    long offsetBound(Segment segment) throws IOException {
        boolean isUnchangedEnd =
                atShutdown != null
                        && atShutdown.segments().getLast().baseOffset() == segment.baseOffset()
                        && disk.sizeBytes(segment.logFile()) == expectedBytes(segment.baseOffset());
        return isUnchangedEnd
                ? Objects.requireNonNull(atShutdown).logEndOffset()
                : SegmentExtent.offsetBound(segment.baseOffset());
    }

    /// Whether a segment's transaction index can be assumed to list all its aborted transactions. A
    /// segment without aborts has no `.txnindex` file, so a missing file is accepted only if the
    /// last clean shutdown recorded none, or, without that record, if the time index still exists.
    boolean hasAbortIndex(Segment segment) throws IOException {
        SegmentSummary summary = summaries.get(segment.baseOffset());
        int entries = SegmentRecovery.readOldAborted(segment).size();
        if (entries < listedAborts(segment)) {
            return false;
        }
        return summary != null
                ? entries >= summary.abortedTransactions()
                : entries > 0
                        || (!disk.exists(segment.transactionIndex().file())
                                && disk.exists(segment.timeIndex().file()));
    }

    /// Whether the `.log` file has grown since the last clean shutdown while its offset index has
    /// not, as when an operator restores the `.log` file alone.
    private static boolean hasOutgrownIndexes(Segment segment, SegmentSummary summary) {
        return segment.sizeBytes() > Math.max(0, summary.log().sizeBytes())
                && segment.offsetIndex().count() <= summary.offsetEntries();
    }

    /// Appends one byte to a closed segment that has lost whole batches at its end, so that reads
    /// of their offsets fail. Must be called before the indexes are rebuilt, because the old ones
    /// may be the only evidence of the loss.
    void markIfShortened(Segment segment, long nextBaseOffset, CrashWindow window)
            throws IOException {
        if (window.isDeleted(nextBaseOffset)
                || (!isShortened(segment)
                        && !segment.hasIndexed(segment.baseOffset(), nextBaseOffset))) {
            return;
        }
        Content content = content(segment.baseOffset());
        long end = content.endOffset();
        if (content.isComplete()
                && end < nextBaseOffset
                && (isShortened(segment) || segment.hasIndexed(end, nextBaseOffset))) {
            mark(segment.baseOffset(), end, nextBaseOffset);
        }
    }

    private boolean isShortened(Segment segment) {
        return segment.sizeBytes() < expectedBytes(segment.baseOffset());
    }

    private long expectedBytes(long baseOffset) {
        SegmentSummary summary = summaries.get(baseOffset);
        return summary == null
                ? inventory.entry(baseOffset).sizeBytes()
                : summary.log().sizeBytes();
    }

    private void mark(long baseOffset, long fromOffset, long untilOffset) throws IOException {
        log.error(
                "Segment {} is missing or was shortened. Reads of offsets {} to {} fail until it is repaired from another replica",
                file(baseOffset),
                fromOffset,
                untilOffset - 1);
        request.beforeRepair().onRepair();
        try (DiskFile file = disk.open(file(baseOffset), Disk.Access.WRITE)) {
            file.write(ByteBuffer.allocate(1), file.sizeBytes());
            file.force(true);
        }
        disk.syncDirectory(request.directory());
    }

    /// The result of reading all batch headers of a `.log` file.
    ///
    /// @param endOffset the offset after the last readable batch
    /// @param isComplete whether the file ends with a whole batch
    private record Content(long endOffset, boolean isComplete) {}

    private Content content(long baseOffset) throws IOException {
        try (DiskFile file = disk.open(file(baseOffset), Disk.Access.READ);
                var scan =
                        new BatchFileScan(
                                file,
                                0,
                                Math.clamp(file.sizeBytes(), 0, Integer.MAX_VALUE),
                                BatchFileScan.SCAN_CHUNK_BYTES)) {
            long endOffset = baseOffset;
            while (scan.next()) {
                endOffset = scan.batch().nextOffset();
            }
            return new Content(endOffset, !scan.hasEndedEarly());
        }
    }

    private Path file(long baseOffset) {
        return SegmentFiles.path(request.directory(), baseOffset, Kind.LOG);
    }
}
