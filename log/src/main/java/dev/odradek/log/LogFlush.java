package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskTrouble;
import dev.odradek.log.checkpoint.PartitionMetadata;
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
/// segment that contains the checkpointed offset is never trusted. A roll syncs nothing, so
/// [#checkpointOffset] stays inside a segment until a flush has also synced its indexes.
final class LogFlush {
    private static final long NO_NAME = -1;

    private static final long RETRY_MS = 100;

    private final PartitionLog log;
    private final LogState state;
    private final EpochFile epochFile;
    private final Disk disk;
    private final LogScheduler scheduler;
    private final ReentrantLock flushLock = new ReentrantLock();
    // The log end offset at load time. Records below this offset were written by an earlier
    // process.
    private volatile long foundEndOffset;
    private volatile boolean ofEarlierProcess;
    private volatile long recoveryPoint;
    private volatile long checkpointOffset;
    private volatile long flushedAtMs;
    private boolean closed;
    // After an fsync has failed, later ones prove nothing: the kernel marks the pages that it could
    // not write as clean.
    private volatile boolean failed;
    // Records below this offset must be durable before they count as committed. Decreases only on
    // truncation.
    private volatile long owed;
    // Whether a required flush is in flight. Guarded by the log's lock.
    private boolean settling;
    private volatile @Nullable Runnable onSettled;
    // Whether the scheduler has been notified of unflushed data. Guarded by the log's lock.
    private boolean announced;
    // The base offset of the newest segment whose directory entry is durable, and
    // `state.truncations` at that time, because a truncation may create another segment with the
    // same name.
    private volatile long newestDurableName = NO_NAME;
    private volatile int truncationsBeforeIt;
    // Whether the partition directory, its `partition.metadata` and their directory entries are
    // durable. Until then, no other flushed data is usable.
    private volatile boolean rooted;
    // Set while retention has renamed segments and has not synced the directory yet.
    private volatile boolean hasUnsyncedRemovals;
    // The end position of the log when the last flush started. Guarded by the log's lock.
    private long begunBaseOffset;
    private int begunPosition;

    /// @param log the log that owns `state` and `epochFile`
    LogFlush(PartitionLog log, LogState state, EpochFile epochFile, RecoveredLog recovered) {
        this.log = log;
        this.state = state;
        this.epochFile = epochFile;
        this.disk = state.environment.disk();
        this.scheduler = state.environment.scheduler();
        this.foundEndOffset = recovered.logEndOffset();
        this.recoveryPoint = recovered.recoveryPoint();
        Segment active = state.end.segment();
        this.checkpointOffset =
                recoveryPoint < recovered.logEndOffset() || active.isWritten()
                        ? recoveryPoint
                        : heldBack(recoveryPoint, active.baseOffset());
        this.rooted = recovered.rooted();
        this.flushedAtMs = state.environment.clock().monotonicMs();
        noteBeginning();
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    /// See [PartitionLog#checkpointOffset].
    long checkpointOffset() {
        return checkpointOffset;
    }

    /// Keeps a flushed offset inside the active segment, even if the next segment starts at that
    /// offset.
    private static long heldBack(long flushedOffset, long activeBaseOffset) {
        return flushedOffset > activeBaseOffset ? flushedOffset - 1 : flushedOffset;
    }

    /// Whether there is nothing left to flush.
    boolean isDone() {
        return isFlushed(state.end.offset());
    }

    /// Whether the records below `offset`, and the indexes of their sealed segments, are durable.
    private boolean isFlushed(long offset) {
        return rooted
                && offset <= recoveryPoint
                && Math.min(offset, state.end.segment().baseOffset()) <= checkpointOffset;
    }

    /// Records that the log existed before this process started.
    void ofEarlierProcess() {
        ofEarlierProcess = true;
    }

    /// Whether some unflushed data, either records or `partition.metadata`, was written by an
    /// earlier process.
    boolean holdsUnflushedOfEarlier() {
        return ofEarlierProcess
                && (recoveryPoint < Math.min(foundEndOffset, state.end.offset())
                        || (!rooted && recoveryPoint == 0));
    }

    /// Sets the listener to call, with no lock held, after each required flush succeeds or fails.
    void onSettled(Runnable listener) {
        onSettled = listener;
    }

    /// Returns the offset up to which records may count as committed: the log end offset, unless
    /// records are waiting for a required flush.
    long settledOffset() {
        long end = state.end.offset();
        return owed > recoveryPoint ? Math.min(recoveryPoint, end) : end;
    }

    /// Whether the records below `endOffset` are waiting for a required flush.
    boolean owes(long endOffset) {
        return endOffset <= owed && endOffset > recoveryPoint;
    }

    /// Notifies the background flusher of an append, and starts a required flush if one is due. The
    /// caller holds the log's lock.
    void appended() {
        if (!announced) {
            announced = true;
            scheduler.wrote(log);
        }
        if (isDue()) {
            owe();
        }
    }

    /// Whether the background flush scheduled for this log is still needed. If not, the next append
    /// notifies the scheduler again. The caller holds the log's lock.
    boolean needsBackgroundFlush() {
        boolean isCovered = isDone() || (settling && owes(state.end.offset()));
        if (isCovered) {
            announced = false;
        }
        return !isCovered;
    }

    /// Returns the approximate number of bytes appended since the last flush started. The caller
    /// holds the log's lock.
    long unflushedBytes() {
        SegmentList segments = state.segments;
        int first = segments.floor(begunBaseOffset);
        long bytes = first < 0 ? 0 : -begunPosition;
        for (int i = Math.max(0, first); i < segments.size(); i++) {
            bytes += segments.get(i).sizeBytes();
        }
        return Math.max(0, bytes);
    }

    private void noteBeginning() {
        begunBaseOffset = state.end.segment().baseOffset();
        begunPosition = state.end.position();
    }

    /// Sets whether every flush must sync the directory. Otherwise a deleted segment that was never
    /// flushed could reappear corrupt after a crash, and recovery would truncate the newer records.
    void unsyncedRemovals(boolean exist) {
        hasUnsyncedRemovals = exist;
    }

    private boolean isDue() {
        return state.end.offset() - recoveryPoint >= state.config.flush().messages()
                || isOld()
                || scheduler.isBehind();
    }

    /// Whether `flush.ms` has elapsed since the last flush. Reads the clock only if `flush.ms` is
    /// set.
    boolean isOld() {
        long flushMs = state.config.flush().ms();
        return flushMs < Long.MAX_VALUE
                && state.environment.clock().monotonicMs() - flushedAtMs >= flushMs;
    }

    /// Schedules a flush, which everything appended so far must wait for before it counts as
    /// committed.
    private void owe() {
        owed = state.end.offset();
        if (!settling) {
            settling = true;
            scheduler.awaitedFlush(0, this::settle);
        }
    }

    private void settle() {
        boolean gaveUp = false;
        long retryMs = 0;
        try {
            flushUpTo(state.end.offset());
        } catch (IOException e) {
            if (!isClosed()) {
                state.health.failed("flush", e);
            }
            gaveUp = !isDiskFine(e);
            retryMs = RETRY_MS;
        } finally {
            boolean again;
            state.lock.lock();
            try {
                again = !gaveUp && !closed && owed > recoveryPoint;
                settling = again;
            } finally {
                state.lock.unlock();
            }
            if (again) {
                scheduler.awaitedFlush(retryMs, this::settle);
            }
        }
        Runnable listener = onSettled;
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
            takeBackAnnouncement();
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
            failed |= !isDiskFine(e);
            throw e;
        }
        complete(round);
    }

    /// Whether the error implies no loss of records: the partition was deleted, its files could not
    /// be opened, or there was no space for its leader epochs.
    private static boolean isDiskFine(IOException e) {
        return DiskTrouble.of(e) != DiskTrouble.BROKEN;
    }

    /// Starts a flush.
    ///
    /// @return null if the log is closed, because the directory may now belong to another log
    @Nullable Round begin(long upTo) {
        state.lock.lock();
        try {
            announced = false;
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
            noteBeginning();
            Segment active = segments.active();
            long newest = active.file().isCreated() ? active.baseOffset() : NO_NAME;
            return new Round(offset, dirty, newest, state.truncations);
        } finally {
            state.lock.unlock();
        }
    }

    private void forceFiles(Round round) throws IOException {
        if (!rooted) {
            PartitionMetadata.force(disk, state.directory, false);
        }
        if (holdsUnflushedOfEarlier()) {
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
        if (!rooted
                || hasUnsyncedRemovals
                || round.newest() != newestDurableName
                || round.truncations() != truncationsBeforeIt) {
            disk.syncDirectory(state.directory);
        }
        if (!rooted) {
            forceRoot();
        }
    }

    private void repeatWrites(Round round) throws IOException {
        var writes = new RepeatedWrites(state);
        for (Segment segment : round.dirty()) {
            writes.repeat(segment, recoveryPoint, segment.baseOffset() != round.newest());
        }
    }

    private void forceRoot() throws IOException {
        Path parent = state.directory.getParent();
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    /// Makes the existence of this log durable. The caller holds the log's lock.
    void root() throws IOException {
        if (!rooted) {
            force(state.end.offset());
        }
    }

    /// Records that everything in `round` is durable.
    void complete(Round round) {
        state.lock.lock();
        try {
            rooted = true;
            newestDurableName = round.newest();
            truncationsBeforeIt = round.truncations();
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

    private void takeBackAnnouncement() {
        state.lock.lock();
        try {
            announced = false;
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
            } catch (NoSuchFileException e) {
                // The partition was deleted in the meantime.
            } catch (IOException e) {
                state.health.failed("flush up to offset " + baseOffset, e);
            }
        });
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
        checkpointOffset = recoveryPoint;
    }

    /// Disables all further flushes. The caller holds the log's lock.
    void close() {
        closed = true;
    }

    /// Lowers the tracked offsets after the log was truncated to `offset`.
    void atMost(long offset) {
        recoveryPoint = Math.min(recoveryPoint, offset);
        checkpointOffset = Math.min(checkpointOffset, heldBack(offset, 0));
        foundEndOffset = Math.min(foundEndOffset, offset);
        owed = Math.min(owed, offset);
    }

    void restartAt(long offset) {
        recoveryPoint = offset;
        checkpointOffset = offset;
        foundEndOffset = Math.min(foundEndOffset, offset);
        owed = offset;
    }
}
