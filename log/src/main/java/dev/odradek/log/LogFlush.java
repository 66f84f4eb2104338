package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.recover.CutSurvey;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Flushes a log and tracks its recovery point. Files are synced without the log's lock, so appends
/// continue meanwhile. One flush runs at a time and covers all requests made before it started.
///
/// For the active segment only the records are synced: recovery rebuilds its indexes, because the
/// segment that contains the checkpointed offset is never trusted. A roll syncs no index, so
/// [#checkpointOffset] stays inside a segment until a flush has also synced its indexes.
final class LogFlush {
    private static final long NO_NAME = -1;

    private static final long RETRY_MS = 100;

    private final PartitionLog log;
    private final LogState state;
    private final EpochFile epochFile;
    private final Disk disk;
    private final LogScheduler scheduler;
    private final RollMarker rollMarker;
    private final ReentrantLock flushLock = new ReentrantLock();
    // The log end offset at load time. Records below this offset were written by an earlier
    // process.
    private volatile long loadedEndOffset;
    private volatile boolean fromEarlierProcess;
    private volatile long recoveryPoint;
    private volatile long checkpointOffset;
    private volatile long flushedAtMs;
    private boolean closed;
    // Whether an fsync has failed. Later fsyncs then prove nothing, because the kernel marks the
    // pages that it could not write as clean.
    private volatile boolean failed;
    // Records below this offset must be durable before they count as committed. Decreases only on
    // truncation.
    private volatile long requiredOffset;

    // Whether a required flush, which records must wait for before they count as committed, is in
    // flight.
    @GuardedBy("state.lock")
    private boolean requiredFlushInFlight;

    private volatile @Nullable Runnable onRequiredFlush;

    // Whether the scheduler has been notified of unflushed data.
    @GuardedBy("state.lock")
    private boolean schedulerNotified;

    // The base offset of the newest segment whose directory entry is durable, and the value of
    // `state.truncations` when the entry was synced. The count is needed because a truncation may
    // create another segment with the same name.
    private volatile long newestDurableName = NO_NAME;
    private volatile int truncationsAtDurableName;
    // Whether the partition directory, its `partition.metadata` and their directory entries are
    // durable. Until then, no other flushed data is usable.
    private volatile boolean directoryDurable;
    // Set while retention has renamed segments and has not synced the directory yet.
    private volatile boolean hasUnsyncedRemovals;

    // The end position of the log when the last flush started.
    @GuardedBy("state.lock")
    private long flushStartBaseOffset;

    @GuardedBy("state.lock")
    private int flushStartPosition;

    /// @param log the log that owns `state` and `epochFile`
    LogFlush(PartitionLog log, LogState state, EpochFile epochFile, RecoveredLog recovered) {
        this.log = log;
        this.state = state;
        this.epochFile = epochFile;
        this.rollMarker = new RollMarker(state);
        this.disk = state.environment.disk();
        this.scheduler = state.environment.scheduler();
        this.loadedEndOffset = recovered.logEndOffset();
        this.recoveryPoint = recovered.recoveryPoint();
        Segment active = state.end.segment();
        this.checkpointOffset =
                recoveryPoint < recovered.logEndOffset() || active.isWritten()
                        ? recoveryPoint
                        : heldBack(recoveryPoint, active.baseOffset());
        this.directoryDurable = recovered.directoryDurable();
        this.flushedAtMs = state.environment.clock().monotonicMs();
        recordFlushStart();
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    /// See [PartitionLog#checkpointOffset].
    long checkpointOffset() {
        return checkpointOffset;
    }

    /// Returns the offset to checkpoint after a flush up to `flushedOffset`. It stays inside the
    /// active segment, even if the next segment later starts exactly at `flushedOffset`.
    private static long heldBack(long flushedOffset, long activeBaseOffset) {
        return flushedOffset > activeBaseOffset ? flushedOffset - 1 : flushedOffset;
    }

    /// Whether there is nothing left to flush.
    boolean isDone() {
        return isFlushed(state.end.offset());
    }

    /// Whether the records below `offset`, and the indexes of their sealed segments, are durable.
    private boolean isFlushed(long offset) {
        return directoryDurable
                && offset <= recoveryPoint
                && Math.min(offset, state.end.segment().baseOffset()) <= checkpointOffset;
    }

    /// Records that the log existed before this process started.
    void fromEarlierProcess() {
        fromEarlierProcess = true;
    }

    /// Whether some unflushed data, either records or `partition.metadata`, was written by an
    /// earlier process.
    boolean hasUnflushedFromEarlierProcess() {
        return fromEarlierProcess
                && (recoveryPoint < Math.min(loadedEndOffset, state.end.offset())
                        || (!directoryDurable && recoveryPoint == 0));
    }

    /// Sets the listener to call, with no lock held, after each required flush succeeds or fails.
    void onRequiredFlush(Runnable listener) {
        onRequiredFlush = listener;
    }

    /// Returns the offset up to which records may count as committed: the log end offset, unless
    /// records are waiting for a required flush.
    long committableOffset() {
        long end = state.end.offset();
        return requiredOffset > recoveryPoint ? Math.min(recoveryPoint, end) : end;
    }

    /// Whether the records below `endOffset` are waiting for a required flush.
    boolean awaitsFlush(long endOffset) {
        return endOffset <= requiredOffset && endOffset > recoveryPoint;
    }

    /// Notifies the background flusher of an append, and starts a required flush if one is due. The
    /// caller holds the log's lock.
    @SuppressWarnings("GuardedBy") // Checked at run time.
    void appended() {
        state.lock.checkHeld();
        if (!schedulerNotified) {
            schedulerNotified = true;
            scheduler.onUnflushedData(log);
        }
        if (isDue()) {
            requireFlush();
        }
    }

    /// Whether the background flush scheduled for this log is still needed. If not, the next append
    /// notifies the scheduler again. The caller holds the log's lock.
    @SuppressWarnings("GuardedBy") // Checked at run time.
    boolean needsBackgroundFlush() {
        state.lock.checkHeld();
        boolean isCovered = isDone() || (requiredFlushInFlight && awaitsFlush(state.end.offset()));
        if (isCovered) {
            schedulerNotified = false;
        }
        return !isCovered;
    }

    /// Returns the approximate number of bytes appended since the last flush started. The caller
    /// holds the log's lock.
    @SuppressWarnings("GuardedBy") // Checked at run time.
    long unflushedBytes() {
        state.lock.checkHeld();
        SegmentList segments = state.segments;
        int first = segments.floor(flushStartBaseOffset);
        long bytes = first < 0 ? 0 : -flushStartPosition;
        for (int i = Math.max(0, first); i < segments.size(); i++) {
            bytes += segments.get(i).sizeBytes();
        }
        return Math.max(0, bytes);
    }

    @GuardedBy("state.lock")
    private void recordFlushStart() {
        flushStartBaseOffset = state.end.segment().baseOffset();
        flushStartPosition = state.end.position();
    }

    /// Sets whether segments have been removed without a directory sync, in which case every flush
    /// syncs the directory. Otherwise a deleted segment that was never flushed could reappear
    /// corrupt after a crash, and recovery would truncate the newer records.
    void unsyncedRemovals(boolean exist) {
        hasUnsyncedRemovals = exist;
    }

    boolean hasUnsyncedRemovals() {
        return hasUnsyncedRemovals;
    }

    private boolean isDue() {
        return state.end.offset() - recoveryPoint >= state.config.flush().messages()
                || isFlushIntervalElapsed()
                || scheduler.isBehind();
    }

    /// Whether `flush.ms` has elapsed since the last flush. Reads the clock only if `flush.ms` is
    /// set.
    boolean isFlushIntervalElapsed() {
        long flushMs = state.config.flush().ms();
        return flushMs < Long.MAX_VALUE
                && state.environment.clock().monotonicMs() - flushedAtMs >= flushMs;
    }

    /// Schedules a required flush: the records appended so far do not count as committed until it
    /// completes.
    @GuardedBy("state.lock")
    private void requireFlush() {
        requiredOffset = state.end.offset();
        if (!requiredFlushInFlight) {
            requiredFlushInFlight = true;
            scheduler.awaitedFlush(0, this::runRequiredFlush);
        }
    }

    private void runRequiredFlush() {
        boolean gaveUp = false;
        long retryMs = 0;
        try {
            flushUpTo(state.end.offset());
        } catch (IOException e) {
            if (!isClosed()) {
                state.health.failed("flush", e);
            }
            gaveUp = !isRecoverable(e);
            retryMs = RETRY_MS;
        } finally {
            boolean again;
            state.lock.lock();
            try {
                again = !gaveUp && !closed && requiredOffset > recoveryPoint;
                requiredFlushInFlight = again;
            } finally {
                state.lock.unlock();
            }
            if (again) {
                scheduler.awaitedFlush(retryMs, this::runRequiredFlush);
            }
        }
        Runnable listener = onRequiredFlush;
        if (listener != null) {
            listener.run();
        }
    }

    private boolean isClosed() {
        state.lock.lock();
        try {
            return closed;
        } finally {
            state.lock.unlock();
        }
    }

    /// Makes everything below `offset` durable. A caller that holds the log's lock blocks appends
    /// meanwhile.
    void flushUpTo(long offset) throws IOException {
        if (isFlushed(offset)) {
            clearSchedulerNotified();
            return;
        }
        if (state.lock.isHeldByCurrentThread()) {
            // Flush directly instead of waiting for another flush, which may need this lock.
            force(offset);
            return;
        }
        flushLock.lock();
        try {
            if (!isFlushed(offset)) {
                force(offset);
            }
        } finally {
            flushLock.unlock();
        }
    }

    /// The scope of one flush.
    ///
    /// @param offset the offset below which everything is flushed
    /// @param dirty the segments to sync
    /// @param newest the base offset of the active segment, or -1 if its file has not been created
    ///   yet
    /// @param truncations the log's truncation count when the flush started
    record Round(long offset, List<Segment> dirty, long newest, int truncations) {}

    private void force(long upTo) throws IOException {
        Round round = begin(upTo);
        if (round == null) {
            return;
        }
        if (failed) {
            throw new IOException("an earlier flush of this log failed");
        }
        try {
            forceFiles(round);
        } catch (IOException e) {
            failed |= !isRecoverable(e);
            throw e;
        }
        complete(round);
    }

    /// Whether the error implies no loss of records: the partition was deleted, its files could not
    /// be opened, or there was no space for its leader epochs.
    private static boolean isRecoverable(IOException e) {
        return DiskFailureKind.of(e) != DiskFailureKind.BROKEN;
    }

    /// Starts a flush.
    ///
    /// @return null if the log is closed, because the directory may now belong to another log
    @Nullable Round begin(long upTo) {
        state.lock.lock();
        try {
            schedulerNotified = false;
            if (closed) {
                return null;
            }
            List<Segment> dirty = new ArrayList<>();
            // The log may have been truncated since the flush was requested.
            long offset = Math.min(upTo, state.end.offset());
            SegmentList segments = state.segments;
            for (int i = Math.max(0, segments.floor(checkpointOffset)); i < segments.size(); i++) {
                Segment segment = segments.get(i);
                if (segment.baseOffset() < offset) {
                    dirty.add(segment);
                }
            }
            recordFlushStart();
            Segment active = segments.active();
            long newest = active.file().isCreated() ? active.baseOffset() : NO_NAME;
            return new Round(offset, dirty, newest, state.truncations);
        } finally {
            state.lock.unlock();
        }
    }

    private void forceFiles(Round round) throws IOException {
        if (!directoryDurable) {
            PartitionMetadata.force(disk, state.directory, false);
        }
        if (hasUnflushedFromEarlierProcess()) {
            repeatWrites(round);
        }
        for (Segment segment : round.dirty()) {
            long startNanos = state.environment.clock().nanoTime();
            try {
                if (segment.baseOffset() == round.newest()) {
                    segment.forceRecords();
                } else {
                    segment.force();
                }
                state.environment
                        .flushes()
                        .record(state.environment.clock().nanoTime() - startNanos);
            } catch (NoSuchFileException e) {
                if (!segment.isRetired()) {
                    throw e;
                }
            }
        }
        epochFile.write();
        // The directory entries of new segments must be as durable as their content.
        if (!directoryDurable
                || hasUnsyncedRemovals
                || round.newest() != newestDurableName
                || round.truncations() != truncationsAtDurableName) {
            disk.syncDirectory(state.directory);
        }
        if (!directoryDurable) {
            syncParentDirectory();
        }
    }

    private void repeatWrites(Round round) throws IOException {
        var writes = new UnflushedDataRewriter(state);
        for (Segment segment : round.dirty()) {
            writes.rewrite(segment, recoveryPoint, segment.baseOffset() != round.newest());
        }
    }

    private void syncParentDirectory() throws IOException {
        Path parent = state.directory.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    /// Makes the existence of this log durable. The caller holds the log's lock.
    void makeDirectoryDurable() throws IOException {
        state.lock.checkHeld();
        if (!directoryDurable) {
            force(state.end.offset());
        }
    }

    /// See [RollMarker#beforeSparseAppend].
    void beforeSparseAppend(long baseOffset) throws IOException {
        rollMarker.beforeSparseAppend(baseOffset);
    }

    /// Makes durable what recovery needs to know of the active segment, before the next one is
    /// created. The caller holds the log's lock.
    void beforeRoll(long nextBaseOffset) throws IOException {
        if (!rollMarker.beforeRoll(checkpointOffset)) {
            secureFirstSegment();
        }
        secureCompactedSegment(nextBaseOffset);
    }

    /// Syncs the name of a log's only segment before a second one is created, unless a flush has
    /// done so. A file system that reorders directory changes could otherwise keep only the second.
    /// Recovery would take that for a deletion, and the other replicas could adopt the log start.
    private void secureFirstSegment() throws IOException {
        if (state.segments.size() == 1) {
            secureActiveName();
        }
    }

    private void secureActiveName() throws IOException {
        long baseOffset = state.end.segment().baseOffset();
        boolean isDurable =
                recoveryPoint > baseOffset
                        || (newestDurableName == baseOffset
                                && truncationsAtDurableName == state.truncations);
        if (!isDurable) {
            LoopGuard.allowingForce(() -> disk.syncDirectory(state.directory));
        }
    }

    /// Syncs the records and the name of a compacted log's active segment before the next one is
    /// created. A power failure could otherwise leave a gap between them, which recovery would take
    /// for compaction. It also accepts a gap that is too large for a segment.
    private void secureCompactedSegment(long nextBaseOffset) throws IOException {
        boolean isGapAccepted =
                state.config.compaction().enabled()
                        || CutSurvey.isOversizedGap(
                                state.end.segment().baseOffset(), nextBaseOffset);
        if (isGapAccepted && recoveryPoint < state.end.offset()) {
            try {
                LoopGuard.allowingForce(state.end.segment()::forceRecords);
            } catch (IOException e) {
                failed |= !isRecoverable(e);
                throw e;
            }
            secureActiveName();
        }
    }

    /// Records that everything in `round` is durable.
    void complete(Round round) {
        state.lock.lock();
        try {
            directoryDurable = true;
            newestDurableName = round.newest();
            truncationsAtDurableName = round.truncations();
            if (round.truncations() == state.truncations) {
                recoveryPoint = Math.max(recoveryPoint, round.offset());
                checkpointOffset =
                        Math.max(checkpointOffset, heldBack(round.offset(), round.newest()));
            }
            flushedAtMs = state.environment.clock().monotonicMs();
        } finally {
            state.lock.unlock();
        }
    }

    private void clearSchedulerNotified() {
        state.lock.lock();
        try {
            schedulerNotified = false;
        } finally {
            state.lock.unlock();
        }
    }

    /// Schedules a flush of everything before a newly rolled segment.
    ///
    /// @param snapshot the producer state snapshot at `baseOffset`, or null if there is none
    void flushRolledSoon(long baseOffset, @Nullable Path snapshot) {
        scheduler.run(() -> {
            try {
                if (snapshot != null) {
                    forceSnapshot(snapshot);
                }
                flushUpTo(baseOffset);
                advanceRollMark();
                updateInventory();
            } catch (NoSuchFileException e) {
                // The partition was deleted in the meantime.
            } catch (IOException e) {
                state.health.failed("flush up to offset " + baseOffset, e);
            }
            // A full disk can fail the flush, and needs the copy of the segment most.
            Runnable listener = state.onRoll;
            if (listener != null) {
                listener.run();
            }
        });
    }

    private void advanceRollMark() throws IOException {
        state.lock.lock();
        try {
            if (!closed && !state.health.isFrozen()) {
                rollMarker.onFlushed(checkpointOffset);
            }
        } finally {
            state.lock.unlock();
        }
    }

    private void updateInventory() throws IOException {
        state.segmentsLock.lock();
        try {
            if (log.maintenance().isUsable() && !state.health.isFrozen()) {
                state.inventory.update(checkpointOffset);
            }
        } finally {
            state.segmentsLock.unlock();
        }
    }

    private void forceSnapshot(Path snapshot) throws IOException {
        try {
            disk.force(snapshot);
        } catch (NoSuchFileException e) {
            // Retention has deleted the snapshot.
        }
    }

    /// Records that the indexes of the active segment are complete and durable, as after a clean
    /// close. The caller holds the log's lock.
    void activeIndexesForced() {
        state.lock.checkHeld();
        checkpointOffset = recoveryPoint;
    }

    /// Disables all further flushes. The caller holds the log's lock.
    void close() {
        closed = true;
    }

    /// Lowers the tracked offsets after the log was truncated to `offset`.
    void truncateTo(long offset) {
        recoveryPoint = Math.min(recoveryPoint, offset);
        checkpointOffset = Math.min(checkpointOffset, heldBack(offset, 0));
        loadedEndOffset = Math.min(loadedEndOffset, offset);
        requiredOffset = Math.min(requiredOffset, offset);
    }

    void restartAt(long offset) {
        recoveryPoint = offset;
        checkpointOffset = offset;
        loadedEndOffset = Math.min(loadedEndOffset, offset);
        requiredOffset = offset;
    }
}
