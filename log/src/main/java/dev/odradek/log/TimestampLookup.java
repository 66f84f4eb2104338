package dev.odradek.log;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.TimestampOffset;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds offsets by timestamp, without the log's lock. Source: Kafka 4.3.1
/// UnifiedLog.fetchOffsetByTimestamp.
final class TimestampLookup {
    private static final int ATTEMPTS = 20;
    private static final long DECOMPRESSED_BYTES_MAX = Integer.MAX_VALUE;

    private final LogState state;

    TimestampLookup(LogState state) {
        this.state = state;
    }

    /// @param timestampMs epoch ms, or a constant of [OffsetForTime]
    /// @return null if there is no such record
    @Nullable TimestampOffset find(long timestampMs) throws IOException {
        if (timestampMs == OffsetForTime.EARLIEST) {
            return withEpoch(state.startOffset);
        }
        if (timestampMs == OffsetForTime.EARLIEST_LOCAL) {
            return withEpoch(state.localStartOffset());
        }
        if (timestampMs == OffsetForTime.LATEST) {
            return new TimestampOffset(-1, state.end.offset(), state.epochs.latestEpoch());
        }
        if (timestampMs == OffsetForTime.LATEST_TIERED) {
            return withEpoch(state.lastTieredOffset());
        }
        if (timestampMs == OffsetForTime.EARLIEST_PENDING_UPLOAD) {
            return withEpoch(firstPendingUpload());
        }
        state.health.checkOpen();
        for (int attempt = 1; ; attempt++) {
            int truncations = state.truncations;
            try {
                return timestampMs == OffsetForTime.MAX_TIMESTAMP
                        ? findGreatest()
                        : findFirst(timestampMs);
            } catch (NoSuchFileException e) {
                // The segment's files were deleted or renamed. Retry with the latest segment list.
                if (attempt >= ATTEMPTS) {
                    throw e;
                }
                state.awaitSegmentChange();
            } catch (DamagedSegmentException e) {
                state.throwUnlessTruncated(e, truncations);
            }
        }
    }

    private TimestampOffset withEpoch(long offset) {
        return new TimestampOffset(-1, offset, state.epochs.epochForOffset(offset));
    }

    /// @return -1 if the log is not tiered, or has remote records whose end is not known yet
    private long firstPendingUpload() {
        long lastTiered = state.lastTieredOffset();
        boolean isKnown = lastTiered >= 0 || !state.hasRemoteRecords();
        return state.isTiered() && isKnown ? Math.max(lastTiered + 1, state.startOffset) : -1;
    }

    private @Nullable TimestampOffset findFirst(long timestampMs) throws IOException {
        long start = state.startOffset;
        SegmentList segments = state.segments;
        // Recovery does not repair the segments before the log start, which await deletion.
        for (int i = Math.max(0, segments.floor(start)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            // The timestamps of damaged records are unknown, so they may match.
            if (segment.sizeBytes() > 0
                    && (segment.largestTimestampMs() >= timestampMs
                            || mayHide(segment, timestampMs))) {
                long from = Math.max(segment.timeIndex().floor(timestampMs).offset(), start);
                TimestampOffset found = first(segment, from, start, timestampMs);
                if (found != null) {
                    return found;
                }
                // The matching records in this segment are below the log start offset.
            }
        }
        return null;
    }

    /// Whether the segment is damaged, and the next one does not begin before `timestampMs`.
    private boolean mayHide(Segment segment, long timestampMs) throws IOException {
        Segment next = segment.isDamaged() ? after(segment) : null;
        return next != null && next.firstTimestampMs() >= timestampMs;
    }

    private @Nullable Segment after(Segment segment) {
        SegmentList segments = state.segments;
        return segment.isRetired() ? null : segments.after(segments.floor(segment.baseOffset()));
    }

    private @Nullable TimestampOffset findGreatest() throws IOException {
        Segment greatest = state.segments.first();
        for (Segment segment : state.segments.all()) {
            if (segment.maxTimestamp().timestampMs() > greatest.maxTimestamp().timestampMs()) {
                greatest = segment;
            }
        }
        long timestamp = greatest.maxTimestamp().timestampMs();
        return timestamp < 0
                ? null
                : first(greatest, greatest.maxTimestamp().offset(), Long.MIN_VALUE, timestamp);
    }

    /// Returns the first record at or after `startOffset` whose timestamp is at least
    /// `timestampMs`. The scan starts at the batch that holds `fromOffset`.
    private @Nullable TimestampOffset first(
            Segment segment, long fromOffset, long startOffset, long timestampMs)
            throws IOException {
        FileLease lease = segment.leaseLog();
        if (lease == null) {
            throw new NoSuchFileException(segment.logFile().toString());
        }
        try {
            BatchPosition from = segment.find(lease, fromOffset, segment.sizeBytes());
            if (from == null) {
                return null;
            }
            try (var scan =
                    segment.scan(
                            lease,
                            from.position(),
                            segment.sizeBytes(),
                            BatchFileScan.LOOKUP_CHUNK_BYTES)) {
                TimestampOffset found = firstIn(scan, startOffset, timestampMs);
                Segment next = after(segment);
                if (found != null && next != null) {
                    segment.checkBelow(scan.position(), found.offset(), next.baseOffset());
                }
                return found;
            }
        } finally {
            lease.release();
        }
    }

    private @Nullable TimestampOffset firstIn(
            BatchFileScan scan, long startOffset, long timestampMs) throws IOException {
        while (scan.nextWhole()) {
            RecordBatchView batch = scan.batch();
            if (batch.maxTimestamp() >= timestampMs && batch.lastOffset() >= startOffset) {
                scan.loadWhole();
                TimestampOffset found = firstIn(scan.batch(), startOffset, timestampMs);
                if (found != null) {
                    return found;
                }
            }
        }
        scan.checkIntact();
        return null;
    }

    private @Nullable TimestampOffset firstIn(
            RecordBatchView batch, long startOffset, long timestampMs) {
        int recordBytesMax = state.config.messages().recordBytesMax();
        if (batch.magic() != BatchLayout.MAGIC) {
            return LegacyTimestamps.firstIn(batch, startOffset, timestampMs, recordBytesMax);
        }
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX, recordBytesMax)) {
            cursor.openSkipping(batch);
            while (cursor.next()) {
                if (cursor.timestamp() >= timestampMs && cursor.offset() >= startOffset) {
                    return new TimestampOffset(
                            cursor.timestamp(), cursor.offset(), batch.partitionLeaderEpoch());
                }
            }
        }
        return null;
    }

    /// See [PartitionLog#segmentStartsBefore].
    List<Long> segmentStartsBefore(long wallMs, int countMax) throws IOException {
        var segments = state.segments;
        long startOffset = state.startOffset;
        int index = segments.size() - 1;
        while (index >= 0
                && wallMs != Long.MAX_VALUE
                && isModifiedAfter(segments.get(index), wallMs)) {
            index--;
        }
        List<Long> starts = new ArrayList<>();
        for (; index >= 0 && starts.size() < countMax; index--) {
            starts.add(Math.max(startOffset, segments.get(index).baseOffset()));
        }
        if (starts.size() < countMax
                && state.isTiered()
                && startOffset < segments.get(0).baseOffset()) {
            starts.add(startOffset);
        }
        return starts;
    }

    private static boolean isModifiedAfter(Segment segment, long wallMs) throws IOException {
        try {
            return segment.lastModifiedMs() > wallMs;
        } catch (NoSuchFileException _) {
            // It was just deleted or compacted. An earlier segment makes a reader skip nothing.
            return true;
        }
    }
}
