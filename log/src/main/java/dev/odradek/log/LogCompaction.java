package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.compact.CleanRules;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.compact.LastBatch;
import dev.odradek.log.compact.LogSnapshot;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.ValidationRules;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The cleaner's view of a log. Replaces segments in the following crash-safe steps:
///
/// | step | durable before the next step | result of a crash |
/// | --- | --- | --- |
/// | write the `.cleaned` segment | content and names | old segments; `.cleaned` is deleted |
/// | rename its files to `.swap` | names | old segments while any file is still `.cleaned` |
/// | rename the old segments to `.deleted` | names | new segment; startup completes the swap |
/// | drop the `.swap` suffix | names | new segment |
///
/// Source of the names: Kafka 4.3.1 LocalLog.replaceSegments.
final class LogCompaction implements CleanableLog {
    /// The cleaner's decompression limit as a multiple of the limit for appends, so that every
    /// accepted batch can be cleaned.
    private static final long DECOMPRESSED_FACTOR = 2;

    private final LogState state;
    private final LogMaintenance maintenance;
    private final Disk disk;

    LogCompaction(LogState state, LogMaintenance maintenance) {
        this.state = state;
        this.maintenance = maintenance;
        this.disk = state.environment.disk();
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
        Segment cleaned =
                Segment.cleaned(
                        state.environment.handles(),
                        state.directory,
                        baseOffset,
                        state.environment.clock().wallMs());
        cleaned.file().create();
        return cleaned;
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
    public boolean replace(LogSnapshot snapshot, Segment cleaned, List<Segment> replaced)
            throws IOException {
        state.segmentsLock.lock();
        try {
            if (!isUnchangedSince(snapshot) || !state.segments.hasSealed(replaced)) {
                return false;
            }
            renameToSwap(cleaned);
            try {
                swap(cleaned, replaced);
            } catch (IOException e) {
                state.health.failedPartway("swap of " + cleaned.logFile(), e);
                throw e;
            }
            return true;
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Renames the cleaned segment to `.swap`. Once this succeeds, the replacement is committed.
    private void renameToSwap(Segment cleaned) throws IOException {
        try {
            dropSnapshotInTransaction(cleaned.baseOffset());
            cleaned.file().changeSuffix(Suffix.SWAP);
            disk.syncDirectory(state.directory);
        } catch (IOException e) {
            try {
                cleaned.file().deleteUnused();
                disk.syncDirectory(state.directory);
            } catch (IOException undoFailure) {
                // The next startup may complete the swap, so nothing may be written until then.
                e.addSuppressed(undoFailure);
                state.health.failedPartway("swap of " + cleaned.logFile(), e);
            }
            throw e;
        }
    }

    /// The cleaner may remove the marker of a transaction that is open at a segment's base offset.
    /// A recovery from that snapshot would never end the transaction, so it must use an earlier
    /// one.
    private void dropSnapshotInTransaction(long baseOffset) throws IOException {
        state.lock.lock();
        try {
            state.producers.deleteSnapshotIfInTransaction(baseOffset);
        } finally {
            state.lock.unlock();
        }
    }

    /// Swaps the segments. The log's lock is held during the renames, because a reader that does
    /// not find a file waits on that lock. The lock is released during the directory syncs.
    private void swap(Segment cleaned, List<Segment> replaced) throws IOException {
        var removed = new RemovedSegments(state);
        state.lock.lock();
        try {
            removed.markReplaced(replaced);
            state.segments = state.segments.replacing(replaced, cleaned);
        } finally {
            state.lock.unlock();
        }
        disk.syncDirectory(state.directory);
        state.lock.lock();
        try {
            cleaned.file().changeSuffix(Suffix.NONE);
        } finally {
            state.lock.unlock();
        }
        disk.syncDirectory(state.directory);
        removed.deleteLater(replaced);
    }
}
