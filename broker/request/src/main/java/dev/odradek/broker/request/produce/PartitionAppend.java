package dev.odradek.broker.request.produce;

import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchValidator;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// One batch of a Produce request, in flight through the [WriteLane] of its partition.
///
/// The append ends exactly once, on the connection's event loop. A delayed append is abandoned when
/// the request times out or this broker stops leading the partition. If the write to the log has
/// already started, the records may still reach the log, as after any timeout.
abstract class PartitionAppend implements WriteLane.Write, PartitionListener {
    /// The size from which a compressed batch takes long enough to decompress that handing it to a
    /// worker thread is worthwhile.
    static final int COSTLY_COMPRESSED_BYTES = 128 * 1024;

    /// The `timeoutMs` value for no timeout: the append waits for as long as this broker leads the
    /// partition.
    static final int NO_TIMEOUT = -1;

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(PartitionAppend.class));

    /// The result after an unexpected exception. See [ProduceHandler#failure] for why it is not
    /// UNKNOWN_SERVER_ERROR.
    private static final BatchAppender.Result UNKNOWN =
            failure(ErrorCode.REQUEST_TIMED_OUT, "the append failed");

    private final TaskQueue loop;
    private final Partition partition;
    private final @Nullable ByteBuf records;
    private final int timeoutMs;

    // Written by the thread that performs the append, and afterwards read on the event loop.
    private BatchAppender.Result result = UNKNOWN;
    private long workNanos;
    private long validationNanos;

    // Null until the append is delayed.
    private @Nullable ScheduledTask timer;
    private volatile boolean hasEnded;

    PartitionAppend(TaskQueue loop, Partition partition, @Nullable ByteBuf records, int timeoutMs) {
        this.loop = loop;
        this.partition = partition;
        this.records = records;
        this.timeoutMs = timeoutMs;
    }

    /// Validates and appends the batch. Called off the event loop.
    abstract BatchAppender.Result append(Partition target, @Nullable ByteBuf batch);

    /// Called on the event loop when the append has to wait for a worker thread or for the disk.
    abstract void onDelayed();

    /// Called on the event loop when the append has ended.
    abstract void onEnded(Partition target, BatchAppender.Result outcome, long nanos);

    /// Called by [#append].
    final void onValidated(long nanos) {
        validationNanos = nanos;
    }

    @Override
    public final long computedNanos() {
        return validationNanos;
    }

    /// Submits the append. The records buffer is retained until the write to the log returns, which
    /// may be after the request has ended.
    final void submit() {
        if (records != null) {
            records.retain();
        }
        partition.log().io().writes().submit(loop, this);
    }

    @Override
    public final int sizeBytes() {
        return records == null ? 0 : records.readableBytes();
    }

    @Override
    public final boolean isCostly() {
        return sizeBytes() >= COSTLY_COMPRESSED_BYTES && BatchValidator.hasCompressionFlag(records);
    }

    @Override
    public final void run() {
        try {
            if (!hasEnded) {
                result = append(partition, records);
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("appending a produced batch", bug);
        }
    }

    @Override
    public final void recordDuration(long nanos) {
        workNanos = nanos;
    }

    @Override
    public final void delayed() {
        timer = timeoutMs == NO_TIMEOUT ? () -> {} : loop.schedule(timeoutMs, this::timeOut);
        partition.watch(this);
        onDelayed();
        if (!partition.isLeader()) {
            onChange();
        }
    }

    private void timeOut() {
        end(
                failure(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "the append timed out waiting for the log directory"),
                0);
    }

    @Override
    public final void onProgress(int sizeBytes) {}

    @Override
    public final void onChange() {
        if (!partition.isLeader()) {
            loop.tryExecute(this::abandon);
        }
    }

    private void abandon() {
        String failure = partition.log().failure();
        end(
                failure == null
                        ? failure(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the leader has changed")
                        : failure(ErrorCode.KAFKA_STORAGE_ERROR, failure),
                0);
    }

    @Override
    public final void complete() {
        end(result, workNanos);
        releaseRecords();
    }

    @Override
    public final void reject() {
        end(
                failure(
                        ErrorCode.KAFKA_STORAGE_ERROR,
                        "too many writes are queued for the log directory"),
                0);
        releaseRecords();
    }

    private void releaseRecords() {
        if (records != null) {
            records.release();
        }
    }

    private void end(BatchAppender.Result outcome, long nanos) {
        if (hasEnded) {
            return;
        }
        hasEnded = true;
        if (timer != null) {
            timer.cancel();
            partition.unwatch(this);
        }
        onEnded(partition, outcome, nanos);
    }

    private static BatchAppender.Result failure(ErrorCode error, String message) {
        return new BatchAppender.Rejected(error, message, List.of());
    }
}
