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

/// Makes a log durable and knows how far it is. Files are forced without the log's lock, so that
/// appends go on meanwhile; one flush at a time, and one serves all that have come before it began.
///
/// Of an active segment only the records are forced: after a crash its indexes are built again,
/// since the segment that holds the checkpointed offset is never trusted. A roll forces nothing, so
/// [#checkpointOffset] stays inside a segment until a flush has forced its indexes, too.
final class LogFlush {
    private static final long NO_NAME = -1;

    private static final long RETRY_MS = 100;

    private final PartitionLog log;
    private final LogState state;
    private final EpochFile epochFile;
    private final Disk disk;
    private final LogScheduler scheduler;
    private final ReentrantLock flushLock = new ReentrantLock();
    // What is below it an earlier process has written.
    private volatile long foundEndOffset;
    private volatile boolean ofEarlierProcess;
    private volatile long recoveryPoint;
    private volatile long checkpointOffset;
    private volatile long flushedAtMs;
    private boolean closed;
    // Once a force has failed no later one says anything: the kernel takes what it could not write
    // for written.
    private volatile boolean failed;
    // What was appended below it may not count as committed before it is durable; never less than
    // what was once owed, except after a truncation.
    private volatile long owed;
    // Whether a flush of what is owed is on its way; guarded by the log's lock.
    private boolean settling;
    private volatile @Nullable Runnable onSettled;
    // Whether somebody was told that there is something to flush; guarded by the log's lock.
    private boolean announced;
    // Base offset of the newest segment whose name is durable, and `state.truncations` when it
    // became so: after a truncation there may be another segment of the same name.
    private volatile long newestDurableName = NO_NAME;
    private volatile int truncationsBeforeIt;
    // Whether the directory, what binds it to its topic, and their names are durable: nothing else
    // is of use to anybody before.
    private volatile boolean rooted;
    // Set while retention has renamed segments and has not synced the directory yet.
    private volatile boolean hasUnsyncedRemovals;
    // The end of the log when the last flush began; guarded by the log's lock.
    private long begunBaseOffset;
    private int begunPosition;

    /// @param log whose state and epochs the others are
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

    /// Keeps a flushed offset inside the active segment, even if the next segment begins there.
    private static long heldBack(long flushedOffset, long activeBaseOffset) {
        return flushedOffset > activeBaseOffset ? flushedOffset - 1 : flushedOffset;
    }

    /// Whether there is nothing that a flush has to make durable.
    boolean isDone() {
        return isFlushed(state.end.offset());
    }

    /// Whether the records below `offset`, and the indexes of their sealed segments, are durable.
    private boolean isFlushed(long offset) {
        return rooted
                && offset <= recoveryPoint
                && Math.min(offset, state.end.segment().baseOffset()) <= checkpointOffset;
    }

    /// The log was there when this process began.
    void ofEarlierProcess() {
        ofEarlierProcess = true;
    }

    /// Whether an earlier process has written some of what a flush has to make durable: records, or
    /// what binds the directory to its topic.
    boolean holdsUnflushedOfEarlier() {
        return ofEarlierProcess
                && (recoveryPoint < Math.min(foundEndOffset, state.end.offset())
                        || (!rooted && recoveryPoint == 0));
    }

    /// From now on `listener` is called after each flush of what was owed, done or failed, with no
    /// lock held.
    void onSettled(Runnable listener) {
        onSettled = listener;
    }

    /// The offset up to which records may count as committed: the log's end, unless some of them
    /// wait for a flush.
    long settledOffset() {
        long end = state.end.offset();
        return owed > recoveryPoint ? Math.min(recoveryPoint, end) : end;
    }

    /// Whether the records below `endOffset` wait for a flush.
    boolean owes(long endOffset) {
        return endOffset <= owed && endOffset > recoveryPoint;
    }

    /// The log has something new: whoever flushes in the background is told, and where the topic's
    /// settings ask for a flush, it begins. The caller holds the log's lock.
    void appended() {
        if (!announced) {
            announced = true;
            scheduler.wrote(log);
        }
        if (isDue()) {
            owe();
        }
    }

    /// Whether the background flush that this log was announced for is needed. If it is not, the
    /// next append announces the log again. The caller holds the log's lock.
    boolean needsBackgroundFlush() {
        boolean isCovered = isDone() || (settling && owes(state.end.offset()));
        if (isCovered) {
            announced = false;
        }
        return !isCovered;
    }

    /// About how many bytes were appended since the last flush began. The caller holds the log's
    /// lock.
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

    /// While this is set, every flush syncs the directory. A removed segment that was never flushed
    /// could otherwise come back damaged, and recovery would cut the log off before newer records.
    void unsyncedRemovals(boolean exist) {
        hasUnsyncedRemovals = exist;
    }

    private boolean isDue() {
        return state.end.offset() - recoveryPoint >= state.config.flush().messages()
                || isOld()
                || scheduler.isBehind();
    }

    /// Whether the last flush is `flush.ms` ago. The clock is asked only where that is set.
    boolean isOld() {
        long flushMs = state.config.flush().ms();
        return flushMs < Long.MAX_VALUE
                && state.environment.clock().monotonicMs() - flushedAtMs >= flushMs;
    }

    /// Everything that is appended by now must be durable before it counts: flushes soon.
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

    /// Makes everything below `offset` durable. A caller that holds the log's lock keeps appends
    /// waiting.
    void flushUpTo(long offset) throws IOException {
        if (isFlushed(offset)) {
            takeBackAnnouncement();
            return;
        }
        if (state.lock.isHeldByCurrentThread()) {
            // Never wait for another flush, which may want this lock: force on our own.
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

    /// What a flush set out to make durable.
    ///
    /// @param offset below it everything
    /// @param dirty segments with something to force
    /// @param newest base offset of the active segment; -1 while its file is yet to be made
    /// @param truncations of the log when it began
    record Round(long offset, List<Segment> dirty, long newest, int truncations) {}

    private void force(long upTo) throws IOException {
        Round round = begin(upTo);
        if (round == null) {
            return;
        }
        if (failed) {
            throw new IOException("an earlier flush has failed");
        }
        try {
            forceFiles(round);
        } catch (IOException e) {
            failed |= !isDiskFine(e);
            throw e;
        }
        complete(round);
    }

    /// Whether no record failed to be written: the partition was deleted, its files could not be
    /// opened, or there was no room for its leader epochs.
    private static boolean isDiskFine(IOException e) {
        return DiskTrouble.of(e) != DiskTrouble.BROKEN;
    }

    /// Begins a flush.
    ///
    /// @return null when the log is closed: the directory may be another log's by now
    @Nullable Round begin(long upTo) {
        state.lock.lock();
        try {
            announced = false;
            if (closed) {
                return null;
            }
            List<Segment> dirty = new ArrayList<>();
            // It may have been truncated since the caller asked.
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
        // New segments' names must survive as their content does.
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

    /// Makes durable that there is this log. The caller holds the log's lock.
    void root() throws IOException {
        if (!rooted) {
            force(state.end.offset());
        }
    }

    /// What the round set out for is durable.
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

    /// Flushes what lies before a new segment, soon.
    ///
    /// @param snapshot of the producers at its beginning; null when there is none
    void flushRolledSoon(long baseOffset, @Nullable Path snapshot) {
        scheduler.run(() -> {
            try {
                if (snapshot != null) {
                    forceSnapshot(snapshot);
                }
                flushUpTo(baseOffset);
            } catch (NoSuchFileException e) {
                // The partition was deleted meanwhile.
            } catch (IOException e) {
                state.health.failed("flush up to " + baseOffset, e);
            }
        });
    }

    private void forceSnapshot(Path snapshot) throws IOException {
        try {
            disk.force(snapshot);
        } catch (NoSuchFileException e) {
            // Retention took it.
        }
    }

    /// Records that the indexes of the active segment are complete and durable, as after a clean
    /// close. The caller holds the log's lock.
    void activeIndexesForced() {
        checkpointOffset = recoveryPoint;
    }

    /// Never flushes again. The caller holds the log's lock.
    void close() {
        closed = true;
    }

    /// The log was truncated to `offset`.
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
