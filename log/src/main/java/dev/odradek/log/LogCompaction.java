package dev.odradek.log;

import dev.odradek.log.compact.CleanRules;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.compact.CleaningAbortedException;
import dev.odradek.log.compact.LastBatch;
import dev.odradek.log.compact.LogSnapshot;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.ValidationRules;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The cleaner's view of a log.
final class LogCompaction implements CleanableLog {
    /// The cleaner's decompression limit as a multiple of the limit for appends, so that every
    /// accepted batch can be cleaned.
    private static final long DECOMPRESSED_FACTOR = 2;

    private final LogState state;
    private final LogMaintenance maintenance;
    private final SegmentSwap swap;

    LogCompaction(LogState state, LogMaintenance maintenance) {
        this.state = state;
        this.maintenance = maintenance;
        this.swap = new SegmentSwap(state);
    }

    @Override
    public TopicPartition topicPartition() {
        return state.topicPartition;
    }

    @Override
    public CleanRules rules() {
        LogConfig now = state.config;
        return new CleanRules(
                now.compaction(),
                now.retention().enabled(),
                now.segments(),
                DECOMPRESSED_FACTOR
                        * ValidationRules.decompressedBytesMax(now.messages().bytesMax()),
                now.messages().recordBytesMax());
    }

    @Override
    public boolean isStalled() {
        return state.health.isStalled();
    }

    @Override
    public boolean isBeingRewritten() {
        return state.isRewriting.get();
    }

    @Override
    public boolean retainsTombstones() {
        return maintenance.retainsTombstones();
    }

    @Override
    public LogSnapshot snapshot() {
        state.lock.lock();
        try {
            LogOffsets offsets = state.offsets();
            return new LogSnapshot(
                    state.segments.all(),
                    Math.max(offsets.logStartOffset(), state.segments.first().baseOffset()),
                    offsets.lastStableOffset(),
                    offsets.highWatermark(),
                    state.end.offset(),
                    state.truncations);
        } finally {
            state.lock.unlock();
        }
    }

    @Override
    public boolean isUnchangedSince(LogSnapshot snapshot) {
        return maintenance.isCleanable()
                && state.truncations == snapshot.truncations()
                && state.config.compaction().enabled();
    }

    @Override
    public Map<Long, LastBatch> lastBatches() {
        state.lock.lock();
        try {
            var last = new HashMap<Long, LastBatch>();
            for (ProducerEntry entry : state.producers.entries()) {
                last.put(entry.producerId(), new LastBatch(entry.lastOffset(), entry.epoch()));
            }
            return last;
        } finally {
            state.lock.unlock();
        }
    }

    @Override
    public Segment newCleaned(long baseOffset) throws IOException {
        if (!swap.begin()) {
            throw new CleaningAbortedException("a segment is being repaired");
        }
        try {
            return swap.create(baseOffset);
        } catch (IOException | RuntimeException e) {
            swap.end();
            throw e;
        }
    }

    @Override
    public Segment continueCleaned(long baseOffset) throws IOException {
        return swap.create(baseOffset);
    }

    @Override
    public void endRewrite() {
        swap.end();
    }

    @Override
    public void suspect(Segment segment, String problem) {
        state.health.suspect(segment, problem);
    }

    @Override
    public void makeDurable() throws IOException {
        try {
            maintenance.flush();
        } catch (LogFailureException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public boolean replace(LogSnapshot snapshot, List<Segment> cleaned, List<Segment> replaced)
            throws IOException {
        state.segmentsLock.lock();
        try {
            if (!isUnchangedSince(snapshot) || !state.segments.hasSealed(replaced)) {
                return false;
            }
            try {
                for (Segment each : cleaned) {
                    dropSnapshotInTransaction(each.baseOffset());
                }
            } catch (IOException e) {
                throw swap.undo(cleaned, e);
            }
            swap.replace(replaced, cleaned);
            return true;
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// The cleaner may remove the marker of a transaction that is open at a segment's base offset.
    /// A recovery from that snapshot would never end the transaction, so it must use an earlier
    /// one.
    private void dropSnapshotInTransaction(long baseOffset) throws IOException {
        state.lock.lock();
        try {
            state.producers.snapshots().deleteIfInTransaction(baseOffset);
        } finally {
            state.lock.unlock();
        }
    }
}
