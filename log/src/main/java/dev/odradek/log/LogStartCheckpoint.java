package dev.odradek.log;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the log start offset durable ahead of the periodic checkpoint. The first segment implies
/// where a local log starts, but not where a tiered log does.
final class LogStartCheckpoint {
    private static final Logger log = LoggerFactory.getLogger(LogStartCheckpoint.class);

    private final PartitionLog partitionLog;
    private final LogState state;
    private final EpochFile epochFile;
    private final PartitionLog.Checkpoints checkpoints;

    LogStartCheckpoint(
            PartitionLog partitionLog,
            LogState state,
            EpochFile epochFile,
            PartitionLog.Checkpoints checkpoints) {
        this.partitionLog = partitionLog;
        this.state = state;
        this.epochFile = epochFile;
        this.checkpoints = checkpoints;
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
    /// not prevent the deletion of segments. The periodic checkpoint catches up later.
    void writeIfPossible() {
        try {
            write();
        } catch (LogFailureException e) {
            state.health.checkNotFailed();
            log.debug("Could not checkpoint the log start offset: {}", e.toString());
        }
    }
}
