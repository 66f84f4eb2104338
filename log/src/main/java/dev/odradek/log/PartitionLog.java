package dev.odradek.log;

import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.producer.VerificationStart;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.TimestampOffset;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The on-disk log of one partition.
///
/// ```
///  logStartOffset          lastStableOffset   highWatermark   logEndOffset
///        |  decided and replicated  |   replicated   |   written    |
///        v                          v                v              v
///  [segment 0 .......][segment 100 .............][segment 200 (active) ...]
/// ```
///
/// The oldest records of a tiered log are not on this disk; see [LogTiering].
///
/// Thread-safe. Appends, rolls and truncations take the write lock, which is held during I/O, and
/// must not be called on an event loop. Reads take no lock. The high watermark, log start offset,
/// leader epochs and producer state remain available while a write is blocked; see [LogState]. Any
/// method may throw [LogFailureException] if the disk fails; [LogHealth] describes the effect on
/// later calls.
public final class PartitionLog {
    private static final Logger log = LoggerFactory.getLogger(PartitionLog.class);

    private final LogState state;
    private final LogReader reader;
    private final TimestampLookup timestamps;
    private final EpochFile epochFile;
    private final LogFlush flush;
    private final LogAppender appender;
    private final LogTrimmer trimmer;
    private final LogMaintenance maintenance;
    private final Checkpoints checkpoints;
    private final LogStartCheckpoint startCheckpoint;

    /// The checkpoint files that record offsets of the log.
    public interface Checkpoints {
        Checkpoints NONE =
                new Checkpoints() {
                    @Override
                    public void truncated(TopicPartition partition, long offset) {}

                    @Override
                    public void uncompacted(TopicPartition partition) {}

                    @Override
                    public boolean wasCleaned(TopicPartition partition) {
                        return false;
                    }

                    @Override
                    public void writeLogStart(PartitionLog changed) {}
                };

        /// Lowers checkpointed offsets above `offset`, so that they do not apply to the records
        /// written there after a truncation.
        void truncated(TopicPartition partition, long offset) throws IOException;

        /// Durably makes the cleaner start over with the whole log.
        void uncompacted(TopicPartition partition) throws IOException;

        /// Whether the cleaner has ever started cleaning the log, regardless of the current topic
        /// config. May block.
        boolean wasCleaned(TopicPartition partition);

        /// Durably records the current log start offset.
        ///
        /// @throws LogFailureException if the checkpoint cannot be written
        void writeLogStart(PartitionLog changed);
    }

    /// A change that replaces all segments of the log.
    @FunctionalInterface
    interface Replacement {
        void run(LogTrimmer trimmer) throws IOException;
    }

    public PartitionLog(
            LogEnvironment environment,
            TopicPartition topicPartition,
            Uuid topicId,
            Path directory,
            LogConfig config,
            DirectoryHealth health,
            Checkpoints checkpoints,
            RecoveredLog recovered) {
        this.checkpoints = checkpoints;
        this.state =
                new LogState(
                        environment,
                        topicPartition,
                        topicId,
                        directory,
                        config,
                        new LogHealth(
                                directory,
                                health,
                                () ->
                                        environment
                                                .scheduler()
                                                .damageListener()
                                                .onDamage(topicPartition)),
                        () -> checkpoints.wasCleaned(topicPartition),
                        recovered);
        this.reader = new LogReader(this, state);
        this.timestamps = new TimestampLookup(state);
        this.epochFile = new EpochFile(state);
        this.flush = new LogFlush(this, state, epochFile, recovered);
        this.appender = new LogAppender(state, flush);
        this.trimmer = new LogTrimmer(state, epochFile, flush, appender);
        this.startCheckpoint = new LogStartCheckpoint(this, state, epochFile, checkpoints);
        this.maintenance =
                new LogMaintenance(state, epochFile, flush, appender, trimmer, startCheckpoint);
    }

    // --- Properties ------------------------------------------------------------------------------

    public TopicPartition topicPartition() {
        return state.topicPartition;
    }

    /// Returns the topic ID, or [Uuid#ZERO] if the directory was created by a release without topic
    /// IDs.
    public Uuid topicId() {
        return state.topicId;
    }

    /// Durably assigns a topic ID to a log that has none.
    ///
    /// @return false if the log has a different topic ID
    public boolean assignTopicId(Uuid id) {
        state.lock.lock();
        try {
            if (state.topicId.equals(Uuid.ZERO)) {
                PartitionMetadata.write(state.environment.disk(), state.directory, id);
                state.topicId = id;
            }
            return state.topicId.equals(id);
        } catch (IOException e) {
            throw state.health.failed("writing partition.metadata", e);
        } finally {
            state.lock.unlock();
        }
    }

    public Path directory() {
        return state.directory;
    }

    /// Returns the maintenance operations: flushing, retention, compaction, replica moves and
    /// closing.
    public LogMaintenance maintenance() {
        return maintenance;
    }

    /// Returns the operations of tiered storage. They are available even if the log is not tiered.
    public LogTiering tiering() {
        return new LogTiering(this, state, flush, reader, startCheckpoint);
    }

    /// Returns the operations that find and repair damaged segments.
    public LogRepair repair() {
        return new LogRepair(this, state, epochFile, checkpoints);
    }

    /// Returns the threads and the health of the log directory. A [StandaloneLog] has none.
    public DirectoryIo io() {
        if (state.environment.scheduler() instanceof DirectoryIo io) {
            return io;
        }
        throw new IllegalStateException(this + " is outside the log directories");
    }

    public LogConfig config() {
        return state.config;
    }

    /// Applies a new config. If it does not enable tiering, the log start offset advances to the
    /// local log start offset, which gives up any remote records for good (KIP-950).
    public void reconfigure(LogConfig newConfig) {
        maintenance.reconfigure(newConfig);
    }

    public long logStartOffset() {
        return state.startOffset;
    }

    /// Returns an offset below which no crash can bring records back. It follows the log start
    /// offset through [#checkpointStartOffset].
    public long durableStartOffset() {
        return startCheckpoint.durableOffset();
    }

    /// Makes the current log start offset durable, without blocking. Concurrent calls for the logs
    /// of a directory share a flush.
    ///
    /// @param done called on a worker with no lock held, with KAFKA_STORAGE_ERROR if the write
    ///   failed or the log is closed
    public void checkpointStartOffset(Consumer<ErrorCode> done) {
        startCheckpoint.writeSoon(done);
    }

    /// Whether the segment files would yield the log start offset after a crash.
    public boolean startsAtFirstSegment() {
        // In this order, because a removal is announced before the first segment changes.
        return state.startOffset <= firstSegmentBaseOffset() && !flush.hasUnsyncedRemovals();
    }

    /// Returns the first offset on this disk. It is above the log start offset only if the log is
    /// tiered.
    public long localStartOffset() {
        return state.localStartOffset();
    }

    public long logEndOffset() {
        return state.end.offset();
    }

    public long highWatermark() {
        return state.highWatermark;
    }

    /// Returns the offset below which all records are replicated and all transactions are decided.
    public long lastStableOffset() {
        return state.lastStableOffset();
    }

    /// Returns a consistent snapshot of the log's offsets.
    public LogOffsets offsets() {
        return state.offsets();
    }

    /// Returns the latest leader epoch of the log, or -1 if there is none.
    public int latestEpoch() {
        return state.epochs.latestEpoch();
    }

    public LeaderEpochs epochs() {
        return state.epochs;
    }

    /// Returns the offset up to which records may count as committed, as far as this replica's disk
    /// is concerned. This is the log end offset, unless some records are waiting for a required
    /// flush, such as one triggered by `flush.messages`.
    public long committableOffset() {
        return flush.committableOffset();
    }

    /// Whether the records below `endOffset` are waiting for a required flush; see
    /// [#committableOffset].
    public boolean awaitsFlush(long endOffset) {
        return flush.awaitsFlush(endOffset);
    }

    public LogListeners listeners() {
        return state.listeners;
    }

    /// Returns the offset below which all records are flushed.
    public long recoveryPoint() {
        return flush.recoveryPoint();
    }

    /// Returns the offset for `recovery-point-offset-checkpoint`. Recovery, here and in Apache
    /// Kafka, trusts the indexes of all segments before the one that contains this offset. The
    /// offset therefore stays one below [#recoveryPoint] until the indexes of the segment that
    /// holds the last flushed record are durable.
    public long checkpointOffset() {
        return flush.checkpointOffset();
    }

    public long sizeBytes() {
        return state.segments.sizeBytes();
    }

    public int segmentCount() {
        return state.segments.size();
    }

    public long activeSegmentBaseOffset() {
        return state.end.segment().baseOffset();
    }

    /// Whether a segment other than the first begins in `[fromOffset, toOffset]`.
    public boolean hasRolledBetween(long fromOffset, long toOffset) {
        SegmentList segments = state.segments;
        if (fromOffset > segments.active().baseOffset()) {
            return false;
        }
        int index = segments.floor(toOffset);
        return index > 0 && segments.get(index).baseOffset() >= fromOffset;
    }

    public long firstSegmentBaseOffset() {
        return state.segments.first().baseOffset();
    }

    /// Returns the reason why appends are rejected, or null if the log is healthy.
    public @Nullable String failure() {
        return state.health.failure();
    }

    /// Whether this process has found damage in one of the log's current segments.
    public boolean isDamaged() {
        return state.segments.hasDamage();
    }

    /// Whether the log directory is stalled, in which case any access to the log's files may block.
    public boolean isStalled() {
        return state.health.isStalled();
    }

    /// Whether the log has state for the producer, against which its next batch is validated.
    public boolean hasProducer(long producerId) {
        return state.producers.entry(producerId) != null;
    }

    /// Returns the number of producers with state in this log.
    public int producerCount() {
        return state.producerCount;
    }

    /// Returns the last write time, in epoch ms, of the producer with the oldest open transaction,
    /// or -1 if no transaction is open.
    public long oldestTransactionMs() {
        return state.oldestTransactionMs;
    }

    public List<ActiveProducer> activeProducers() {
        synchronized (state.producers) {
            return state.producers.entries().stream().map(ActiveProducer::of).toList();
        }
    }

    /// Returns null if the log has no state of the producer.
    public @Nullable ActiveProducer activeProducer(long producerId) {
        synchronized (state.producers) {
            return state.producers.entry(producerId) instanceof ProducerEntry entry
                    ? ActiveProducer.of(entry)
                    : null;
        }
    }

    // --- Appending -------------------------------------------------------------------------------

    /// Like [#appendAsLeader(ByteBuf, int, AppendOrigin, VerificationGuard, int)], without a
    /// verification guard or a transaction version.
    public AppendOutcome appendAsLeader(ByteBuf records, int leaderEpoch, AppendOrigin origin) {
        return appendAsLeader(records, leaderEpoch, origin, VerificationGuard.NONE, 0);
    }

    /// Appends batches that have already been validated. If `flush.messages` or `flush.ms` is
    /// reached, a flush is scheduled that covers all appends made before it starts; see
    /// [#committableOffset].
    ///
    /// @param records complete magic 2 batches in the readable bytes; not retained. Base offsets,
    ///   leader epochs and log append times are written into this buffer, unless the origin is
    ///   [AppendOrigin#RAFT_LEADER], whose batches already have them
    /// @param guard the guard from [#startVerification], for the first batch of a transaction
    /// @param transactionVersion the coordinator's transaction version for markers, otherwise 0
    public AppendOutcome appendAsLeader(
            ByteBuf records,
            int leaderEpoch,
            AppendOrigin origin,
            VerificationGuard guard,
            int transactionVersion) {
        state.lock.lock();
        try {
            state.health.checkAppendable();
            var append = new Append(records, origin);
            if (origin == AppendOrigin.RAFT_LEADER) {
                append.acceptOffsets(state.end.offset());
            } else {
                append.assignOffsets(
                        state.end.offset(),
                        leaderEpoch,
                        state.config.messages().timestampType(),
                        state.environment.clock());
            }
            return appended(appender.append(append, guard, transactionVersion));
        } catch (IOException e) {
            throw state.health.failed("append at offset " + state.end.offset(), e);
        } finally {
            state.lock.unlock();
        }
    }

    /// Appends batches fetched from the leader, keeping their offsets and epochs. An incomplete
    /// last batch is ignored; a CRC mismatch in any batch rejects the whole append. If
    /// `flush.messages` or `flush.ms` is reached, a flush is scheduled, and the records must not be
    /// acknowledged to the leader until [#committableOffset] passes them.
    ///
    /// @param records batches in the readable bytes; neither retained nor modified
    public AppendOutcome appendAsFollower(ByteBuf records) {
        var append = new Append(records, AppendOrigin.REPLICATION);
        AppendOutcome.Rejected corrupt = append.checkCrcs();
        if (corrupt != null) {
            return corrupt;
        }
        state.lock.lock();
        try {
            state.health.checkAppendable();
            if (state.isLeader) {
                state.isLeader = false;
            }
            append.acceptOffsets(state.end.offset());
            return appended(appender.append(append, VerificationGuard.NONE, 0));
        } catch (IOException e) {
            throw state.health.failed("append at offset " + state.end.offset(), e);
        } finally {
            state.lock.unlock();
        }
    }

    private AppendOutcome appended(AppendOutcome outcome) {
        if (outcome instanceof AppendOutcome.Appended) {
            // The directory may have failed while the write was blocked.
            state.health.checkNotFailed();
            state.health.appended();
            flush.appended();
        }
        return outcome;
    }

    /// Starts verifying a transaction with its coordinator.
    ///
    /// @param sequence the sequence number of the first record to be appended
    /// @param epochBumps whether the producer epoch is bumped with every transaction (KIP-890)
    public VerificationStart startVerification(
            long producerId, short epoch, int sequence, boolean epochBumps) {
        return state.producers.startVerification(
                producerId, epoch, sequence, epochBumps, state.environment.clock().wallMs());
    }

    /// Records that `epoch` starts at `startOffset`. A new leader calls this before its first
    /// append. The epoch becomes durable with its first record.
    public void assignEpoch(int epoch, long startOffset) {
        state.isLeader = true;
        state.changeEpochs(epochs -> epochs.assign(epoch, startOffset));
    }

    /// Rolls a new segment, unless the active one is empty.
    public void roll() {
        state.lock.lock();
        try {
            state.health.checkWritable();
            appender.rollTo(state.end.offset());
        } catch (IOException e) {
            throw state.health.failed("rolling", e);
        } finally {
            state.lock.unlock();
        }
    }

    // --- Reading ---------------------------------------------------------------------------------

    /// Reads records starting at `fromOffset`.
    ///
    /// @param maxBytes the maximum number of bytes to return; a slice may end inside a batch
    /// @param atLeastOneBatch whether to return the first batch even if it exceeds `maxBytes`
    /// @return a slice that the caller must release, empty if there are no records below the bound,
    ///   [LogRead.OutOfRange] or [LogRead.Remote]
    public LogRead read(long fromOffset, int maxBytes, ReadBound bound, boolean atLeastOneBatch) {
        try {
            state.health.checkOpen();
            return reader.read(fromOffset, maxBytes, bound, atLeastOneBatch);
        } catch (IOException e) {
            if (e instanceof CorruptIndexException || e instanceof NoSuchFileException) {
                repair().suspect(fromOffset, e.toString());
            }
            throw state.health.failedToRead("read at offset " + fromOffset, e);
        }
    }

    /// Finds the first local record whose timestamp is at least `timestampMs`.
    ///
    /// @param timestampMs epoch ms, or a constant of [OffsetForTime]
    /// @return null if no record matches
    /// @throws dev.odradek.wire.record.OversizedRecordException if the search reaches a record
    ///   larger than `max.decompressed.message.bytes`
    public @Nullable TimestampOffset offsetForTimestamp(long timestampMs) {
        try {
            return timestamps.find(timestampMs);
        } catch (IOException e) {
            throw state.health.failedToRead("lookup of timestamp " + timestampMs, e);
        }
    }

    /// Returns the first offsets of the last segment whose file was not modified after a time, and
    /// of the earlier segments, in descending order. Records that are only in remote storage count
    /// as one old segment.
    ///
    /// @param wallMs [Long#MAX_VALUE] for all segments, which takes no disk access
    public List<Long> segmentStartsBefore(long wallMs, int countMax) {
        try {
            return timestamps.segmentStartsBefore(wallMs, countMax);
        } catch (IOException e) {
            throw state.health.failedToRead("lookup of the segments before " + wallMs, e);
        }
    }

    /// Returns the end offset of a leader epoch in this log.
    ///
    /// @return null if the epoch is later than all known epochs, or no epochs are known
    public @Nullable EpochEndOffset endOffsetForEpoch(int epoch) {
        // Read the log end offset first: an epoch starts before the log end offset passes its first
        // record.
        long end = state.end.offset();
        return state.epochs.endOffsetFor(epoch, end);
    }

    // --- Offset updates and truncation -----------------------------------------------------------

    /// Advances the high watermark, at most to the log end offset.
    ///
    /// @return whether the high watermark advanced
    public boolean highWatermark(long offset) {
        return state.raiseHighWatermark(offset);
    }

    /// Advances the log start offset to `offset`. Segments entirely below it are deleted by the
    /// next retention check.
    ///
    /// @return NONE, or OFFSET_OUT_OF_RANGE if `offset` is above the high watermark
    public ErrorCode deleteRecordsBefore(long offset) {
        boolean advanced;
        synchronized (state.producers) {
            state.health.checkNotFrozen();
            if (offset > state.highWatermark) {
                return ErrorCode.OFFSET_OUT_OF_RANGE;
            }
            advanced = state.raiseStartOffset(offset);
        }
        if (advanced) {
            log.info("Incremented log start offset to {} for {}", offset, state.topicPartition);
        }
        return ErrorCode.NONE;
    }

    /// Removes the records at or above `offset`. If that leaves a tiered log with only remote
    /// records, whose producer state is unknown, it restarts empty at its log start offset. The log
    /// end offset is then below `offset`, and replication rebuilds the state from remote storage.
    ///
    /// @return whether any records were removed
    public boolean truncateTo(long offset) {
        return truncate(offset, null);
    }

    /// Returns the log end offset that is safe after a truncation at `offset`. That is lower if a
    /// batch spans `offset`, or an uncommitted gap precedes it: replication could not continue from
    /// there. Blocking.
    public long endOfBatchesBefore(long offset) {
        try {
            return trimmer.endOfBatchesBefore(offset);
        } catch (IOException e) {
            throw state.health.failedToRead("truncation to offset " + offset, e);
        }
    }

    /// Like [#truncateTo], but keeps the removed bytes as `.damaged` files.
    public boolean setAsideFrom(long offset) {
        var kept = new KeptTail(state);
        state.segmentsLock.lock();
        try {
            state.health.checkWritable();
            int index = state.segments.floor(offset);
            if (index < 0) {
                kept.copyFrom(state.segments.first(), 0);
            } else if (offset < state.end.offset()) {
                // The truncation searches again, because the segment may be replaced before that.
                Segment segment = state.segments.get(index);
                kept.copyFrom(segment, trimmer.truncationPosition(segment, offset));
            }
        } catch (IOException e) {
            throw state.health.failed("keeping the records from offset " + offset, e);
        } finally {
            state.segmentsLock.unlock();
        }
        return truncate(offset, kept);
    }

    private boolean truncate(long offset, @Nullable KeptTail kept) {
        boolean truncates = offset < state.end.offset();
        if (truncates) {
            lowerCheckpoints(offset);
        }
        boolean changed = truncateLocked(offset, kept);
        if (truncates) {
            lowerCheckpoints(Math.min(offset, state.end.offset()));
        }
        return changed;
    }

    /// Lowers the checkpointed offsets to `offset`. Called before a truncation, so that a crash
    /// during the truncation leaves no invalid checkpoint. Called again afterwards, because a
    /// concurrent checkpoint may have written the old offsets. The caller must hold no lock,
    /// because the checkpoint writer inspects the logs.
    private void lowerCheckpoints(long offset) {
        try {
            checkpoints.truncated(state.topicPartition, offset);
        } catch (IOException e) {
            throw state.health.failed("checkpointing the truncation to offset " + offset, e);
        }
    }

    private boolean truncateLocked(long offset, @Nullable KeptTail kept) {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            state.truncating(true);
            state.health.checkWritable();
            if (offset >= state.end.offset()) {
                // Drop any epoch that starts at the log end offset: it has no records and may have
                // been superseded.
                trimmer.truncateEpochs(state.end.offset());
                return false;
            }
            if (offset < state.highWatermark) {
                log.warn(
                        "Truncating {} to offset {} below high watermark {}",
                        state.topicPartition,
                        offset,
                        state.highWatermark);
            }
            startCheckpoint.lowerMark(offset);
            if (offset < state.segments.first().baseOffset()) {
                trimmer.restartAt(Math.min(offset, state.startOffset), kept);
            } else {
                trimmer.truncateTo(offset, kept);
            }
            return true;
        } catch (IOException e) {
            throw state.health.failedPartway("truncation to offset " + offset, e);
        } finally {
            startCheckpoint.onTruncated();
            state.truncating(false);
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    /// Removes all records and starts the log again at `offset`.
    public void truncateFullyAndStartAt(long offset) {
        restart(offset, each -> each.restartAt(offset, null));
    }

    /// Replaces the content of the log, which then starts at `startOffset`.
    void restart(long startOffset, Replacement replacement) {
        lowerCheckpoints(startOffset);
        replace(startOffset, replacement);
        lowerCheckpoints(startOffset);
        if (state.mayLoadAsTiered()) {
            startCheckpoint.writeIfPossible();
        }
    }

    private void replace(long startOffset, Replacement replacement) {
        state.segmentsLock.lock();
        state.lock.lock();
        try {
            state.truncating(true);
            state.health.checkWritable();
            startCheckpoint.lowerMark(startOffset);
            replacement.run(trimmer);
        } catch (IOException e) {
            throw state.health.failedPartway("full truncation", e);
        } finally {
            startCheckpoint.onTruncated();
            state.truncating(false);
            state.lock.unlock();
            state.segmentsLock.unlock();
        }
    }

    @Override
    public String toString() {
        return "PartitionLog("
                + state.topicPartition
                + ", "
                + state.startOffset
                + ".."
                + state.end.offset()
                + ")";
    }
}
