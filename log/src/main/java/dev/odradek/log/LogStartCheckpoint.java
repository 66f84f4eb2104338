package dev.odradek.log;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the log start offset durable ahead of the periodic checkpoint. The first segment implies
/// where a local log starts, but not after DeleteRecords, and not where a tiered log does.
final class LogStartCheckpoint {
    private static final Logger log = LoggerFactory.getLogger(LogStartCheckpoint.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);
    private static final long UNREAD = -1;

    private final PartitionLog partitionLog;
    private final LogState state;
    private final EpochFile epochFile;
    private final PartitionLog.Checkpoints checkpoints;
    // The offset of the Mark.LOG_START. Changed under the segments lock.
    private long markedOffset = UNREAD;
    // Changed under the state lock.
    private volatile long durableOffset;

    LogStartCheckpoint(
            PartitionLog partitionLog,
            LogState state,
            EpochFile epochFile,
            PartitionLog.Checkpoints checkpoints) {
        this.partitionLog = partitionLog;
        this.state = state;
        this.epochFile = epochFile;
        this.checkpoints = checkpoints;
        this.durableOffset = state.startOffset;
    }

    /// See [PartitionLog#durableStartOffset].
    long durableOffset() {
        return Math.min(durableOffset, state.startOffset);
    }

    /// Called after a truncation, which may have lowered the log start offset and its checkpoint.
    void onTruncated() {
        synchronized (state.producers) {
            durableOffset = durableOffset();
        }
    }

    /// See [PartitionLog#checkpointStartOffset].
    void writeSoon(Consumer<ErrorCode> done) {
        state.environment
                .scheduler()
                .awaitedFlush(
                        0,
                        () -> {
                            ErrorCode result = ErrorCode.NONE;
                            try {
                                writeOffset();
                            } catch (LogFailureException e) {
                                result = ErrorCode.KAFKA_STORAGE_ERROR;
                                // A log is closed when it is deleted or moved, which is no fault.
                                if (!state.health.isClosed()) {
                                    failures.warn(() ->
                                            "Failed to checkpoint the log start offset of %s, so DeleteRecords is not acknowledged yet: %s"
                                                    .formatted(
                                                            state.topicPartition, e.getMessage()));
                                }
                            }
                            done.accept(result);
                        });
    }

    private void writeOffset() {
        int truncations = state.truncations;
        long offset = state.startOffset;
        checkpoints.writeLogStart(partitionLog);
        checkWritten();
        synchronized (state.producers) {
            if (truncations == state.truncations) {
                durableOffset = Math.max(durableOffset, offset);
            }
        }
    }

    /// Writes the checkpoint, and then the leader epochs, from which recovery takes the log start
    /// offset if the checkpoint does not list the log. Writes nothing that is up to date.
    ///
    /// @return an offset that the durable log start offset has reached
    /// @throws LogFailureException if the log is closed or the disk fails
    long write() {
        long offset = state.startOffset;
        boolean isTiered = state.isTiered();
        checkpoints.writeLogStart(partitionLog);
        checkWritten();
        state.onStartCheckpointed(offset, isTiered);
        try {
            epochFile.write();
        } catch (IOException e) {
            throw state.health.failed("checkpointing the log start offset " + offset, e);
        }
        checkWritten();
        return offset;
    }

    /// Both writes skip a log that is closed or has failed.
    private void checkWritten() {
        state.health.checkOpen();
        state.health.checkNotFailed();
    }

    /// Like [#write], but only a failed log directory is an error. In particular a full disk must
    /// not prevent the deletion of segments. A [Mark#LOG_START] then records the offset, because a
    /// restart without it would take expired records for missing remote ones.
    void writeIfPossible() {
        try {
            write();
        } catch (LogFailureException e) {
            state.health.checkNotFailed();
            log.debug("Could not checkpoint the log start offset: {}", e.toString());
            markIfPossible();
        }
    }

    private void markIfPossible() {
        state.segmentsLock.lock();
        try {
            if (!state.health.isClosed()) {
                mark(state.startOffset);
            }
        } catch (IOException e) {
            LogFailureException failure = state.health.failed("marking the log start offset", e);
            state.health.checkNotFailed();
            failures.warn(() ->
                    "Failed to record the log start offset of %s. Free some space, or a restart may report expired records as missing from remote storage: %s"
                            .formatted(state.topicPartition, failure.getMessage()));
        } finally {
            state.segmentsLock.unlock();
        }
    }

    /// Replaces a [Mark#LOG_START] with the checkpoint if the disk has space again. Kafka would not
    /// lower the mark when it truncates the log. The caller holds the segments lock.
    void retireMark() throws IOException {
        if (state.startOffset == 0 || markedOffset() == 0) {
            return;
        }
        try {
            write();
            mark(0);
        } catch (LogFailureException e) {
            state.health.checkNotFailed();
        }
    }

    /// Called with the segments lock before the log start offset may drop to `offset`.
    void lowerMark(long offset) throws IOException {
        if (offset < state.startOffset && offset < markedOffset()) {
            mark(offset);
        }
    }

    private void mark(long offset) throws IOException {
        markedOffset = UNREAD;
        state.marks().replace(Mark.LOG_START, offset > 0 ? offset : Mark.NONE);
        markedOffset = offset;
    }

    private long markedOffset() throws IOException {
        state.segmentsLock.checkHeld();
        if (markedOffset == UNREAD) {
            markedOffset = Math.max(0, state.marks().offset(Mark.LOG_START));
        }
        return markedOffset;
    }
}
