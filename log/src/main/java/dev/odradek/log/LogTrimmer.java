package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.FileLease;
import dev.odradek.log.LogState.End;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.ProducerReplay;
import dev.odradek.log.retain.Retention;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes records from a log: retention and DeleteRecords at the start, truncation at the end.
/// Callers of the truncation methods hold the log's write lock; retention acquires it itself.
final class LogTrimmer {
    private static final Logger log = LoggerFactory.getLogger(LogTrimmer.class);

    private final LogState state;
    private final LogEnvironment environment;
    private final ProducerStates producers;
    private final EpochFile epochFile;
    private final LogFlush flush;
    private final LogAppender appender;
    private final RemovedSegments removed;

    LogTrimmer(LogState state, EpochFile epochFile, LogFlush flush, LogAppender appender) {
        this.state = state;
        this.environment = state.environment;
        this.producers = state.producers;
        this.epochFile = epochFile;
        this.flush = flush;
        this.appender = appender;
        this.removed = new RemovedSegments(state);
    }

    /// Deletes the segments that breach the retention settings. The caller holds the segments lock.
    /// Appends continue while the directory is synced.
    ///
    /// @param nowMs the wall-clock time of [#confirmExpiry]
    /// @return the number of deleted segments
    int applyRetention(LogStartCheckpoint startCheckpoint, long nowMs) throws IOException {
        state.segmentsLock.checkHeld();
        LongConsumer secureStart =
                offset -> {
                    if (state.mayLoadAsTiered()) {
                        // After a crash, an older log start offset would claim that the records are
                        // remote.
                        advanceStart(offset);
                        startCheckpoint.writeIfPossible();
                    }
                };
        RetentionConfig config = state.config.retention();
        var retention = new Retention(state.startOffset, state.highWatermark);
        int count = deleteOldest(retention::beforeStart, secureStart);
        if (config.enabled()) {
            count +=
                    deleteOldest(
                            all ->
                                    retention.bySize(
                                            all,
                                            config.retentionBytes(),
                                            state.segments.sizeBytes()),
                            secureStart);
            count +=
                    deleteOldest(
                            all -> retention.byTime(all, config.retentionMs(), nowMs), secureStart);
        }
        return count;
    }

    /// Checks the timestamps of the segments that `retention.ms` is about to delete against their
    /// batches. The caller holds the segments lock.
    ///
    /// @param nowMs the wall-clock time that retention then uses, so that it deletes no others
    void confirmExpiry(long nowMs) throws IOException {
        state.segmentsLock.checkHeld();
        RetentionConfig config = state.config.retention();
        if (!config.enabled() || config.retentionMs() < 0) {
            return;
        }
        long cutoffMs = nowMs - config.retentionMs();
        SegmentList segments = state.segments;
        for (Segment segment : segments.all()) {
            if (segment.sizeBytes() == 0 || segment.largestTimestampMs() >= cutoffMs) {
                continue;
            }
            segment.findUntimedBatch(cutoffMs - 1);
            if (!segment.equals(segments.active())) {
                segment.confirmLargestTimestamp();
                continue;
            }
            state.lock.lock();
            try {
                segment.confirmLargestTimestamp();
            } finally {
                state.lock.unlock();
            }
        }
    }

    /// The caller holds the write lock.
    List<Retention.Candidate> candidates() throws IOException {
        state.lock.checkHeld();
        SegmentList segments = state.segments;
        var candidates = new ArrayList<Retention.Candidate>(segments.size());
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            Segment next = segments.after(i);
            candidates.add(
                    new Retention.Candidate(
                            next == null ? state.end.offset() : next.baseOffset(),
                            segment.sizeBytes(),
                            segment.largestTimestampMs(),
                            next == null));
        }
        return candidates;
    }

    /// Deletes the segments that `rule` selects, and advances the log start offset past them. The
    /// caller holds the segments lock.
    int deleteOldest(Function<List<Retention.Candidate>, Retention.Selection> rule)
            throws IOException {
        return deleteOldest(rule, _ -> {});
    }

    /// @param beforeRemoval receives the base offset of the first remaining segment; called without
    ///   the write lock
    private int deleteOldest(
            Function<List<Retention.Candidate>, Retention.Selection> rule,
            LongConsumer beforeRemoval)
            throws IOException {
        state.segmentsLock.checkHeld();
        Retention.Selection selection;
        boolean deletesAll;
        state.lock.lock();
        try {
            selection = rule.apply(candidates());
            deletesAll = selection.count() == state.segments.size();
            if (deletesAll) {
                appender.rollTo(state.end.offset());
            }
        } finally {
            state.lock.unlock();
        }
        if (selection.count() == 0) {
            return 0;
        }
        long keptFrom = state.segments.get(selection.count()).baseOffset();
        if (deletesAll || flush.checkpointOffset() < keptFrom) {
            // The first remaining segment was rolled after the last flush. Only its file name
            // preserves the log's offsets once the other segments are deleted.
            environment.disk().syncDirectory(state.directory);
        }
        LogMoment.OLDEST_SEGMENTS_DELETING.reach();
        beforeRemoval.accept(keptFrom);
        state.inventory.beforeRemoval(state.segments.withoutFirst(selection.count()).all());
        state.lock.lock();
        try {
            flush.unsyncedRemovals(true);
            removeOldest(selection);
        } finally {
            state.lock.unlock();
        }
        LogMoment.OLDEST_SEGMENTS_DELETED.reach();
        environment.disk().syncDirectory(state.directory);
        flush.unsyncedRemovals(false);
        return selection.count();
    }

    @GuardedBy("state.lock")
    private void removeOldest(Retention.Selection selection) throws IOException {
        int count = selection.count();
        List<Segment> dropped = state.segments.all().subList(0, count);
        log.info(
                "Deleting segments of {} due to {}: {} segments below offset {}",
                state.topicPartition,
                selection.reason().text(),
                count,
                state.segments.get(count).baseOffset());
        advanceStart(state.segments.get(count).baseOffset());
        state.segments = state.segments.withoutFirst(count);
        removed.remove(dropped);
    }

    /// Advances the log start offset to `offset`, which must not exceed the high watermark. Does
    /// nothing if it is already higher.
    void advanceStart(long offset) {
        if (state.raiseStartOffset(offset)) {
            log.info("Incremented log start offset to {} for {}", offset, state.topicPartition);
            LogMoment.LOG_START_RAISED.reach();
        }
    }

    /// Removes the records at or above `offset`, which must be within the log.
    ///
    /// @param kept receives the removed segments; null to delete them
    void truncateTo(long offset, @Nullable KeptTail kept) throws IOException {
        state.checkTruncating();
        SegmentList before = state.segments;
        int keptCount = before.floor(offset) + 1;
        List<Segment> dropped = before.all().subList(keptCount, before.size());
        Segment segment = before.get(keptCount - 1);
        int position = truncationPosition(segment, offset);
        if (!dropped.isEmpty()) {
            state.inventory.beforeRemoval(before.firstOnly(keptCount).all());
        }
        state.invalidateReadsFrom(offset);
        state.marks().set(Mark.TRUNCATING);
        LogMoment.TRUNCATION_BEGUN.reach();
        flush.truncateTo(offset);
        state.highWatermark = Math.min(state.highWatermark, offset);
        removeFromTheEnd(dropped, kept);
        segment.truncateTo(offset, position, environment.clock().wallMs());
        state.end = new End(offset, segment, segment.sizeBytes());
        state.segments = before.firstOnly(keptCount);
        state.invalidateReadsFrom(offset);
        state.startOffset = Math.min(state.startOffset, offset);
        truncateEpochs(offset);
        LogMoment.TRUNCATION_UNFLUSHED.reach();
        // The snapshot at the first segment of a tiered log stands for the remote records.
        long replayableFrom = Math.max(state.startOffset, before.first().baseOffset() - 1);
        producers.reload(replayableFrom, offset, environment.clock().wallMs());
        new ProducerReplay(producers).replayTo(state.segments.all(), offset);
        if (segment.replayMark() != null && segment.sizeBytes() == 0) {
            ReplayMark.clear(segment);
        } else if (segment.isDamaged()) {
            state.health.suspect(segment, "the replay after a truncation has found damage");
        }
        producers.highWatermark(state.highWatermark);
        producers.snapshot(true);
        // Flush the earlier records first, so that the log has no gap once the truncation is
        // durable.
        flush.flushUpTo(offset);
        forceTruncation(segment);
        state.marks().clear(Mark.TRUNCATING);
        LogMoment.TRUNCATION_FINISHED.reach();
        state.updateFirstUnstableOffset();
        flush.checkOffsets();
        Invariant.check(
                state.startOffset <= state.highWatermark
                        && state.highWatermark <= state.end.offset(),
                "the truncation of %s leaves its offsets out of order: %s",
                state.topicPartition,
                state.offsets());
    }

    /// Searches the place of a truncation before anything has changed. Damage on the way then fails
    /// only this attempt, and not the log, so the segment can be repaired for the next one.
    int truncationPosition(Segment segment, long offset) throws IOException {
        try {
            return segment.truncationPosition(offset);
        } catch (DamagedSegmentException e) {
            throw state.health.failedToRead("truncation to offset " + offset, e);
        }
    }

    /// See [PartitionLog#endOfBatchesBefore].
    long endOfBatchesBefore(long offset) throws IOException {
        SegmentList segments = state.segments;
        int index = segments.floor(offset);
        if (index < 0 || offset >= state.end.offset()) {
            return offset;
        }
        Segment segment = segments.get(index);
        FileLease lease = segment.file().lease();
        try {
            BatchPosition first = segment.find(lease, offset, segment.sizeBytes());
            if (first == null) {
                return offset;
            }
            BatchPosition kept = segment.findLast(lease, 0, first.position());
            long keptEnd =
                    kept == null ? endOfSegmentsBefore(segments, index) : kept.lastOffset() + 1;
            long committed = Math.min(state.highWatermark, Math.min(offset, first.baseOffset()));
            // A damaged base offset can put the end of a kept batch anywhere.
            return Math.min(offset, Math.max(Math.max(keptEnd, committed), state.startOffset));
        } catch (DamagedSegmentException _) {
            // The truncation itself decides about the damage.
            return offset;
        } finally {
            lease.release();
        }
    }

    private static long endOfSegmentsBefore(SegmentList segments, int index) throws IOException {
        return index == 0
                ? segments.first().baseOffset()
                : segments.get(index - 1).readNextOffset();
    }

    /// Removes segments from newest to oldest, each durably before the next, so that a crash cannot
    /// leave a gap in the log.
    private void removeFromTheEnd(List<Segment> dropped, @Nullable KeptTail kept)
            throws IOException {
        for (Segment last : dropped.reversed()) {
            if (kept != null) {
                kept.move(last);
            }
            removed.remove(List.of(last));
            environment.disk().syncDirectory(state.directory);
            LogMoment.TRUNCATION_REMOVED_SEGMENT.reach();
        }
    }

    /// Makes a truncation durable before new records are written. Otherwise a power failure could
    /// bring back the truncated records after newer ones, and a follower would treat them as
    /// current.
    private void forceTruncation(Segment segment) throws IOException {
        segment.indexes().write();
        segment.force();
        environment.disk().syncDirectory(state.directory);
    }

    /// Removes the leader epochs that start at or after `endOffset`.
    void truncateEpochs(long endOffset) {
        state.changeEpochs(epochs -> epochs.truncateFromEnd(endOffset));
    }

    /// Removes all records and starts the log again at `offset`.
    ///
    /// @param kept receives the removed segments; null to delete them
    void restartAt(long offset, @Nullable KeptTail kept) throws IOException {
        removeAll(offset, kept);
        if (state.mayLoadAsTiered()) {
            // Without the file, recovery would assume that the earlier offsets are remote.
            epochFile.write(List.of());
        }
        begin(offset, offset, LeaderEpochs.EMPTY);
        epochFile.write();
    }

    /// See [LogTiering#restartFrom]. The new segment is created last: without a segment, recovery
    /// discards the leader epochs and the snapshot, both here and in Kafka.
    void restartFrom(long startOffset, long localStartOffset, LeaderEpochs epochs, byte[] snapshot)
            throws IOException {
        removeAll(localStartOffset, null);
        producers.snapshots().add(localStartOffset, snapshot);
        producers.resume(snapshot, localStartOffset, environment.clock().wallMs());
        synchronized (epochFile) {
            // This also syncs the name of the snapshot.
            epochFile.write(epochs.entries());
            LogMoment.REMOTE_STATE_WRITTEN.reach();
            begin(startOffset, localStartOffset, epochs);
        }
        state.tieredUpTo(new TieredOffset(localStartOffset - 1, epochs));
        log.info(
                "Restarted {} at offset {}, with offsets from {} in remote storage",
                state.topicPartition,
                localStartOffset,
                startOffset);
    }

    /// Removes all segments and snapshots, for a log that continues at `offset`.
    private void removeAll(long offset, @Nullable KeptTail kept) throws IOException {
        state.checkTruncating();
        // Everything below `offset` will count as flushed, so the partition directory must be
        // durable.
        flush.makeDirectoryDurable();
        state.inventory.beforeRemoval(List.of());
        List<Segment> dropped = state.segments.all();
        state.truncations++;
        state.marks().set(Mark.TRUNCATING);
        LogMoment.FULL_TRUNCATION_BEGUN.reach();
        // Remove the old segments first, because one of them may have the same name as the new
        // segment.
        if (state.hasRemoteRecords()) {
            removeFromTheEnd(dropped.subList(1, dropped.size()), kept);
            removed.markRecordsDeleted(dropped.getFirst());
            removed.removeAfterRecords(dropped.getFirst());
        } else {
            removeFromTheEnd(dropped, kept);
        }
        producers.restartAt(offset);
        // No old segment may reappear next to the new one after a crash.
        environment.disk().syncDirectory(state.directory);
        LogMoment.FULL_TRUNCATION_EMPTIED.reach();
    }

    /// Creates the first segment at `offset`, after [#removeAll].
    private void begin(long startOffset, long offset, LeaderEpochs epochs) throws IOException {
        Segment segment = appender.newSegment(offset);
        environment.disk().syncDirectory(state.directory);
        state.marks().clear(Mark.TRUNCATING);
        flush.restartAt(offset);
        state.tieredUpTo(TieredOffset.NONE);
        state.epochs = epochs;
        state.startOffset = startOffset;
        state.highWatermark = offset;
        state.segments = new SegmentList(List.of(segment));
        state.end = new End(offset, segment, 0);
        state.truncations++;
        state.updateFirstUnstableOffset();
        flush.checkOffsets();
    }
}
