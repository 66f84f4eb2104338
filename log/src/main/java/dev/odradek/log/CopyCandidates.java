package dev.odradek.log;

import dev.odradek.log.NextCopy.NotYet;
import dev.odradek.log.NextCopy.Reason;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.Segment;
import java.io.IOException;

/// Decides when a segment may be copied to remote storage, and leases it. Source: KIP-405,
/// KIP-1241, Kafka 4.4.0 RemoteLogManager.
final class CopyCandidates {
    /// A file is normally modified a little later than its last record is created. That is no
    /// reason to search it for batches without timestamps.
    private static final long WRITE_DELAY_MS = 1_000;

    private final LogState state;
    private final LogFlush flush;

    CopyCandidates(LogState state, LogFlush flush) {
        this.state = state;
        this.flush = flush;
    }

    /// See [LogTiering#nextToCopy]. The caller holds the segments lock.
    ///
    /// @param startOffset the durable log start offset. The epochs of the copy begin there, and so
    ///   does a log that is restored from it
    NextCopy next(long fromOffset, long startOffset) throws IOException {
        state.segmentsLock.checkHeld();
        TieringConfig config = state.config.tiering();
        if (!config.copies()) {
            return new NotYet(Reason.DISABLED);
        }
        SegmentList segments = state.segments;
        int index = segments.floor(Math.max(fromOffset, state.localStartOffset()));
        Segment next = segments.after(index);
        if (next == null) {
            return new NotYet(Reason.ACTIVE_SEGMENT);
        }
        long nextOffset = next.baseOffset();
        if (nextOffset > state.lastStableOffset()) {
            return new NotYet(Reason.UNSTABLE);
        }
        Segment segment = segments.get(index);
        long newerBytes = segments.withoutFirst(index + 1).sizeBytes();
        long nowMs = state.environment.clock().wallMs();
        long dueMs = dueMs(config, segment.largestTimestampMs(), newerBytes, nowMs);
        if (dueMs > nowMs) {
            return new NotYet(Reason.COPY_LAG, dueMs);
        }
        LeaderEpochs epochs =
                state.epochs.truncateFromStart(startOffset).truncateFromEnd(nextOffset);
        if (epochs.isEmpty()) {
            return new NotYet(Reason.NO_LEADER_EPOCH);
        }
        // After the copy, the other replicas delete their intact segments.
        segment.checkEnd(nextOffset);
        // Without a flush, a power failure could remove records from the log that are already in
        // remote storage, and other records would get their offsets.
        flush.flushUpTo(nextOffset);
        // The copy expires by the time that is recorded for it now.
        segment.findUntimedBatch(segment.largestTimestampMs() + WRITE_DELAY_MS);
        byte[] producers = new BoundarySnapshots(state).at(nextOffset);
        return new ClosedSegment(state, segment, nextOffset, epochs, producers);
    }

    /// Returns the time at which a closed segment is due, unless more bytes arrive. Reaching either
    /// lag suffices. A segment with a timestamp in the future is due, because it would otherwise
    /// hold back all later segments.
    ///
    /// @param newerBytes the size of the later segments, including the active one
    private static long dueMs(TieringConfig config, long timestampMs, long newerBytes, long nowMs) {
        long lagMs = config.copyLagMs();
        if ((config.copyLagBytes() >= 0 && newerBytes >= config.copyLagBytes())
                || (lagMs >= 0 && timestampMs > nowMs)) {
            return nowMs;
        }
        return lagMs < 0 || lagMs > Long.MAX_VALUE - timestampMs
                ? Long.MAX_VALUE
                : timestampMs + lagMs;
    }
}
