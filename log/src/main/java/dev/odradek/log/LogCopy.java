package dev.odradek.log;

import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.TransactionTracker;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Replaces all segments of a compacted log with the content of one other replica. This is the
/// repair of last resort, for a range that the other replicas have compacted differently: a mix of
/// two such logs could have a value without its tombstone.
///
/// The caller fills the [#next] patch and [#add]s it, until it can [#install] the result. The log
/// is served, and appended to, throughout.
///
/// Not thread-safe. The methods block.
public final class LogCopy implements AutoCloseable {
    private final PartitionLog log;
    private final LogState state;
    private final PartitionLog.Checkpoints checkpoints;
    private final SegmentReplacement replacement;
    private final TransactionTracker transactions = new TransactionTracker();
    private final long startMs;
    private @Nullable Segment current;
    // The base offset of the first segment that stays, or -1 until the active segment is reached.
    private long endOffset = -1;

    LogCopy(PartitionLog log, LogState state, PartitionLog.Checkpoints checkpoints) {
        this.log = log;
        this.state = state;
        this.checkpoints = checkpoints;
        this.replacement = new SegmentReplacement(log, state, state.truncations);
        this.startMs = state.environment.clock().monotonicMs();
    }

    /// Returns an empty patch for the whole next segment, or null after the last. The caller must
    /// close it.
    public @Nullable Patch next() {
        SegmentList segments = state.segments;
        Segment segment =
                segments.after(current == null ? -1 : segments.floor(current.baseOffset()));
        if (endOffset < 0 && segments.active().equals(segment)) {
            // Only now, so that attempts that fail earlier add no segments.
            log.roll();
            endOffset = log.activeSegmentBaseOffset();
        }
        if (segment == null || (endOffset >= 0 && segment.baseOffset() >= endOffset)) {
            return null;
        }
        current = segment;
        var whole =
                new DamagedRange(
                        segment.baseOffset(),
                        state.extentOf(segment).endOffset(),
                        0,
                        segment.sizeBytes(),
                        "replaced");
        return new Patch(state, segment, whole, log.durableStartOffset(), true);
    }

    /// @param patch the accepted result of [#next]
    /// @return false if the copy must be abandoned
    public boolean add(Patch patch, BooleanSupplier isCanceled) throws IOException {
        return current != null
                && replacement.add(current, List.of(patch), transactions, isCanceled);
    }

    /// @return false, with no record changed, if the log has changed
    public boolean install() throws IOException {
        long tookMs = state.environment.clock().monotonicMs() - startMs;
        if (tookMs >= state.config.compaction().deleteRetentionMs()) {
            throw new RepairException(
                    "the copy took %d ms, in which tombstones may have expired; raise delete.retention.ms"
                            .formatted(tookMs));
        }
        if (current == null) {
            return false;
        }
        // The other replica may have compacted less, and may have removed other markers.
        checkpoints.uncompacted(state.topicPartition);
        state.lock.lock();
        try {
            for (Segment segment : state.segments.all()) {
                if (segment.baseOffset() < endOffset) {
                    state.producers.snapshots().deleteIfInTransaction(segment.baseOffset());
                }
            }
        } finally {
            state.lock.unlock();
        }
        return replacement.install();
    }

    @Override
    public void close() {
        replacement.close();
    }
}
