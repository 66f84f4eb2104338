package dev.odradek.log;

import dev.odradek.log.LogState.End;
import dev.odradek.log.compact.CleanableLog;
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

/// A log for whoever keeps it, beside those who append and read: flushes, retention, cleaning,
/// moves to another log directory, and its end.
///
/// Many logs are closed faster together: first each [#writeForClose]s, then all are flushed at once
/// and told so by [#forcedForClose], and [#close] is left with nothing to force.
///
/// Threads: any; it takes the log's locks.
public final class LogUpkeep {
    private final LogState state;
    private final ProducerStates producers;
    private final EpochFile epochFile;
    private final LogFlush flush;
    private final LogAppender appender;
    private final TornTail tornTail;
    private final LogTrimmer trimmer;
    private volatile boolean cleaningPaused;

    LogUpkeep(
            LogState state,
            EpochFile epochFile,
            LogFlush flush,
            LogAppender appender,
            LogTrimmer trimmer) {
        this.state = state;
        this.producers = state.producers;
        this.epochFile = epochFile;
        this.flush = flush;
        this.appender = appender;
        this.tornTail = appender.tornTail();
        this.trimmer = trimmer;
    }

    private boolean isUsable() {
        return !state.health.isClosed() && state.health.failure() == null;
    }

    // --- flushing --------------------------------------------------------------------------------

    /// Makes everything that was appended durable.
    public void flush() {
        try {
            flush.flushUpTo(state.end.offset());
        } catch (IOException e) {
            boolean dropped = e instanceof NoSuchFileException && state.health.isClosed();
            if (!dropped) {
                LogFailureException failed = state.health.failed("flush", e);
                if (state.health.failure() == null) {
                    announceUnflushed();
                }
                throw failed;
            }
        }
    }

    /// Flushes when the last flush is `flush.ms` ago.
    public void flushIfOld() {
        if (isUsable() && flush.isOld() && flush.recoveryPoint() < state.end.offset()) {
            flush();
        }
    }

    /// Has what is not durable yet flushed in the background, as if it had just been written. Does
    /// not wait for a write in progress.
    public void announceUnflushed() {
        if (state.lock.tryLock()) {
            announceAndUnlock();
        } else {
            state.environment
                    .scheduler()
                    .run(() -> {
                        state.lock.lock();
                        announceAndUnlock();
                    });
        }
    }

    private void announceAndUnlock() {
        try {
            if (!flush.isDone()) {
                flush.appended();
            }
        } finally {
            state.lock.unlock();
        }
    }

    /// Whether the background flush that the log was announced for is needed: false if the log is
    /// durable, or a flush that producers wait for covers it.
    public boolean needsBackgroundFlush() {
        state.lock.lock();
        try {
            return flush.needsBackgroundFlush();
        } finally {
            state.lock.unlock();
        }
    }

    /// About how many bytes were appended since the last flush began.
    public long unflushedBytes() {
        state.lock.lock();
        try {
            return flush.unflushedBytes();
        } finally {
            state.lock.unlock();
        }
    }

    /// The log was there when this process began.
    public void ofEarlierProcess() {
        flush.ofEarlierProcess();
    }

    /// Whether an earlier process has written some of what is not durable yet.
    public boolean holdsUnflushedOfEarlier() {
        return flush.holdsUnflushedOfEarlier();
    }

    /// Begins a flush of everything, whose files somebody else forces.
    ///
    /// @return null when there is nothing to do
    public @Nullable PendingFlush beginFlush() throws IOException {
        LogFlush.Round round =
                state.health.failure() != null ? null : flush.begin(state.end.offset());
        return round == null ? null : new PendingFlush(flush, round, epochFile);
    }

    // --- what goes with time ---------------------------------------------------------------------

    /// Deletes the segments that have outlived the settings.
    ///
    /// @return how many
    public int applyRetention() {
        state.segmentsLock.lock();
        try {
            return isUsable() && !state.health.isFrozen() ? trimmer.applyRetention() : 0;
        } catch (IOException e) {
            throw state.health.failed("retention", e);
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Forgets producers that were idle for too long.
    public void expireProducers() {
        state.lock.lock();
        try {
            producers.expire(state.environment.clock().wallMs());
            state.updateFirstUnstableOffset();
        } finally {
            state.lock.unlock();
        }
    }

    // --- cleaning --------------------------------------------------------------------------------

    /// The log for the cleaner.
    public CleanableLog cleanable() {
        return new LogCompaction(state, this);
    }

    /// From when this returns until it is taken back the cleaner changes nothing: what it is about
    /// to do it gives up.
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

    /// Whether the cleaner may change the log, should its settings ask for that.
    boolean isCleanable() {
        return !cleaningPaused && isUsable();
    }

    // --- moving ----------------------------------------------------------------------------------

    /// Whether this is a copy that is to take the place of a log in another log directory.
    public boolean isFuture() {
        var name = PartitionDirectoryName.parse(String.valueOf(state.directory.getFileName()));
        return name != null && name.purpose() == PartitionDirectoryName.Purpose.FUTURE;
    }

    /// How often the log was truncated since it was opened.
    public int truncations() {
        return state.truncations;
    }

    /// From when this returns until it is taken back nothing is appended, deleted or truncated;
    /// such calls fail. Reads and flushes go on.
    public void freeze(boolean frozen) {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            // The start offset moves under the state lock alone.
            synchronized (state.producers) {
                state.health.freeze(frozen);
            }
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    /// Knows from now on all that a frozen log, whose records this one has up to the end, knows of
    /// producers and leader epochs, be it of records that are gone. Only one such call at a time.
    public void takeOver(PartitionLog frozen) {
        LogState theirs = frozen.upkeep().state;
        theirs.lock.lock();
        state.lock.lock();
        try {
            producers.takeOver(theirs.producers);
            state.epochs = theirs.epochs;
            state.updateFirstUnstableOffset();
        } finally {
            state.lock.unlock();
            theirs.lock.unlock();
        }
    }

    /// Takes over what can change in a frozen log after [#takeOver]: its high watermark, its
    /// verifications and its configuration. Does not wait for a disk.
    public void takeOverLateChanges(PartitionLog frozen) {
        LogState theirs = frozen.upkeep().state;
        producers.takeOverVerifications(theirs.producers);
        state.raiseHighWatermark(theirs.highWatermark);
        reconfigure(theirs.config);
    }

    void reconfigure(LogConfig config) {
        boolean flushesSooner = config.flush().messages() < state.config.flush().messages();
        state.config = config;
        if (flushesSooner) {
            announceUnflushed();
        }
    }

    /// The next record has `offset`, at least the log's end: of those before, cleaning has left
    /// nothing in the log that this is the copy of.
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

    // --- closing ---------------------------------------------------------------------------------

    /// Whether [#close] has something to write or to force.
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

    /// Writes, unforced, what [#close] would write.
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

    /// All that [#writeForClose] has written is durable.
    public void forcedForClose() {
        state.lock.lock();
        try {
            state.end.segment().indexes().forced();
            producers.snapshotForced();
        } finally {
            state.lock.unlock();
        }
    }

    /// Writes and flushes all that a clean start wants to find, and closes the files. Slices that
    /// are still read keep theirs.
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
                // The last entries of the indexes and the snapshot may be younger than that flush.
                state.end.segment().indexes().forceWritten();
                epochFile.write();
                if (producers.snapshotAtEnd(true) != null) {
                    state.environment.disk().syncDirectory(state.directory);
                }
                flush.activeIndexesForced();
            }
            end();
        } catch (IOException e) {
            throw state.health.failed("close", e);
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    /// The log is the only one of its directory, and closed: all of it is on the device.
    void markFlushed() {
        state.health.markFlushed();
    }

    /// Closes the files as they are, as when the directory is to be deleted or the node has failed.
    public void abandon() {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            end();
        } finally {
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    private void end() {
        state.health.close();
        epochFile.close();
        flush.close();
        for (Segment segment : state.segments.all()) {
            // A read that comes late must not find what another log has under the same name.
            segment.retire();
            segment.file().forgetHandles();
        }
    }

    /// What a log that was closed well holds, for the next start.
    ///
    /// @return null where the next start has something to put in order
    public @Nullable LogSummary summary() throws IOException {
        state.lock.lock();
        try {
            boolean isSound =
                    state.health.isClosed()
                            && state.health.failure() == null
                            && state.undeletedSegments.get() == 0;
            return isSound ? summarize() : null;
        } finally {
            state.lock.unlock();
        }
    }

    /// What the log holds now; of files that are written to the stamps say little.
    public LogSummary summarize() throws IOException {
        var segments = new ArrayList<SegmentSummary>();
        for (Segment segment : state.segments.all()) {
            segments.add(SegmentRecovery.summarize(segment));
        }
        return new LogSummary(
                state.topicPartition,
                state.topicId,
                state.environment.disk().stamp(state.directory),
                state.startOffset,
                state.end.offset(),
                state.epochs
                        .truncateFromEnd(state.end.offset())
                        .truncateFromStart(state.startOffset),
                producers.summary(),
                producers.snapshots(),
                segments);
    }
}
