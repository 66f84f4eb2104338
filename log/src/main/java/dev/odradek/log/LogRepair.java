package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Finds the damaged segments of a log, and starts their repair.
///
/// ```
///            a reader fails, or            an inspection            patches from other
///            the scrub disagrees           finds the ranges         replicas are installed
///   intact ---------------------> suspect -----------------> located ---------------------> intact
///      ^                             |
///      +-----------------------------+  the inspection finds nothing
/// ```
///
/// Reads of a located range fail, and all other offsets are served. A log with a suspect or located
/// segment is not compacted, and that segment is not copied to remote storage. This state is not
/// stored, except for a [ReplayMark]: after a restart, the damage is found again.
///
/// Thread-safe.
public final class LogRepair {
    private final PartitionLog log;
    private final LogState state;
    private final EpochFile epochFile;
    private final PartitionLog.Checkpoints checkpoints;

    LogRepair(
            PartitionLog log,
            LogState state,
            EpochFile epochFile,
            PartitionLog.Checkpoints checkpoints) {
        this.epochFile = epochFile;
        this.checkpoints = checkpoints;
        this.log = log;
        this.state = state;
    }

    /// Starts to compare a segment with what its device returns. Blocking.
    ///
    /// @return the check of the first segment whose base offset is at least `fromOffset`, or null
    ///   if there is none
    public @Nullable SegmentCheck scrub(long fromOffset) throws IOException {
        SegmentList segments = state.segments;
        Segment segment = segments.after(segments.floor(fromOffset - 1));
        return segment == null ? null : new SegmentCheck(state, segment, Disk.Access.READ_DEVICE);
    }

    /// Verifies and repairs the producer snapshots of a scrubbed segment. With the active segment,
    /// does the same for the leader epochs and the topic ID. Blocking.
    ///
    /// @return the number of repaired files
    public int scrubStateFiles(long baseOffset) throws IOException {
        SegmentList segments = state.segments;
        int index = segments.floor(baseOffset);
        return index < 0 ? 0 : new StateFileScrub(state, epochFile).run(segments.get(index));
    }

    /// Verifies the batches that a read at `offset` returns. Blocking.
    ///
    /// @throws LogFailureException if the read fails
    public void verify(long offset, int sizeBytes) {
        int truncations = state.truncations;
        if (!(log.read(offset, sizeBytes, ReadBound.LOG_END, true) instanceof LogSlice slice)
                || slice.isEmpty()) {
            return;
        }
        try (BatchFileScan scan = slice.scan(BatchFileScan.SCAN_CHUNK_BYTES)) {
            try {
                verifyWholeBatches(scan);
            } catch (DamagedSegmentException e) {
                state.throwUnlessTruncated(e, truncations);
            }
        } catch (IOException e) {
            throw state.health.failedToRead("verifying offset " + offset, e);
        } finally {
            slice.release();
        }
    }

    private static void verifyWholeBatches(BatchFileScan scan) throws IOException {
        while (scan.end() == BatchFileScan.End.NOT_YET) {
            boolean _ = scan.nextVerified();
        }
        if (scan.end() != BatchFileScan.End.CUT_OFF) {
            scan.checkIntact();
        }
    }

    /// Has the segment with this offset inspected. Does not block.
    public void suspect(long offset, String problem) {
        SegmentList segments = state.segments;
        state.health.suspect(segments.get(Math.max(0, segments.floor(offset))), problem);
    }

    /// Returns a new attempt at a repair for each damaged segment, in offset order.
    public List<SegmentRepair> damaged() {
        return state.segments.all().stream()
                .filter(Segment::isDamaged)
                .map(segment -> new SegmentRepair(log, state, checkpoints, segment))
                .toList();
    }

    /// Returns the highest offset up to `offset` that no damage precedes in its segment. Blocking.
    ///
    /// @throws LogFailureException if the segment cannot be read
    public long intactUpTo(long offset) {
        SegmentList segments = state.segments;
        int index = segments.floor(offset);
        try {
            return index < 0 ? offset : Math.min(offset, segments.get(index).intactEndOffset());
        } catch (IOException e) {
            throw state.health.failedToRead("searching the damage before offset " + offset, e);
        }
    }

    /// Whether the log is compacted, or has the gaps of an earlier compaction, which may have run
    /// on another replica. May read all batch headers.
    public boolean hasCompactionHistory() throws IOException {
        if (state.mayBeCompacted() || state.wasCleanedElsewhere) {
            return true;
        }
        for (Segment segment : state.segments.all()) {
            if (!segment.isDamaged() && hasGap(segment)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasGap(Segment segment) throws IOException {
        try (var source = SegmentBytes.of(segment);
                BatchFileScan scan = segment.scan(source.tolerant(), segment.sizeBytes())) {
            for (long offset = segment.baseOffset();
                    scan.next();
                    offset = scan.batch().nextOffset()) {
                RecordBatchView batch = scan.batch();
                if (batch.magic() == BatchLayout.MAGIC
                        && batch.recordCount() < batch.nextOffset() - offset) {
                    return scan.verify();
                }
            }
            return false;
        }
    }

    /// Returns the offset after the oldest segments whose `.log` files were deleted or emptied, or
    /// the log start offset if there are none. Blocking.
    public long deletedUntil() throws IOException {
        Disk disk = state.environment.disk();
        SegmentList segments = state.segments;
        int index = Math.max(0, segments.floor(state.startOffset));
        long offset = state.startOffset;
        for (; segments.after(index) instanceof Segment next; index++) {
            Segment segment = segments.get(index);
            long fileBytes = disk.exists(segment.logFile()) ? disk.sizeBytes(segment.logFile()) : 0;
            if (fileBytes > 0 && !Segment.isPlaceholder(fileBytes)) {
                break;
            }
            offset = segment.sizeBytes() > 0 || segment.isDamaged() ? next.baseOffset() : offset;
        }
        // A missing mount, or a swap of segments, hides files too.
        boolean isCertain =
                disk.exists(segments.get(index).logFile())
                        && !state.isRewriting.get()
                        && segments.equals(state.segments);
        return isCertain && !state.isTiered() ? offset : state.startOffset;
    }

    /// Starts to replace the whole content of a compacted log. The caller must close the result.
    public LogCopy copy() {
        return new LogCopy(log, state, checkpoints);
    }

    /// Returns the offset at which located damage stops a `read_committed` consumer that starts at
    /// the log start offset, or `Long.MAX_VALUE`.
    public long committedReadsEnd() {
        return LongStream.concat(
                        unavailable().stream().mapToLong(DamagedRange::fromOffset),
                        state.segments.all().stream()
                                .filter(segment -> segment.replayMark() == ReplayMark.TRANSACTIONS)
                                .mapToLong(Segment::decidedOffset))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /// Whether the open transaction of a producer may be two, because a replay has skipped damage
    /// between its records that may be the marker of the first.
    public boolean mayHideMarkerOf(long producerId) {
        if (!(state.producers.entry(producerId) instanceof ProducerEntry producer)
                || producer.transactionFirstOffset() < 0) {
            return false;
        }
        long firstOffset = producer.transactionFirstOffset();
        SegmentList segments = state.segments;
        return segments.all().stream()
                .skip(Math.max(0, segments.floor(firstOffset)))
                .filter(segment -> segment.replayMark() == ReplayMark.TRANSACTIONS)
                .anyMatch(segment ->
                        mayHaveDamageBetween(segment, firstOffset, producer.lastOffset()));
    }

    private static boolean mayHaveDamageBetween(Segment marked, long firstOffset, long lastOffset) {
        List<DamagedRange> located = marked.damage().ranges();
        return located.isEmpty()
                ? marked.baseOffset() < lastOffset
                : located.stream()
                        .anyMatch(each ->
                                firstOffset < each.untilOffset() && each.fromOffset() < lastOffset);
    }

    /// Returns the located ranges that have offsets from the log start offset on.
    public List<DamagedRange> unavailable() {
        long startOffset = state.startOffset;
        return state.segments.all().stream()
                .flatMap(segment -> segment.damage().ranges().stream())
                .filter(range -> range.untilOffset() > Math.max(startOffset, range.fromOffset()))
                .toList();
    }
}
