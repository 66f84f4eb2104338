package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/// The state shared by the components of a log. There are two kinds of locks:
///
/// - The write lock ([#lock]) and [#segmentsLock] are held during I/O. Event loops never wait for
///   them.
/// - The state lock, which is the monitor of [#producers], is never held during I/O. It guards the
///   producer state, the leader epochs, the log start offset and the high watermark. Any thread may
///   take it, after all other locks.
///
/// Readers take neither kind. A reader must read `end` before `segments`, because a new segment is
/// added to `segments` before `end` points to it.
final class LogState {
    /// The end of the log.
    ///
    /// @param offset the log end offset
    /// @param segment the active segment
    /// @param position the size of the active segment in bytes
    record End(long offset, Segment segment, int position) {}

    /// The cached file position of an offset.
    ///
    /// @param truncations the log's truncation count when the position was valid
    record OffsetLocation(long offset, Segment segment, int position, int truncations) {}

    final LogEnvironment environment;
    final TopicPartition topicPartition;
    final Path directory;
    final LogHealth health;
    private final BooleanSupplier wasCleaned;

    /// Whether a repair has seen a batch that the cleaner of another replica has rewritten.
    volatile boolean wasCleanedElsewhere;

    // Held while removing or replacing segments, from selecting them until the change is durable.
    // Taken before `lock`.
    final DiskLock segmentsLock;
    final DiskLock lock;
    final ProducerStates producers;
    final InventoryFile inventory;

    volatile Uuid topicId;
    volatile LogConfig config;
    volatile SegmentList segments;
    volatile End end;
    // Below the base offset of the first segment only if the log is tiered.
    volatile long startOffset;
    volatile long highWatermark;
    // The first offset of the oldest transaction that is open or whose marker is not yet
    // replicated, or -1 if there is none.
    volatile long firstUnstableOffset;
    // The last write time, in epoch ms, of the producer with the oldest open transaction, or -1 if
    // no transaction is open.
    volatile long oldestTransactionMs = -1;
    volatile int producerCount;
    // Whether a leader epoch has begun here since the last replicated append.
    volatile boolean isLeader;
    volatile LeaderEpochs epochs;
    // Incremented at the start and the end of each truncation, which invalidates positions found
    // before or during it.
    volatile int truncations;
    // Replaced at the start and the end of each truncation within a segment.
    volatile TruncationWatch truncationWatch = new TruncationWatch();
    // Positive while there are `.deleted` or temporary files, which a startup must delete.
    final AtomicInteger segmentsPendingDeletion = new AtomicInteger();
    // Whether the cleaner or a repair owns the `.cleaned` and `.swap` names; see SegmentSwap.
    final AtomicBoolean isRewriting = new AtomicBoolean();
    volatile TieredOffset tieredOffset = TieredOffset.NONE;
    volatile LogListeners listeners = new LogListeners();

    @GuardedBy("producers")
    private boolean isTruncating;

    // Whether a crash may take the log start offset back to the checkpointed one, below the first
    // segment. The leader epochs must then reach back that far.
    @GuardedBy("producers")
    private boolean startsAtCheckpoint;

    LogState(
            LogEnvironment environment,
            TopicPartition topicPartition,
            Uuid topicId,
            Path directory,
            LogConfig config,
            LogHealth health,
            BooleanSupplier wasCleaned,
            RecoveredLog recovered) {
        this.environment = environment;
        this.topicPartition = topicPartition;
        this.topicId = topicId;
        this.directory = directory;
        this.segmentsLock = new DiskLock(directory);
        this.lock = new DiskLock(directory);
        this.config = config;
        this.health = health;
        this.wasCleaned = wasCleaned;
        this.producers = recovered.producers();
        this.inventory = new InventoryFile(this);
        this.segments = new SegmentList(recovered.segments());
        Segment active = segments.active();
        this.end = new End(recovered.logEndOffset(), active, active.sizeBytes());
        this.startOffset = recovered.logStartOffset();
        this.highWatermark = localStartOffset();
        this.epochs = recovered.epochs();
        this.startsAtCheckpoint = config.tiering().enabled();
        producers.setCharged(true);
        updateFirstUnstableOffset();
    }

    /// Publishes the new log end after the producer state is updated, so that the high watermark
    /// cannot pass a transaction that is not yet known to be open.
    void appended(End newEnd) {
        if (newEnd.offset() < end.offset()) {
            throw new BrokenInvariantException(
                    "an append takes the end of %s back from %d to %d"
                            .formatted(topicPartition, end.offset(), newEnd.offset()));
        }
        synchronized (producers) {
            producers.endOffset(newEnd.offset());
            updateFirstUnstableOffset();
            end = newEnd;
        }
    }

    /// Advances the high watermark, at most to the log end offset. Does nothing during a
    /// truncation.
    ///
    /// @return whether the high watermark advanced
    boolean raiseHighWatermark(long offset) {
        if (offset <= highWatermark) {
            return false;
        }
        synchronized (producers) {
            long value = Math.min(offset, end.offset());
            if (value <= highWatermark || isTruncating) {
                return false;
            }
            highWatermark = value;
            producers.highWatermark(value);
            updateFirstUnstableOffset();
            return true;
        }
    }

    /// Advances the log start offset and, if needed, the high watermark. Does nothing during a
    /// truncation.
    ///
    /// @return whether the log start offset advanced
    boolean raiseStartOffset(long offset) {
        synchronized (producers) {
            if (offset <= startOffset || isTruncating) {
                return false;
            }
            startOffset = offset;
            highWatermark = Math.max(highWatermark, offset);
            if (!startsAtCheckpoint) {
                epochs = epochs.truncateFromStart(offset);
            }
            producers.logStartOffset(offset);
            updateFirstUnstableOffset();
        }
        listeners.onLogStartRaised.run();
        return true;
    }

    /// Drops the leader epochs before a log start offset that has been checkpointed.
    ///
    /// @param wasTiered whether the log was tiered when that checkpoint began
    void onStartCheckpointed(long offset, boolean wasTiered) {
        synchronized (producers) {
            startsAtCheckpoint = wasTiered || isTiered();
            if (!isTruncating) {
                epochs =
                        epochs.truncateFromStart(
                                startsAtCheckpoint ? Math.min(offset, startOffset) : startOffset);
            }
        }
    }

    /// Invalidates the cached file positions, and the slices that reach beyond `offset`. The caller
    /// holds the write lock.
    void invalidateReadsFrom(long offset) {
        lock.checkHeld();
        truncations++;
        truncationWatch = truncationWatch.truncateTo(offset);
    }

    /// Sets whether a truncation is in progress, during which only the holder of the write lock may
    /// change offsets.
    void truncating(boolean now) {
        synchronized (producers) {
            isTruncating = now;
            dropRemoteUnlessTiered();
        }
    }

    /// Asserts that this thread may lower the offsets, and that no other can raise them meanwhile.
    void checkTruncating() {
        segmentsLock.checkHeld();
        lock.checkHeld();
        synchronized (producers) {
            Invariant.check(isTruncating, "%s is cut outside a truncation", topicPartition);
        }
    }

    /// Returns what the log knows about a segment. For the active segment, the caller holds the
    /// write lock.
    SegmentExtent extentOf(Segment segment) {
        long endOffset = end.offset();
        SegmentList all = segments;
        Segment next = all.after(all.floor(segment.baseOffset()));
        return new SegmentExtent(
                directory,
                segment.baseOffset(),
                next == null ? endOffset : next.baseOffset(),
                segment.sizeBytes(),
                epochs);
    }

    boolean isTiered() {
        return config.tiering().enabled();
    }

    /// Whether the next startup may take offsets below the first segment for remote records. This
    /// includes a log that is not tiered now, because tiering may be enabled while the node is
    /// down.
    boolean mayLoadAsTiered() {
        return isTiered() || environment.loadsAsTiered().test(topicPartition.topic());
    }

    boolean hasRemoteRecords() {
        return isTiered() && startOffset < segments.first().baseOffset();
    }

    long localStartOffset() {
        long firstBaseOffset = segments.first().baseOffset();
        return Math.max(startOffset, firstBaseOffset);
    }

    long lastTieredOffset() {
        TieredOffset tiered = tieredOffset;
        return tiered.offset() < 0 ? -1 : tiered.in(this);
    }

    void tieredUpTo(TieredOffset offset) {
        synchronized (producers) {
            tieredOffset = isTiered() ? offset : TieredOffset.NONE;
        }
    }

    /// Applies a new config.
    ///
    /// @return whether the log start offset advanced, because the log is no longer tiered
    boolean reconfigure(LogConfig newConfig) {
        synchronized (producers) {
            config = newConfig;
            startsAtCheckpoint |= isTiered();
            return dropRemoteUnlessTiered();
        }
    }

    /// Removes the first segment from the list, without deleting its records from a tiered log. The
    /// caller holds the write lock.
    void dropFirstSegment() {
        lock.checkHeld();
        synchronized (producers) {
            segments = segments.withoutFirst(1);
            dropRemoteUnlessTiered();
        }
    }

    /// Advances the start of a log that is not tiered to its first segment (KIP-950). Every change
    /// that can race with disabling calls this, under the state lock.
    @GuardedBy("producers")
    private boolean dropRemoteUnlessTiered() {
        if (isTiered()) {
            return false;
        }
        tieredOffset = TieredOffset.NONE;
        return raiseStartOffset(segments.first().baseOffset());
    }

    /// See [LogTiering#extendEpochs].
    boolean replaceEpochs(LeaderEpochs expected, LeaderEpochs replacement) {
        synchronized (producers) {
            boolean isCurrent = !isTruncating && isTiered() && epochs.equals(expected);
            if (isCurrent) {
                epochs = replacement;
            }
            return isCurrent;
        }
    }

    void changeEpochs(UnaryOperator<LeaderEpochs> change) {
        synchronized (producers) {
            epochs = change.apply(epochs);
        }
    }

    /// Whether the log is compacted, or was in the past. May block; the caller must hold no lock.
    boolean mayBeCompacted() {
        return config.compaction().enabled() || wasCleaned.getAsBoolean();
    }

    /// Waits for a change to the segment files to finish. Called by a reader that found a file
    /// missing.
    ///
    /// @throws dev.odradek.base.disk.NotResidentException if the caller must not block on disk I/O
    void awaitSegmentChange() {
        if (!lock.tryLock()) {
            ResidentReads.checkMayBlock();
            lock.lock();
        }
        lock.unlock();
    }

    /// Throws `damage` unless a truncation may explain it, in which case the reader must retry.
    ///
    /// @param seen the truncation count before the read
    void throwUnlessTruncated(DamagedSegmentException damage, int seen)
            throws DamagedSegmentException {
        awaitSegmentChange();
        if (truncations == seen) {
            throw damage;
        }
    }

    /// Publishes the first unstable offset and the producer metrics. Call after every change to the
    /// producer state.
    void updateFirstUnstableOffset() {
        synchronized (producers) {
            long first = producers.firstUnstableOffset(startOffset);
            long unstable = first < 0 ? -1 : Math.max(first, startOffset);
            if (unstable != firstUnstableOffset) {
                firstUnstableOffset = unstable;
            }
            long oldestMs = first < 0 ? -1 : producers.oldestTransactionMs(startOffset);
            if (oldestMs != oldestTransactionMs) {
                oldestTransactionMs = oldestMs;
            }
            int count = producers.entries().size();
            if (count != producerCount) {
                producerCount = count;
            }
        }
    }

    LogOffsets offsets() {
        // Read the high watermark before the first unstable offset, because a transaction is
        // published as open before the high watermark passes it.
        long start = startOffset;
        long high = highWatermark;
        long unstable = firstUnstableOffset;
        long last = Math.max(high, end.offset());
        return new LogOffsets(start, lastStable(unstable, high), high, last);
    }

    long lastStableOffset() {
        long high = highWatermark;
        return lastStable(firstUnstableOffset, high);
    }

    private static long lastStable(long unstable, long high) {
        return unstable >= 0 && unstable < high ? unstable : high;
    }

    Marks marks() {
        return new Marks(environment.disk(), directory);
    }
}
