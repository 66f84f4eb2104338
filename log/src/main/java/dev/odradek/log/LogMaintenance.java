package dev.odradek.log;

import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.LogState.End;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.producer.EntryKind;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentRecovery;
import dev.odradek.log.segment.SegmentSummary;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The maintenance operations of a log: flushing, retention, compaction, replica moves and closing.
///
/// To close many logs quickly, call [#writeForClose] on each, flush them all at once, then call
/// [#forcedForClose], which leaves [#close] nothing to sync.
///
/// Thread-safe: the methods take the log's locks themselves.
public final class LogMaintenance {
    private static final Logger log = LoggerFactory.getLogger(LogMaintenance.class);
    private static final FileStamp NEVER_MATCHES = new FileStamp(0, 0, -1);

    private final LogState state;
    private final ProducerStates producers;
    private final EpochFile epochFile;
    private final LogFlush flush;
    private final LogAppender appender;
    private final TornTail tornTail;
    private final LogTrimmer trimmer;
    private final LogStartCheckpoint startCheckpoint;
    private volatile boolean wasTopicIdDeleted;
    private volatile boolean cleaningPaused;
    private volatile boolean retainsTombstones;

    LogMaintenance(
            LogState state,
            EpochFile epochFile,
            LogFlush flush,
            LogAppender appender,
            LogTrimmer trimmer,
            LogStartCheckpoint startCheckpoint) {
        this.state = state;
        this.producers = state.producers;
        this.epochFile = epochFile;
        this.flush = flush;
        this.appender = appender;
        this.tornTail = appender.tornTail();
        this.trimmer = trimmer;
        this.startCheckpoint = startCheckpoint;
    }

    boolean isUsable() {
        return !state.health.isClosed() && state.health.failure() == null;
    }

    // --- Flushing --------------------------------------------------------------------------------

    /// Makes all appended records durable.
    public void flush() {
        try {
            flush.flushUpTo(state.end.offset());
        } catch (IOException e) {
            boolean dropped = e instanceof NoSuchFileException && state.health.isClosed();
            if (!dropped) {
                LogFailureException failed = state.health.failed("flush", e);
                if (state.health.failure() == null) {
                    scheduleBackgroundFlush();
                }
                throw failed;
            }
        }
    }

    /// Flushes the log if `flush.ms` has elapsed since the last flush.
    public void flushIfIntervalElapsed() {
        if (isUsable()
                && flush.isFlushIntervalElapsed()
                && flush.recoveryPoint() < state.end.offset()) {
            flush();
        }
    }

    /// Schedules a background flush of any unflushed data, as if it had just been written. Does not
    /// wait for a write in progress.
    public void scheduleBackgroundFlush() {
        if (state.lock.tryLock()) {
            scheduleFlushAndUnlock();
        } else {
            state.environment
                    .scheduler()
                    .run(() -> {
                        state.lock.lock();
                        scheduleFlushAndUnlock();
                    });
        }
    }

    private void scheduleFlushAndUnlock() {
        try {
            if (!flush.isDone()) {
                flush.appended();
            }
        } finally {
            state.lock.unlock();
        }
    }

    /// Whether the scheduled background flush is still needed: false if the log is durable, or if a
    /// flush that producers wait for covers it.
    public boolean needsBackgroundFlush() {
        state.lock.lock();
        try {
            return flush.needsBackgroundFlush();
        } finally {
            state.lock.unlock();
        }
    }

    /// Returns the approximate number of bytes appended since the last flush started.
    public long unflushedBytes() {
        state.lock.lock();
        try {
            return flush.unflushedBytes();
        } finally {
            state.lock.unlock();
        }
    }

    /// Records that the log existed before this process started.
    public void markFromEarlierProcess() {
        flush.fromEarlierProcess();
    }

    public void markTopicIdDeleted() {
        wasTopicIdDeleted = true;
    }

    /// Whether the log was loaded without a topic ID, and no crash explains that.
    public boolean wasTopicIdDeleted() {
        return wasTopicIdDeleted;
    }

    /// Logs a warning if the log has lost records since it reached `offset`.
    ///
    /// @return false if so
    public boolean checkReaches(long offset) {
        long endOffset = state.end.offset();
        if (endOffset < offset) {
            log.warn(
                    "Log {} ends at offset {}, but had reached offset {}. The missing records will be"
                            + " fetched again if another replica has them",
                    state.directory,
                    endOffset,
                    offset);
        }
        return endOffset >= offset;
    }

    /// Removes a mark in the background, unless the log is closed first.
    public void clearLater(Mark mark) {
        state.environment.scheduler().run(() -> clear(mark));
    }

    private void clear(Mark mark) {
        state.segmentsLock.lock();
        try {
            if (!state.health.isClosed()) {
                state.marks().clear(mark);
            }
        } catch (IOException e) {
            log.warn(
                    "Failed to delete {} in {}; the next process will retry: {}",
                    mark.fileName(),
                    state.directory,
                    e.toString());
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Whether some unflushed data was written by an earlier process.
    public boolean hasUnflushedFromEarlierProcess() {
        return flush.hasUnflushedFromEarlierProcess();
    }

    /// Starts a flush of the whole log, leaving the caller to sync the files.
    ///
    /// @return null if the log is closed or has failed
    public @Nullable PendingFlush beginFlush() throws IOException {
        LogFlush.Round round =
                state.health.failure() != null ? null : flush.begin(state.end.offset());
        return round == null ? null : new PendingFlush(flush, round, epochFile);
    }

    // --- Retention and expiration ----------------------------------------------------------------

    /// Deletes the segments that breach the retention settings.
    ///
    /// @return the number of deleted segments
    public int applyRetention() {
        state.segmentsLock.lock();
        try {
            if (!isUsable() || state.health.isFrozen()) {
                return 0;
            }
            startCheckpoint.retireMark();
            long nowMs = state.environment.clock().wallMs();
            trimmer.confirmExpiry(nowMs);
            int count =
                    state.isTiered()
                            ? tieredRetention(nowMs).apply()
                            : trimmer.applyRetention(startCheckpoint, nowMs);
            state.inventory.catchUp(flush.checkpointOffset());
            return count;
        } catch (IOException e) {
            throw state.health.failed("retention", e);
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Advances the start offset of a tiered log as [#applyRetention] would, without deleting or
    /// writing anything.
    public void expireTieredRecords() {
        if (!state.isTiered()) {
            return;
        }
        state.segmentsLock.lock();
        try {
            if (isUsable() && !state.health.isFrozen()) {
                long nowMs = state.environment.clock().wallMs();
                trimmer.confirmExpiry(nowMs);
                tieredRetention(nowMs).expire();
            }
        } catch (IOException e) {
            throw state.health.failed("retention", e);
        } finally {
            state.segmentsLock.unlock();
        }
    }

    private TieredRetention tieredRetention(long nowMs) {
        return new TieredRetention(state, flush, appender, trimmer, startCheckpoint, nowMs);
    }

    /// Removes the state of producers that have been idle for too long.
    public void expireProducers() {
        state.lock.lock();
        try {
            producers.expire(state.environment.clock().wallMs());
            state.updateFirstUnstableOffset();
        } finally {
            state.lock.unlock();
        }
    }

    /// See [ProducerStates#bytesByKind]. Does not block on disk I/O.
    public long[] producerBytes() {
        return producers.bytesByKind();
    }

    /// Whether the node can delay the clients that add producers to this log.
    public boolean isLeader() {
        return state.isLeader;
    }

    /// See [ProducerStates#expireEarly].
    public void expireProducersEarly(EntryKind kind, long keptBytes) {
        state.lock.lock();
        try {
            producers.expireEarly(kind, keptBytes);
            state.updateFirstUnstableOffset();
        } finally {
            state.lock.unlock();
        }
    }

    // --- Compaction ------------------------------------------------------------------------------

    /// Returns the cleaner's view of this log.
    public CleanableLog cleanable() {
        return new LogCompaction(state, this);
    }

    /// Pauses or resumes cleaning. Once a pause returns, the cleaner makes no changes and aborts
    /// any work in progress.
    public void pauseCleaning(boolean paused) {
        state.segmentsLock.lock();
        try {
            cleaningPaused = paused;
        } finally {
            state.segmentsLock.unlock();
        }
    }

    public boolean isCleaningPaused() {
        return cleaningPaused;
    }

    /// Suspends or resumes the expiry of tombstones and transaction markers. A replica that has
    /// copied a record, but misses the tombstone or marker after it, would keep that record for
    /// good. Does not block.
    public void retainTombstones(boolean retains) {
        retainsTombstones = retains;
    }

    boolean retainsTombstones() {
        return retainsTombstones;
    }

    /// Whether the cleaner may modify the log, provided that compaction is enabled.
    boolean isCleanable() {
        return !cleaningPaused && isUsable() && !state.segments.hasDamage();
    }

    // --- Replica moves ---------------------------------------------------------------------------

    /// Whether this is a future log: a copy that will replace a log in another log directory.
    public boolean isFuture() {
        return PartitionDirectoryName.isFuture(state.directory);
    }

    /// Returns a counter that changes with every truncation since the log was opened.
    public int truncations() {
        return state.truncations;
    }

    /// Freezes or unfreezes the log. While it is frozen, appends, deletions and truncations fail;
    /// reads and flushes continue.
    public void freeze(boolean frozen) {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            // Also take the monitor of `state.producers`, because the log start offset can be
            // changed while holding only that monitor.
            synchronized (state.producers) {
                state.health.freeze(frozen);
            }
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    /// Copies the producer state and leader epochs of a frozen log, including those of deleted
    /// records. This log must have caught up with `frozen`. Only one such call may run at a time.
    public void copyStateFrom(PartitionLog frozen) {
        LogState source = frozen.maintenance().state;
        source.lock.lock();
        state.lock.lock();
        try {
            producers.copyFrom(source.producers);
            state.epochs = source.epochs;
            state.listeners = source.listeners;
            state.tieredUpTo(source.tieredOffset);
            state.updateFirstUnstableOffset();
        } finally {
            state.lock.unlock();
            source.lock.unlock();
        }
    }

    /// Copies the state that can still change in a frozen log after [#copyStateFrom]: the high
    /// watermark, transaction verifications, listeners, config and tiering state. Does not block on
    /// disk I/O.
    public void copyLateChangesFrom(PartitionLog frozen) {
        LogState source = frozen.maintenance().state;
        producers.copyVerificationsFrom(source.producers);
        state.raiseHighWatermark(source.highWatermark);
        state.listeners = source.listeners;
        retainsTombstones = frozen.maintenance().retainsTombstones;
        reconfigure(source.config);
        state.tieredUpTo(source.tieredOffset);
    }

    void reconfigure(LogConfig config) {
        boolean flushesSooner = config.flush().messages() < state.config.flush().messages();
        boolean togglesTiering = config.tiering().enabled() != state.isTiered();
        boolean droppedRemote = state.reconfigure(config);
        if (droppedRemote) {
            log.info(
                    "Incremented log start offset to {} for {}, which is not tiered",
                    state.startOffset,
                    state.topicPartition);
        }
        if (togglesTiering && (state.startOffset > 0 || !state.isTiered())) {
            // If the log is tiered at the next startup, its first segment does not imply its start.
            // If it is not, its leader epochs stop waiting for checkpoints after this one.
            state.environment.scheduler().run(startCheckpoint::writeIfPossible);
        }
        if (flushesSooner) {
            scheduleBackgroundFlush();
        }
    }

    /// Advances the log end offset to `offset`, skipping offsets that compaction has removed from
    /// the source log.
    public void skipTo(long offset) {
        state.lock.lock();
        try {
            state.health.checkWritable();
            if (offset > state.end.offset()) {
                state.end = new End(offset, appender.rollTo(offset), 0);
            }
        } catch (IOException e) {
            throw state.health.failed("rolling", e);
        } finally {
            state.lock.unlock();
        }
    }

    // --- Closing ---------------------------------------------------------------------------------

    /// Whether [#close] has anything to write or sync.
    public boolean isCloseDue() {
        state.lock.lock();
        try {
            return isUsable()
                    && (!flush.isDone()
                            || !state.end.segment().isWritten()
                            || producers.isSnapshotDue()
                            || epochFile.isDue());
        } finally {
            state.lock.unlock();
        }
    }

    /// Writes the data that [#close] would write, without syncing it.
    public void writeForClose() {
        state.lock.lock();
        try {
            if (isUsable()) {
                tornTail.cut();
                state.end.segment().writeForClose();
                producers.snapshotAtEnd(false);
            }
        } catch (IOException e) {
            throw state.health.failed("close", e);
        } finally {
            state.lock.unlock();
        }
    }

    /// Records that everything written by [#writeForClose] is durable.
    public void forcedForClose() {
        state.lock.lock();
        try {
            state.end.segment().indexes().forced();
            producers.snapshotForced();
        } finally {
            state.lock.unlock();
        }
    }

    /// Writes and flushes everything that a startup without recovery needs, and closes the files.
    /// Slices that are still being read keep their files open.
    public void close() {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            if (state.health.isClosed()) {
                return;
            }
            if (state.health.failure() == null) {
                tornTail.cut();
                tornTail.force();
                state.end.segment().writeForClose();
                flush.flushUpTo(state.end.offset());
                // The last index entries and the snapshot may be newer than that flush.
                state.end.segment().indexes().forceWritten();
                epochFile.write();
                if (producers.snapshotAtEnd(true) != null) {
                    state.environment.disk().syncDirectory(state.directory);
                }
                flush.activeIndexesForced();
            }
            closeFiles();
        } catch (IOException e) {
            throw state.health.failed("close", e);
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    /// Marks the directory as fully flushed. The log must be closed and be the only log in its
    /// directory.
    void markFlushed() {
        state.health.markFlushed();
    }

    /// Closes the files without flushing, for example when the directory is about to be deleted or
    /// the node has failed.
    public void abandon() {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            closeFiles();
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    private void closeFiles() {
        state.health.close();
        producers.setCharged(false);
        epochFile.close();
        flush.close();
        for (Segment segment : state.segments.all()) {
            // Retire the segment so that a late read cannot open another log's file of the same
            // name.
            segment.retire();
            segment.file().forgetHandles();
        }
    }

    /// Returns the summary of a cleanly closed log, for the next startup.
    ///
    /// @return null if the next startup has to recover the log
    public @Nullable LogSummary summary() throws IOException {
        state.lock.lock();
        try {
            boolean isClean = state.health.isClosed() && state.health.failure() == null;
            return isClean ? summarize() : null;
        } finally {
            state.lock.unlock();
        }
    }

    /// Returns a summary of the current content. The size and modification time recorded for a file
    /// are not meaningful if the file is still being written.
    public LogSummary summarize() throws IOException {
        var segments = new ArrayList<SegmentSummary>();
        for (Segment segment : state.segments.all()) {
            segments.add(SegmentRecovery.summarize(segment));
        }
        // The next startup must list a directory with files to delete, or with a ReplayMark. It
        // still needs the summary, to notice lost records.
        FileStamp directory =
                state.segmentsPendingDeletion.get() == 0 && !state.segments.hasDamage()
                        ? state.environment.disk().stamp(state.directory)
                        : NEVER_MATCHES;
        return new LogSummary(
                state.topicPartition,
                state.topicId,
                directory,
                state.startOffset,
                state.end.offset(),
                state.epochs
                        .truncateFromEnd(state.end.offset())
                        .truncateFromStart(state.startOffset),
                producers.summary(),
                producers.snapshots().offsets(),
                segments);
    }
}
