package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.CommitTimer;
import dev.odradek.base.time.Clock;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.ControlRecords;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends the pending records and the transaction markers of one shard to its log, and reports the
/// outcomes and the commits to the shard.
@OwnedBy("coordinator queue")
final class ShardAppender {
    private static final Logger LOG = LoggerFactory.getLogger(ShardAppender.class);

    private final String name;
    private final ShardCore<?> shard;
    private final CoordinatorLog log;
    private final RecordBatches batches;
    private final Clock clock;
    private final CoordinatorMeters meters;
    private final CoordinatorBudget budget;
    private final CommitTimer commitTimer;
    private final Runnable onWritten;
    private ErrorCode lastError = ErrorCode.NONE;

    /// @param name the shard's name for log messages
    /// @param onWritten called after each successful write
    ShardAppender(
            String name,
            ShardCore<?> shard,
            CoordinatorLog log,
            RecordBatches batches,
            Clock clock,
            CoordinatorMeters meters,
            CoordinatorBudget budget,
            Runnable onWritten) {
        this.name = name;
        this.shard = shard;
        this.log = log;
        this.batches = batches;
        this.clock = clock;
        this.meters = meters;
        this.budget = budget;
        this.commitTimer = meters.newCommitTimer();
        this.onWritten = onWritten;
    }

    /// Returns the error of the last append, unless only its writer was at fault.
    ErrorCode lastError() {
        return lastError;
    }

    /// @param transaction the transaction that the records belong to, or null for none
    /// @return false if the shard must be reloaded, because its first batches are in the log, while
    ///   all of the records have been undone in memory
    boolean appendPending(@Nullable TransactionalWrite transaction) {
        List<EncodedRecord> records = shard.pending();
        VerificationGuard guard =
                transaction == null ? VerificationGuard.NONE : transaction.guard();
        int next = 0;
        long lastOffset = -1;
        while (next < records.size()) {
            int until = batches.batchEnd(records, next, shard::pendingUnitEnd);
            switch (append(batches.build(records.subList(next, until), transaction), guard, 0)) {
                case CoordinatorLog.AppendResult.Written at -> lastOffset = at.lastOffset();
                case CoordinatorLog.AppendResult.Rejected(var error) -> {
                    onAppendRejected(error);
                    return next == 0;
                }
            }
            next = until;
        }
        onAppended(lastOffset);
        return true;
    }

    void appendMarker(TransactionEnd end) {
        ByteBuf marker =
                ControlRecords.markerBatch(
                        end.producerId(), end.producerEpoch(), clock.wallMs(), end.marker());
        switch (append(marker, VerificationGuard.NONE, end.transactionVersion())) {
            case CoordinatorLog.AppendResult.Written at -> onAppended(at.lastOffset());
            case CoordinatorLog.AppendResult.Rejected(var error) -> onAppendRejected(error);
        }
    }

    /// Reports the log's high watermark to the shard.
    void reportCommits() {
        long committedUntil = log.highWatermark();
        commitTimer.committed(committedUntil);
        shard.committed(clock.wallMs(), committedUntil);
    }

    private CoordinatorLog.AppendResult append(
            ByteBuf batch, VerificationGuard guard, int transactionVersion) {
        // While there is room, a write is appended as in Kafka, because the stall may end in time.
        if (shard.isBacklogged() && budget.isHalfUsed()) {
            return new CoordinatorLog.AppendResult.Rejected(ErrorCode.NOT_ENOUGH_REPLICAS);
        }
        long startNanos = clock.nanoTime();
        CoordinatorLog.AppendResult outcome = log.append(batch, guard, transactionVersion);
        meters.appended(startNanos);
        return outcome;
    }

    private void onAppended(long lastOffset) {
        lastError = ErrorCode.NONE;
        onWritten.run();
        shard.appended(clock.wallMs(), lastOffset);
        long committedUntil = log.highWatermark();
        if (committedUntil <= lastOffset) {
            commitTimer.appended(lastOffset + 1);
        }
        shard.committed(clock.wallMs(), committedUntil);
    }

    private void onAppendRejected(ErrorCode error) {
        switch (error) {
            case INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, TRANSACTION_COORDINATOR_FENCED -> {
                // The log is healthy; the writer was fenced or had no valid transaction.
            }
            default -> {
                if (error != lastError) {
                    LOG.warn(
                            "Failed to append to {}, so the requests that wrote the records fail: {}",
                            name,
                            error);
                    lastError = error;
                }
            }
        }
        shard.appendFailed(clock.wallMs(), error);
    }
}
