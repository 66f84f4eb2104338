package dev.odradek.log;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.LogState.End;
import dev.odradek.log.LogState.OffsetLocation;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Locates the bytes for a read. Takes no lock: it uses the published state, and retries if a
/// segment is removed concurrently.
///
/// A read skips offsets only where the headers around the gap are valid. Otherwise it throws
/// [DamagedSegmentException].
final class LogReader {
    private static final int ATTEMPTS = 20;

    private final LogState state;
    private final PartitionLog log;
    private final OffsetLocationCache recent = new OffsetLocationCache();

    LogReader(PartitionLog log, LogState state) {
        this.state = state;
        this.log = log;
    }

    LogRead read(long fromOffset, int maxBytes, ReadBound bound, boolean atLeastOneBatch)
            throws IOException {
        long decidedOffset = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            SegmentList seen = state.segments;
            int truncations = state.truncations;
            try {
                LogRead read = tryRead(fromOffset, decidedOffset, maxBytes, bound, atLeastOneBatch);
                if (read != null) {
                    return read;
                }
            } catch (NoSuchFileException e) {
                // The segment's files were removed. Retry with the latest segment list.
            } catch (DamagedSegmentException e) {
                long decided = e.segment().decidedOffset();
                if (bound == ReadBound.LAST_STABLE
                        && fromOffset < decided
                        && decided < decidedOffset) {
                    decidedOffset = decided;
                    continue;
                }
                state.throwUnlessTruncated(e, truncations);
            }
            if (seen.equals(state.segments)) {
                state.awaitSegmentChange();
            }
        }
        throw new NoSuchFileException(
                "offset " + fromOffset,
                null,
                "segments were removed during every attempt to read it");
    }

    /// @param decidedOffset see [Segment#decidedOffset]
    private @Nullable LogRead tryRead(
            long fromOffset,
            long decidedOffset,
            int maxBytes,
            ReadBound bound,
            boolean atLeastOneBatch)
            throws IOException {
        // Read the truncation count first, so that a position removed by a concurrent truncation is
        // not cached as valid after it.
        int truncations = state.truncations;
        TruncationWatch watch = state.truncationWatch;
        End end = state.end;
        // A waiting fetch takes the offsets for what it has seen, so they must not include a
        // concurrent append.
        LogOffsets offsets = state.offsets().upTo(end.offset());
        SegmentList segments = state.segments;
        if (fromOffset < offsets.logStartOffset() || fromOffset > end.offset()) {
            return new LogRead.OutOfRange(offsets.logStartOffset(), end.offset());
        }
        long untilOffset =
                switch (bound) {
                    case LOG_END -> end.offset();
                    case HIGH_WATERMARK -> offsets.highWatermark();
                    case LAST_STABLE -> Math.min(offsets.lastStableOffset(), decidedOffset);
                };
        if (fromOffset >= untilOffset) {
            return LogSlice.empty(offsets, 0);
        }
        if (fromOffset < segments.first().baseOffset()) {
            // Check the log start offset again, because it advances before segments are removed.
            boolean isRemote = state.isTiered() && fromOffset >= state.startOffset;
            return isRemote ? new LogRead.Remote(offsets) : null;
        }
        if (maxBytes == 0 && !atLeastOneBatch) {
            return LogSlice.empty(offsets, LogSlice.BACKLOG_BYTES);
        }
        OffsetLocation until = locate(untilOffset, end, segments, truncations);
        if (until == null) {
            return null;
        }
        for (int i = segments.floor(fromOffset); i >= 0 && i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.baseOffset() > until.segment().baseOffset()) {
                break;
            }
            int untilPosition =
                    segment.baseOffset() == until.segment().baseOffset()
                            ? until.position()
                            : segment.sizeBytes();
            untilPosition = Math.min(untilPosition, segment.intactUntil(fromOffset));
            FileLease lease = segment.leaseLog();
            if (lease == null) {
                return null;
            }
            boolean kept = false;
            try {
                BatchPosition first = cached(segment, fromOffset, untilPosition, truncations);
                boolean isAtTail = first != null;
                if (first == null || first.sizeBytes() > maxBytes) {
                    first = segment.find(lease, fromOffset, untilPosition);
                }
                Segment next = segments.after(i);
                long endOffset = next == null ? end.offset() : next.baseOffset();
                if (first == null) {
                    if (untilPosition == segment.sizeBytes()
                            && next != null
                            && segment.hasIndexed(fromOffset, endOffset)) {
                        throw new DamagedSegmentException(
                                segment,
                                untilPosition,
                                "the file ends before its last indexed batch");
                    }
                } else {
                    segment.checkBelow(first.position(), first.lastOffset(), endOffset);
                    int available = untilPosition - first.position();
                    boolean endsAtBound =
                            segment.baseOffset() == until.segment().baseOffset()
                                    && untilPosition == until.position();
                    int reportedBytes = endsAtBound ? available : LogSlice.BACKLOG_BYTES;
                    if (first.sizeBytes() > maxBytes && !atLeastOneBatch) {
                        return LogSlice.empty(offsets, reportedBytes);
                    }
                    int bytes = Math.min(available, Math.max(maxBytes, first.sizeBytes()));
                    // A reader would follow a damaged base offset in the slice. Reading all headers
                    // is too expensive for every fetch, so do it for copies of committed records,
                    // and at the ends of a segment.
                    boolean isCopy =
                            bound == ReadBound.LOG_END && fromOffset < offsets.highWatermark();
                    if (isCopy
                            || first.position() == 0
                            || (next != null && bytes == available)
                            || segment.isDamaged()) {
                        bytes = segment.verifyHeaders(lease, first.position(), bytes, endOffset);
                    }
                    List<AbortedTransaction> aborted =
                            bound == ReadBound.LAST_STABLE
                                    ? abortedIn(
                                            segments,
                                            i,
                                            first,
                                            fromOffset,
                                            bytes,
                                            Math.min(end.offset(), decidedOffset))
                                    : List.of();
                    boolean reachesBound =
                            bytes == available
                                    && segment.equals(until.segment())
                                    && !segment.isDamaged();
                    if (reachesBound) {
                        recent.add(until);
                    }
                    if (!isAtTail) {
                        state.environment
                                .scheduler()
                                .damageListener()
                                .onRead(log, fromOffset, bytes);
                    }
                    kept = true;
                    return new LogSlice(
                            lease,
                            first.position(),
                            bytes,
                            reachesBound && bound == ReadBound.LOG_END
                                    ? untilOffset
                                    : LogSlice.UNKNOWN_OFFSET,
                            segment,
                            offsets,
                            aborted,
                            reportedBytes,
                            new LogSlice.Origin(state.health, watch, untilOffset));
                }
            } finally {
                if (!kept) {
                    lease.release();
                }
            }
        }
        return LogSlice.empty(offsets, 0);
    }

    /// Returns everything from the end of an earlier read up to `untilPosition`, as if it were one
    /// batch, or null if the position is not cached or no data follows it.
    private @Nullable BatchPosition cached(
            Segment segment, long fromOffset, int untilPosition, int truncations) {
        OffsetLocation from = recent.find(fromOffset, truncations);
        return from != null && from.segment().equals(segment) && from.position() < untilPosition
                ? new BatchPosition(
                        from.position(), untilPosition - from.position(), fromOffset, fromOffset)
                : null;
    }

    /// Returns the position of the first batch at or after `offset`.
    ///
    /// @return null if the segment was removed from the log
    private @Nullable OffsetLocation locate(
            long offset, End end, SegmentList segments, int truncations) throws IOException {
        if (offset >= end.offset()) {
            return new OffsetLocation(end.offset(), end.segment(), end.position(), truncations);
        }
        OffsetLocation cached = recent.find(offset, truncations);
        if (cached != null) {
            return cached;
        }
        for (int i = segments.floor(offset); i >= 0 && i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.isDamaged() && segment.damage().at(offset) instanceof DamagedRange range) {
                return new OffsetLocation(offset, segment, range.fromPosition(), truncations);
            }
            FileLease lease = segment.leaseLog();
            if (lease == null) {
                return null;
            }
            try {
                int size =
                        segment.baseOffset() == end.segment().baseOffset()
                                ? end.position()
                                : segment.sizeBytes();
                BatchPosition at = segment.find(lease, offset, size);
                if (at != null) {
                    OffsetLocation found =
                            new OffsetLocation(offset, segment, at.position(), truncations);
                    recent.add(found);
                    return found;
                }
            } finally {
                lease.release();
            }
        }
        return new OffsetLocation(end.offset(), end.segment(), end.position(), truncations);
    }

    private List<AbortedTransaction> abortedIn(
            SegmentList segments,
            int index,
            BatchPosition first,
            long fromOffset,
            int bytes,
            long endOffset)
            throws IOException {
        Segment segment = segments.get(index);
        // Use an upper bound for the end offset of the slice, because the exact one would require
        // more reading. The client ignores the extra transactions.
        long until =
                segment.offsetIndex()
                        .offsetAtOrAfterPosition(
                                (int) Math.min(Integer.MAX_VALUE, (long) first.position() + bytes));
        if (until < 0) {
            Segment next = segments.after(index);
            until = next == null ? endOffset : next.baseOffset();
        }
        return abortedFrom(segments, index, fromOffset, Math.min(until, endOffset));
    }

    /// See [LogTiering#abortedTransactions].
    LogTiering.LocalAborts aborted(long fromOffset, long untilOffset) throws IOException {
        for (int attempt = 1; ; attempt++) {
            SegmentList segments = state.segments;
            int index = Math.max(0, segments.floor(fromOffset));
            try {
                return new LogTiering.LocalAborts(
                        segments.first().baseOffset(),
                        abortedFrom(segments, index, fromOffset, untilOffset));
            } catch (NoSuchFileException e) {
                // The segment's files were removed. Retry with the latest segment list.
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                state.awaitSegmentChange();
            }
        }
    }

    private static List<AbortedTransaction> abortedFrom(
            SegmentList segments, int index, long fromOffset, long until) throws IOException {
        var aborted = new ArrayList<AbortedTransaction>();
        for (int i = index; i < segments.size(); i++) {
            if (segments.get(i).intactTransactionIndex(until).collect(fromOffset, until, aborted)) {
                break;
            }
        }
        return List.copyOf(aborted);
    }
}
