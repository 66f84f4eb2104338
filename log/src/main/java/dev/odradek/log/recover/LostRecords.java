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
/// A gap in the offsets proves nothing, because any replica may once have been compacted. The
/// evidence is the [SegmentInventory], the manifest of a clean shutdown, or an index that has
/// outlived its batches.
///
/// Recovery replaces all three, so the loss is recorded in the segment itself: it gets one more
/// byte, and thus ends within a batch. Reads then fail there instead of skipping the gap, and a
/// lost first segment does not advance the log start offset, which the other replicas would adopt.
/// Kafka ignores an incomplete last batch.
final class LostRecords {
    private static final Logger log = LoggerFactory.getLogger(LostRecords.class);

    private final RecoveryRequest request;
    private final Disk disk;
    private final Map<Long, SegmentSummary> summaries = new HashMap<>();
    // By the base offset of each new placeholder, that of the next segment that is not lost.
    private final Map<Long, Long> lostUntil = new HashMap<>();
    private final @Nullable LogSummary atShutdown;
    private SegmentInventory stored = SegmentInventory.EMPTY;
    // Empty if the stored one describes other files.
    private SegmentInventory inventory = SegmentInventory.EMPTY;

    /// @param summary the log at the last clean shutdown, or null
    LostRecords(RecoveryRequest request, @Nullable LogSummary summary) {
        this.request = request;
        this.disk = request.handles().disk();
        this.atShutdown = summary;
        if (summary != null) {
            summary.segments().forEach(each -> summaries.put(each.baseOffset(), each));
        }
    }

    /// Reads the inventory, which the other methods use from then on.
    SegmentInventory readInventory(LeftoverFiles.RemainingFiles files) throws IOException {
        if (files.fileNames().contains(SegmentFiles.INVENTORY)) {
            stored = SegmentInventory.read(disk, request.directory());
            inventory = stored.ifDescribes(files.segments());
        }
        return inventory;
    }

    /// Removes from the inventory what the recovered log lacks, before its offsets are used again.
    void limitInventory(List<Segment> recovered) throws IOException {
        SegmentInventory limited = inventory.limitedTo(recovered);
        if (!limited.equals(stored)) {
            stored = limited.writeOrDelete(disk, request.directory());
        }
    }

    /// Logs an error if the inventory shows that the newest segments are missing. The checkpoints
    /// may be too old to reveal that.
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

    /// Whether the last shutdown is known to have left producer snapshots.
    boolean hadSnapshots() {
        return atShutdown != null && !atShutdown.snapshots().isEmpty();
    }

    /// Creates a placeholder for each lost segment.
    ///
    /// @param segments the base offsets of the segments; receives those of the placeholders
    /// @param orphans the base offsets of indexes whose segment was not visibly being deleted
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

            // Local retention unlists a segment before it leaves the records to remote storage.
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
                // Retention falls back on this time.
                disk.lastModifiedMs(file(baseOffset), disk.lastModifiedMs(file(next)));
                segments.add(baseOffset);
                lostUntil.put(baseOffset, skipLost(next));
            }
        }
    }

    /// Returns the base offset of the first segment from `baseOffset` on that [#markMissing] has
    /// not created.
    long skipLost(long baseOffset) {
        return lostUntil.getOrDefault(baseOffset, baseOffset);
    }

    /// @param known the results of earlier calls, each of which has read a whole segment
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

    /// Compares an opened segment with its summary and the inventory.
    ///
    /// @throws CorruptIndexException if its indexes must be rebuilt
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

    /// Returns an offset that no batch of a segment can reach. No neighbor reveals a wrong base
    /// offset in the last batch of a log.
    long offsetBound(Segment segment) throws IOException {
        boolean isUnchangedEnd =
                atShutdown != null
                        && atShutdown.segments().getLast().baseOffset() == segment.baseOffset()
                        && disk.sizeBytes(segment.logFile()) == expectedBytes(segment.baseOffset());
        return isUnchangedEnd
                ? Objects.requireNonNull(atShutdown).logEndOffset()
                : SegmentExtent.offsetBound(segment.baseOffset());
    }

    /// Whether a segment's transaction index can be taken for complete. A segment without aborted
    /// transactions has no such file, so only the manifest or its other indexes vouch for that.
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

    /// An operator may restore a `.log` file alone.
    private static boolean hasOutgrownIndexes(Segment segment, SegmentSummary summary) {
        return segment.sizeBytes() > Math.max(0, summary.log().sizeBytes())
                && segment.offsetIndex().count() <= summary.offsetEntries();
    }

    /// Records the loss of a closed segment's last batches, before its indexes are rebuilt.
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
