package dev.odradek.broker.request.log;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.CommitWaiter;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DeleteRecordsResponse.DeleteRecordsPartitionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The response to one DeleteRecords request. It is sent when all replicas have deleted the
/// records, or on timeout.
@OwnedBy("the connection's event loop; workers add to the queue until all deletions have started")
final class DelayedDeleteRecords {
    private static final Logger log = LoggerFactory.getLogger(DelayedDeleteRecords.class);

    /// The extra time for this broker's checkpoint. The request's timeout, which may be 0, is meant
    /// for the followers.
    private static final long CHECKPOINT_GRACE_MS = 3_000;

    private final RequestContext context;
    private final Responder<DeleteRecordsResponse> reply;
    private final Queue<PartitionWaiter> started = new ConcurrentLinkedQueue<>();
    private final List<PartitionWaiter> waiting = new ArrayList<>();
    private @Nullable DeleteRecordsResponse response;
    private @Nullable ScheduledTask timer;
    // The number of partitions that were pending when the wait began, for the delayed operation
    // metrics.
    private int awaited;

    DelayedDeleteRecords(RequestContext context, Responder<DeleteRecordsResponse> reply) {
        this.context = context;
        this.reply = reply;
    }

    /// A partition whose followers may not have deleted the records yet.
    private final class PartitionWaiter implements CommitWaiter {
        private final Partition partition;
        private final DeleteRecordsPartitionResult result;
        private final long offset;
        private boolean isDecided;

        PartitionWaiter(Partition partition, long offset, DeleteRecordsPartitionResult result) {
            this.offset = offset;
            this.partition = partition;
            this.result = result;
        }

        @Override
        public void onComplete(ErrorCode error) {
            run(() -> completePartition(this, error));
        }
    }

    /// Deletes the records of a partition below `offset`. Called on a worker thread.
    ///
    /// @return `result`, which receives an error now or the outcome later
    DeleteRecordsPartitionResult delete(
            Partition partition, long offset, DeleteRecordsPartitionResult result) {
        var waiter = new PartitionWaiter(partition, offset, result);
        ErrorCode error = partition.deleteRecordsBefore(offset, waiter);
        if (error != ErrorCode.NONE) {
            return result.errorCode(error.code());
        }
        started.add(waiter);
        return result;
    }

    /// Called once, after the deletion has been attempted for every partition.
    void allStarted(DeleteRecordsResponse all, int timeoutMs) {
        run(() -> {
            response = all;
            started.stream().filter(waiter -> !waiter.isDecided).forEach(waiting::add);
            if (waiting.isEmpty()) {
                reply.send(all);
            } else {
                awaited = waiting.size();
                waiting.getFirst().partition.meters().broker().deletions().begin(awaited);
                timer = context.loop().schedule(Math.max(timeoutMs, 0), this::onTimeout);
            }
        });
    }

    private void run(Runnable task) {
        if (!context.loop().tryExecute(task)) {
            log.debug(
                    "Dropped a DeleteRecords response for {} because its event loop has shut"
                            + " down",
                    context.connection());
        }
    }

    private void completePartition(PartitionWaiter waiter, ErrorCode error) {
        if (waiter.isDecided) {
            return;
        }
        waiter.isDecided = true;
        waiter.result
                .errorCode(error.code())
                .lowWatermark(error == ErrorCode.NONE ? waiter.partition.lowWatermark() : -1);
        if (waiting.remove(waiter) && waiting.isEmpty() && response != null) {
            if (timer != null) {
                timer.cancel();
            }
            waiter.partition.meters().broker().deletions().end(awaited);
            reply.send(response);
        }
    }

    private void onTimeout() {
        timer = context.loop().schedule(CHECKPOINT_GRACE_MS, () -> expire(List.copyOf(waiting)));
        expire(
                waiting.stream()
                        .filter(each -> each.partition.lowWatermark() < each.offset)
                        .toList());
    }

    private void expire(List<PartitionWaiter> expired) {
        for (PartitionWaiter waiter : expired) {
            waiter.partition.removeWaiter(waiter);
            completePartition(waiter, ErrorCode.REQUEST_TIMED_OUT);
        }
    }
}
