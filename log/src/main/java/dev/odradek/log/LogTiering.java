package dev.odradek.log;

import dev.odradek.base.check.Invariant;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.util.List;

/// The operations of a log that tiered storage needs (KIP-405). The log knows nothing of the store;
/// it is only informed how far its records have been copied.
///
/// ```
///  logStartOffset     localStartOffset     lastTieredOffset             logEndOffset
///        |   remote only   |   remote and local   |        local only        |
/// ```
///
/// Thread-safe. Methods that are documented as blocking may throw [LogFailureException], and must
/// not be called on an event loop. A replica move replaces the log, so do not keep this object.
public final class LogTiering {
    /// The closed segments that have not been copied yet.
    public record Backlog(int segments, long bytes) {}

    /// The aborted transactions found in the local segments.
    ///
    /// @param searchedFromOffset the base offset of the first local segment at the time of the
    ///   search; markers below it must be searched in remote storage
    public record LocalAborts(long searchedFromOffset, List<AbortedTransaction> transactions) {}

    /// The result of [#restartFrom]. Unless it is [#RESTARTED], the log is unchanged.
    public enum Restart {
        RESTARTED,
        CORRUPT_SNAPSHOT,
        /// The log's config does not enable tiering, so the log could not keep its start offset.
        NOT_TIERED
    }

    private final PartitionLog log;
    private final LogState state;
    private final LogFlush flush;
    private final LogReader reader;
    private final LogStartCheckpoint startCheckpoint;

    LogTiering(
            PartitionLog log,
            LogState state,
            LogFlush flush,
            LogReader reader,
            LogStartCheckpoint startCheckpoint) {
        this.log = log;
        this.state = state;
        this.flush = flush;
        this.reader = reader;
        this.startCheckpoint = startCheckpoint;
    }

    // --- Copying ---------------------------------------------------------------------------------

    /// Returns the last offset of this log that is in remote storage, or -1 if there is none or
    /// [#tieredUpTo] has not been called since the log was loaded.
    public long lastTieredOffset() {
        return state.lastTieredOffset();
    }

    /// Like [#tieredUpTo(long, LeaderEpochs)], with the log's current leader epochs.
    public void tieredUpTo(long offset) {
        tieredUpTo(offset, state.epochs);
    }

    /// Records that all records up to and including `offset` are in remote storage, so that the
    /// next retention check may delete them locally. Replaces the previous offset, even a higher
    /// one. Does nothing unless the log is tiered.
    ///
    /// @param epochs the leader epochs by which the remote segments were selected; the offset
    ///   applies only as far as the log's epochs agree with them, now and later
    public void tieredUpTo(long offset, LeaderEpochs epochs) {
        state.tieredUpTo(new TieredOffset(offset, epochs));
    }

    /// Leases the segment that contains `fromOffset`, or the first local segment if that offset is
    /// not local. Blocking: flushes the segment and rebuilds its producer snapshot if necessary.
    public NextCopy nextToCopy(long fromOffset) {
        state.segmentsLock.lock();
        try {
            state.health.checkOpen();
            return new CopyCandidates(state, flush)
                    .next(fromOffset, startCheckpoint.durableOffset());
        } catch (IOException e) {
            throw state.health.failed("leasing the segment at offset " + fromOffset, e);
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Returns the closed segments that have records above [#lastTieredOffset].
    public Backlog backlog() {
        SegmentList segments = state.segments;
        long from = Math.max(lastTieredOffset() + 1, state.startOffset);
        int first = Math.max(0, segments.floor(from));
        List<Segment> closed = segments.all().subList(first, segments.size() - 1);
        return new Backlog(closed.size(), closed.stream().mapToLong(Segment::sizeBytes).sum());
    }

    /// Returns the size of the local segments that start above `offset`, including the active one.
    /// If `offset` is the last remote offset, adding the remote size counts no byte twice.
    public long bytesAfter(long offset) {
        SegmentList segments = state.segments;
        int first = Math.max(segments.floor(offset) + 1, segments.floor(state.startOffset));
        return segments.withoutFirst(first).sizeBytes();
    }

    // --- Expiry and reading ----------------------------------------------------------------------

    /// Whether the log starts before its first local segment.
    public boolean hasRemoteRecords() {
        return state.hasRemoteRecords();
    }

    /// Replaces the leader epochs with ones that reach further back. The next flush writes them.
    ///
    /// @return false if the log no longer has the epochs `known`, or is being truncated
    public boolean extendEpochs(LeaderEpochs known, LeaderEpochs extended) {
        return state.replaceEpochs(known, extended);
    }

    /// Advances the log start offset to at least `offset` and makes it durable, after which remote
    /// segments below `offset` may be deleted. Also works once tiering is disabled. Blocking.
    ///
    /// @return false if `offset` is above the high watermark, or the log is being truncated
    public boolean raiseLogStart(long offset) {
        return log.deleteRecordsBefore(offset) == ErrorCode.NONE
                && startCheckpoint.write() >= offset;
    }

    /// Returns the aborted transactions that overlap the offsets `[fromOffset, untilOffset)` and
    /// whose markers are local. Blocking. Call this before searching the remote segments, because
    /// local retention may move markers to the remote tier in between.
    public LocalAborts abortedTransactions(long fromOffset, long untilOffset) {
        try {
            state.health.checkOpen();
            return reader.aborted(fromOffset, untilOffset);
        } catch (IOException e) {
            throw state.health.failedToRead("lookup of aborted transactions", e);
        }
    }

    // --- Restarting ------------------------------------------------------------------------------

    /// Removes all local records and starts the log again after records that are in remote storage.
    /// Blocking. A crash leaves a prefix of the old log, an empty log without remote records, or
    /// the complete result.
    ///
    /// @param localStartOffset the new log end offset; at least `logStartOffset`
    /// @param epochs the leader epochs of the remote records; entries outside them are ignored
    /// @param producerSnapshot the producer state as of `localStartOffset`; empty if there is none
    public Restart restartFrom(
            long logStartOffset,
            long localStartOffset,
            LeaderEpochs epochs,
            byte[] producerSnapshot) {
        Invariant.check(
                0 <= logStartOffset && logStartOffset <= localStartOffset,
                "the log start offset %s is not in [0, %s]",
                logStartOffset,
                localStartOffset);
        byte[] producers =
                producerSnapshot.length == 0
                        ? ProducerSnapshot.encode(List.of())
                        : producerSnapshot;
        if (!ProducerSnapshot.isValid(producers)) {
            return Restart.CORRUPT_SNAPSHOT;
        }
        if (!state.isTiered()) {
            return Restart.NOT_TIERED;
        }
        // A follower with a full disk soon falls behind the local log of its leader.
        state.health.checkSpace(state.environment.disk());
        LeaderEpochs kept =
                epochs.truncateFromStart(logStartOffset).truncateFromEnd(localStartOffset);
        log.restart(
                logStartOffset,
                trimmer -> trimmer.restartFrom(logStartOffset, localStartOffset, kept, producers));
        return Restart.RESTARTED;
    }

    /// Restarts this log at the first local segment of `source`, with the log start offset, leader
    /// epochs and producer state of the records before it. Blocking.
    public Restart restartFromLocalStartOf(PartitionLog source) {
        LogState from = source.tiering().state;
        long localStart;
        byte[] producers;
        from.segmentsLock.lock();
        try {
            from.health.checkOpen();
            localStart = from.segments.first().baseOffset();
            producers = new BoundarySnapshots(from).at(localStart);
        } catch (IOException e) {
            throw from.health.failedToRead("reading the producer state", e);
        } finally {
            from.segmentsLock.unlock();
        }
        // Read the epochs first, so that they are not cut above the log start offset.
        LeaderEpochs epochs = from.epochs;
        return restartFrom(Math.min(from.startOffset, localStart), localStart, epochs, producers);
    }
}
