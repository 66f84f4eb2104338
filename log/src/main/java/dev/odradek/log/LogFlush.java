package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.TaskLock;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.recover.CutSurvey;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Flushes a log and tracks its recovery point, the offset below which all records are durable.
/// Files are synced without the log's lock, so appends continue meanwhile. One flush runs at a time
/// and covers all requests made before it started.
///
/// A *background flush* only limits how much data a power failure can lose. A *required flush*, as
/// `flush.messages` causes, must complete before its records count as committed.
///
/// For the active segment only the records are synced: recovery rebuilds its indexes, because the
/// segment that contains the checkpointed offset is never trusted. A roll syncs no index, so
/// [#checkpointOffset] stays inside a segment until a flush has also synced its indexes.
///
/// The states change independently of each other:
///
/// ```
/// Status           OPEN -> SYNC_FAILED -> CLOSED, or OPEN -> CLOSED
/// Origin           Created -> Loaded, at startup
/// Directory        Unsynced -> Synced, by the first flush
/// BackgroundFlush  NOT_REQUESTED <-> REQUESTED
/// RequiredFlush    IDLE <-> IN_FLIGHT
/// ```
///
/// Under the log's lock, `checkpointOffset <= recoveryPoint <= log end offset` and `requiredOffset
/// <= log end offset`; see [#checkOffsets].
final class LogFlush {
    // Stands for a base offset where no segment file is known to exist.
    private static final long NO_SEGMENT = -1;

    private static final long RETRY_MS = 100;

    /// Whether the log can still be flushed.
    private enum Status {
        OPEN,
        /// An fsync has failed, so all later flushes fail too. Another fsync would prove nothing,
        /// because the kernel marks the pages that it could not write as clean.
        SYNC_FAILED,
        /// The log is closed. Flushes do nothing, because its directory may belong to another log.
        CLOSED
    }

    /// Whether the log may contain data that an earlier broker process wrote.
    private sealed interface Origin {
        /// This process has created the log.
        record Created() implements Origin {}

        /// The log was loaded at startup.
        ///
        /// @param endOffset the records below this offset were written by an earlier process
        record Loaded(long endOffset) implements Origin {}
    }

    /// The durability of the partition directory and of the file names in it.
    private sealed interface Directory {
        /// A power failure may still lose the directory or its `partition.metadata`, without which
        /// no flushed record is usable.
        record Unsynced() implements Directory {}

        /// The directory, its `partition.metadata` and their directory entries are durable.
        ///
        /// @param newest the base offset of the newest segment whose directory entry is known to be
        ///   durable, or -1
        /// @param truncations the log's truncation count when that entry was synced. A truncation
        ///   may create another file with the same name, whose entry needs another sync
        record Synced(long newest, int truncations) implements Directory {}

        /// Whether the last flush has synced the directory entry of the segment at `baseOffset`,
        /// and the log has not been truncated since.
        default boolean hasSynced(long baseOffset, int currentTruncations) {
            return this instanceof Synced synced
                    && synced.newest() == baseOffset
                    && synced.truncations() == currentTruncations;
        }
    }

    /// Whether the scheduler has been notified that the log has unflushed data.
    private enum BackgroundFlush {
        /// The next append notifies the scheduler.
        NOT_REQUESTED,
        /// The scheduler has been notified, and no flush has started since.
        REQUESTED
    }

    /// The state of the task that flushes records which may not be committed before they are
    /// durable.
    private enum RequiredFlush {
        IDLE,
        /// The task is queued, running or waiting for a retry. It repeats until all records that
        /// wait for it are durable, or the log is closed or has failed.
        IN_FLIGHT
    }

    private final PartitionLog log;
    private final LogState state;
    private final EpochFile epochFile;
    private final Disk disk;
    private final LogScheduler scheduler;
    private final RollMarker rollMarker;
    private final ReentrantLock flushLock = new TaskLock();

    // Atomic, because a failed fsync is recorded at once, without waiting for the log's lock.
    private final AtomicReference<Status> status = new AtomicReference<>(Status.OPEN);
    private volatile @Nullable IOException syncError;
    private volatile Origin origin = new Origin.Created();
    private volatile Directory directory;

    @GuardedBy("state.lock")
    private BackgroundFlush backgroundFlush = BackgroundFlush.NOT_REQUESTED;

    @GuardedBy("state.lock")
    private RequiredFlush requiredFlush = RequiredFlush.IDLE;

    private volatile long recoveryPoint;
    private volatile long checkpointOffset;
    // Records below this offset must be durable before they count as committed, even after the
    // required flush has failed. Decreases only on truncation.
    private volatile long requiredOffset;
    private volatile long flushedAtMs;
    // Set while retention has renamed segments and has not synced the directory yet.
    private volatile boolean hasUnsyncedRemovals;

    // The active segment and its size when the last flush started, to estimate the unflushed bytes.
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
        this.recoveryPoint = recovered.recoveryPoint();
        Segment active = state.end.segment();
        this.checkpointOffset =
                recoveryPoint < recovered.logEndOffset() || active.isWritten()
                        ? recoveryPoint
                        : heldBack(recoveryPoint, active.baseOffset());
        this.directory =
                recovered.directoryDurable()
                        ? new Directory.Synced(NO_SEGMENT, 0)
                        : new Directory.Unsynced();
        this.flushedAtMs = state.environment.clock().monotonicMs();
        recordFlushStart();
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    /// Returns the offset to write to the recovery point checkpoint. It lags behind the recovery
    /// point while indexes are unflushed; see [PartitionLog#checkpointOffset].
    long checkpointOffset() {
        return checkpointOffset;
    }

    /// Returns the offset to checkpoint after a flush up to `flushedOffset`. That is one less if
    /// the active segment has flushed records, so that recovery rebuilds its unflushed indexes even
    /// if the next segment later starts exactly at `flushedOffset`.
    private static long heldBack(long flushedOffset, long activeBaseOffset) {
        return flushedOffset > activeBaseOffset ? flushedOffset - 1 : flushedOffset;
    }

    /// Whether there is nothing left to flush.
    boolean isDone() {
        return isFlushed(state.end.offset());
    }

    /// Whether the records below `offset`, and the indexes of their sealed segments, are durable.
    private boolean isFlushed(long offset) {
        return isDirectoryDurable()
                && offset <= recoveryPoint
                && Math.min(offset, state.end.segment().baseOffset()) <= checkpointOffset;
    }

    private boolean isDirectoryDurable() {
        return directory instanceof Directory.Synced;
    }

    /// Records that the log existed before this process started. Must be called before the first
    /// append.
    void fromEarlierProcess() {
        origin = new Origin.Loaded(state.end.offset());
    }

    /// Whether some unflushed data, either records or `partition.metadata`, was written by an
    /// earlier process.
    boolean hasUnflushedFromEarlierProcess() {
        return origin instanceof Origin.Loaded loaded
                && (recoveryPoint < Math.min(loaded.endOffset(), state.end.offset())
                        || (!isDirectoryDurable() && recoveryPoint == 0));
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
        if (backgroundFlush == BackgroundFlush.NOT_REQUESTED) {
            backgroundFlush = BackgroundFlush.REQUESTED;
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
        boolean isCovered =
                isDone()
                        || (requiredFlush == RequiredFlush.IN_FLIGHT
                                && awaitsFlush(state.end.offset()));
        if (isCovered) {
            backgroundFlush = BackgroundFlush.NOT_REQUESTED;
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

    /// Sets whether retention has removed segments and has not synced the directory yet. Meanwhile,
    /// every flush syncs the directory. Without that, a deleted segment that was never flushed
    /// could reappear corrupt after a crash, and recovery would truncate the newer records.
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
        if (requiredFlush == RequiredFlush.IDLE) {
            requiredFlush = RequiredFlush.IN_FLIGHT;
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
        } catch (LogFailureException _) {
            // The offsets are out of order. checkOffsets has failed the log and logged the reason.
            gaveUp = true;
        } finally {
            boolean again;
            state.lock.lock();
            try {
                again = !gaveUp && status.get() != Status.CLOSED && requiredOffset > recoveryPoint;
                requiredFlush = again ? RequiredFlush.IN_FLIGHT : RequiredFlush.IDLE;
            } finally {
                state.lock.unlock();
            }
            if (again) {
                scheduler.awaitedFlush(retryMs, this::runRequiredFlush);
            }
        }
        state.listeners.onRequiredFlush.run();
    }

    private boolean isClosed() {
        state.lock.lock();
        try {
            return status.get() == Status.CLOSED;
        } finally {
            state.lock.unlock();
        }
    }

    /// Makes everything below `offset` durable. A caller that holds the log's lock blocks appends
    /// meanwhile.
    void flushUpTo(long offset) throws IOException {
        if (isFlushed(offset)) {
            clearBackgroundRequest();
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

    /// The records and segments that one flush makes durable.
    ///
    /// @param offset the offset below which everything is flushed
    /// @param dirty the segments to sync
    /// @param newest the base offset of the active segment, or -1 if its file has not been created
    ///   yet
    /// @param truncations the log's truncation count when the flush started
    record Round(long offset, List<Segment> dirty, long newest, int truncations) {}

    private void force(long upTo) throws IOException {
        Round round = beginUnlessFailed(upTo);
        if (round == null) {
            return;
        }
        try {
            forceFiles(round);
        } catch (IOException e) {
            onSyncError(e);
            throw e;
        }
        complete(round);
    }

    private @Nullable Round beginUnlessFailed(long upTo) throws IOException {
        // The lock keeps a concurrent close from replacing SYNC_FAILED between the two steps.
        state.lock.lock();
        try {
            Round round = begin(upTo);
            if (status.get() == Status.SYNC_FAILED) {
                throw new IOException("an earlier flush of this log failed", syncError);
            }
            return round;
        } finally {
            state.lock.unlock();
        }
    }

    private void onSyncError(IOException e) {
        if (!isRecoverable(e)) {
            syncError = e;
            status.compareAndSet(Status.OPEN, Status.SYNC_FAILED);
            LogMoment.FLUSH_FAILED.reach();
        }
    }

    /// Whether a flush that failed with this error has lost no records: the partition was deleted,
    /// its files could not be opened, or there was no space for its leader epochs.
    private static boolean isRecoverable(IOException e) {
        return DiskFailureKind.of(e) != DiskFailureKind.BROKEN;
    }

    /// Starts a flush of the records below `upTo`, and selects the segments to sync. The caller
    /// syncs them and then calls [#complete].
    ///
    /// @return null if the log is closed, because the directory may now belong to another log
    @Nullable Round begin(long upTo) {
        state.lock.lock();
        try {
            backgroundFlush = BackgroundFlush.NOT_REQUESTED;
            if (status.get() == Status.CLOSED) {
                return null;
            }
            checkOffsets();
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
            long newest = active.file().isCreated() ? active.baseOffset() : NO_SEGMENT;
            return new Round(offset, dirty, newest, state.truncations);
        } finally {
            state.lock.unlock();
        }
    }

    private void forceFiles(Round round) throws IOException {
        if (!isDirectoryDurable()) {
            // An earlier process may have died with the only report of a failed writeback.
            boolean isInherited = origin instanceof Origin.Loaded && recoveryPoint == 0;
            PartitionMetadata.force(disk, state.directory, isInherited);
        }
        if (hasUnflushedFromEarlierProcess()) {
            LogMoment.INHERITED_WRITES_REPEATING.reach();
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
        if (hasUnsyncedRemovals || !directory.hasSynced(round.newest(), round.truncations())) {
            disk.syncDirectory(state.directory);
        }
        if (!isDirectoryDurable()) {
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

    /// Flushes the log if a power failure could still lose its partition directory. The caller
    /// holds the log's lock.
    void makeDirectoryDurable() throws IOException {
        state.lock.checkHeld();
        if (!isDirectoryDurable()) {
            force(state.end.offset());
        }
    }

    /// Records on disk that the segment at `baseOffset` is about to get an offset gap that is not
    /// caused by compaction, as in a mirrored log; see [RollMarker#beforeSparseAppend].
    void beforeSparseAppend(long baseOffset) throws IOException {
        rollMarker.beforeSparseAppend(baseOffset);
    }

    /// Prepares a segment roll: syncs what recovery needs to notice if a power failure loses the
    /// active segment, or its end, but keeps the next one. The caller holds the log's lock.
    void beforeRoll(long nextBaseOffset) throws IOException {
        if (!rollMarker.beforeRoll(checkpointOffset)) {
            secureFirstSegment();
        }
        secureCompactedSegment(nextBaseOffset);
    }

    /// Syncs the directory entry of a log's only segment before a second one is created, unless a
    /// flush has done so. After a power failure, a file system that reorders directory changes
    /// could otherwise keep only the second. Recovery would assume that retention had deleted the
    /// first, and the other replicas could adopt the higher log start offset.
    private void secureFirstSegment() throws IOException {
        if (state.segments.size() == 1) {
            secureActiveName();
        }
    }

    private void secureActiveName() throws IOException {
        long baseOffset = state.end.segment().baseOffset();
        boolean isDurable =
                recoveryPoint > baseOffset || directory.hasSynced(baseOffset, state.truncations);
        if (!isDurable) {
            LoopGuard.allowingForce(() -> disk.syncDirectory(state.directory));
        }
    }

    /// Syncs the records and the directory entry of a compacted log's active segment before the
    /// next one is created. A power failure could otherwise leave an offset gap between the two,
    /// which recovery would mistake for compaction. Does the same for any log if the base offsets
    /// differ by more than a segment can span, because recovery accepts such a gap too.
    private void secureCompactedSegment(long nextBaseOffset) throws IOException {
        boolean isGapAccepted =
                state.config.compaction().enabled()
                        || CutSurvey.isOversizedGap(
                                state.end.segment().baseOffset(), nextBaseOffset);
        if (isGapAccepted && recoveryPoint < state.end.offset()) {
            try {
                LoopGuard.allowingForce(state.end.segment()::forceRecords);
            } catch (IOException e) {
                onSyncError(e);
                throw e;
            }
            secureActiveName();
        }
    }

    /// Completes a flush whose files have been synced, and advances the recovery point.
    void complete(Round round) {
        state.lock.lock();
        try {
            if (!directory.hasSynced(round.newest(), round.truncations())) {
                directory = new Directory.Synced(round.newest(), round.truncations());
            }
            // After a truncation, the flushed offsets may belong to other, unflushed records.
            if (round.truncations() == state.truncations) {
                long flushedOffset = Math.max(recoveryPoint, round.offset());
                checkOrder(flushedOffset);
                recoveryPoint = flushedOffset;
                checkpointOffset =
                        Math.max(checkpointOffset, heldBack(round.offset(), round.newest()));
            }
            flushedAtMs = state.environment.clock().monotonicMs();
        } finally {
            state.lock.unlock();
        }
    }

    /// Asserts that no offset claims more durable or pending records than the log has. Otherwise
    /// later appends would count as flushed, and recovery would skip them. The caller holds the
    /// log's lock.
    ///
    /// @throws LogFailureException if the assertion fails. This log then rejects appends, but its
    ///   log directory stays online
    void checkOffsets() {
        checkOrder(recoveryPoint);
    }

    private void checkOrder(long flushedOffset) {
        state.lock.checkHeld();
        long endOffset = state.end.offset();
        try {
            Invariant.check(
                    checkpointOffset <= flushedOffset,
                    "the offset to checkpoint is above the recovery point");
            Invariant.check(
                    flushedOffset <= endOffset, "the recovery point is above the log end offset");
            Invariant.check(
                    requiredOffset <= endOffset, "a flush is required above the log end offset");
        } catch (BrokenInvariantException e) {
            throw state.health.failedByBug(
                    "the check of checkpoint offset %d, recovery point %d, required offset %d and log end offset %d"
                            .formatted(checkpointOffset, flushedOffset, requiredOffset, endOffset),
                    e);
        }
    }

    private void clearBackgroundRequest() {
        state.lock.lock();
        try {
            backgroundFlush = BackgroundFlush.NOT_REQUESTED;
        } finally {
            state.lock.unlock();
        }
    }

    /// Schedules a flush of everything before a newly rolled segment.
    ///
    /// @param snapshot the producer state snapshot at the new segment, or null if there is none
    void flushRolledSoon(@Nullable Path snapshot) {
        // The offsets of a gap before the new segment must not count as flushed, because the log
        // ends before them if their next batch is lost.
        long endOffset = state.end.offset();
        scheduler.run(() -> {
            try {
                if (snapshot != null) {
                    forceSnapshot(snapshot);
                }
                LogMoment.ROLLED_SEGMENT_FLUSHING.reach();
                flushUpTo(endOffset);
                advanceRollMark();
                updateInventory();
            } catch (NoSuchFileException e) {
                // The partition was deleted in the meantime.
            } catch (IOException e) {
                state.health.failed("flush up to offset " + endOffset, e);
            }
            // A full disk can fail the flush, and needs the copy of the segment most.
            state.listeners.onRoll.run();
        });
    }

    private void advanceRollMark() throws IOException {
        state.lock.lock();
        try {
            if (status.get() != Status.CLOSED && !state.health.isFrozen()) {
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
        status.set(Status.CLOSED);
    }

    /// Lowers the tracked offsets after the log was truncated to `offset`.
    void truncateTo(long offset) {
        recoveryPoint = Math.min(recoveryPoint, offset);
        checkpointOffset = Math.min(checkpointOffset, heldBack(offset, 0));
        truncateLoadedRecords(offset);
        requiredOffset = Math.min(requiredOffset, offset);
    }

    /// Resets the tracked offsets after all records were removed and the log restarts at `offset`.
    void restartAt(long offset) {
        recoveryPoint = offset;
        checkpointOffset = offset;
        truncateLoadedRecords(offset);
        requiredOffset = offset;
    }

    private void truncateLoadedRecords(long offset) {
        if (origin instanceof Origin.Loaded loaded && offset < loaded.endOffset()) {
            origin = new Origin.Loaded(offset);
        }
    }
}
