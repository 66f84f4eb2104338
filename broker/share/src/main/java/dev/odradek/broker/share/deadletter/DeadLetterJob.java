package dev.odradek.broker.share.deadletter;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.share.deadletter.DeadLetterRoute.Destination;
import dev.odradek.log.LogFailureException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.TimestampRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Writes a set of records of one share-partition to the dead-letter topic, one batch at a time.
///
/// Each attempt looks up the route and builds its batch again. It therefore follows changes of
/// leaders and settings, and a job that waits holds no records in memory.
@OwnedBy("the dead-letter writer's queue")
final class DeadLetterJob {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(DeadLetterJob.class));

    private static final long RETRY_INITIAL_MS = 100;
    private static final long RETRY_MAX_MS = 10_000;

    /// The key of the controller in [RequestSlots].
    private static final int CONTROLLER = -1;

    /// The services that all jobs share.
    ///
    /// @param attemptTimeoutMs the time after which an attempt gives up its slot and is repeated
    record Context(
            DeadLetterTopics topics,
            TaskQueue queue,
            Clock clock,
            long attemptTimeoutMs,
            RequestSlots slots,
            RateLimitedLog log) {}

    private final Context context;
    private final DeadLetterSource source;
    private final Deque<DeadLetterRange> remaining;
    private final DeadLetterMeters meters;
    private final Runnable onDone;
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(RETRY_INITIAL_MS, RETRY_MAX_MS);

    /// Halved whenever the leader rejects a batch, to isolate the records that it objects to.
    private int recordsMax = Integer.MAX_VALUE;

    /// The most that the topic may allow of the next record's original. Once it is lowered, that
    /// record is sent alone.
    private DeadLetterCopy copyMax = DeadLetterCopy.WHOLE_RECORD;

    /// Added to this broker's clock once the leader has rejected its time. Read by workers.
    private volatile long clockCorrectionMs;

    DeadLetterJob(
            Context context,
            DeadLetterSource source,
            List<DeadLetterRange> ranges,
            DeadLetterMeters meters,
            Runnable onDone) {
        this.context = context;
        this.source = source;
        this.remaining = new ArrayDeque<>(ranges);
        this.meters = meters;
        this.onDone = onDone;
    }

    /// Takes the next step for the remaining records.
    void attempt() {
        if (!source.isActive().getAsBoolean()) {
            return;
        }
        if (remaining.isEmpty()) {
            onDone.run();
            return;
        }
        int partition = source.partition().topicPartition().partition();
        switch (context.topics().route(source.groupId(), partition)) {
            case Destination destination -> produce(destination);
            case DeadLetterRoute.Missing(String topic) -> create(topic);
            case DeadLetterRoute.Leaderless(var leaderless) -> retry(leaderless + " has no leader");
            case DeadLetterRoute.Unusable(String problem) -> giveUp(Long.MAX_VALUE, problem);
            case DeadLetterRoute.None _ -> onDone.run();
        }
    }

    private void create(String topic) {
        if (context.slots().tryAcquire(CONTROLLER, this::attempt)) {
            var slot = new Slot(CONTROLLER);
            context.topics()
                    .create(
                            topic,
                            (error, message) -> slot.end(() -> onCreated(topic, error, message)));
        }
    }

    private void onCreated(String topic, ErrorCode error, @Nullable String message) {
        String problem =
                "Creating topic %s failed with %s".formatted(topic, describe(error, message));
        switch (error) {
            // The topic takes a moment to appear in this broker's metadata.
            case NONE, TOPIC_ALREADY_EXISTS ->
                    context.queue().schedule(backoff.onFailure(), this::attempt);
            case CLUSTER_AUTHORIZATION_FAILED,
                    TOPIC_AUTHORIZATION_FAILED,
                    INVALID_CONFIG,
                    INVALID_PARTITIONS,
                    INVALID_TOPIC_EXCEPTION,
                    POLICY_VIOLATION ->
                    giveUp(Long.MAX_VALUE, problem);
            // Includes INVALID_REPLICATION_FACTOR, which the controller also returns while too few
            // brokers are available.
            default -> retry(problem);
        }
    }

    private void produce(Destination destination) {
        if (!context.slots().tryAcquire(destination.leaderId(), this::attempt)) {
            return;
        }
        var slot = new Slot(destination.leaderId());
        var target =
                new DeadLetterBatch.Target(
                        destination.partition().topic(),
                        destination.batchBytesMax(),
                        copyMax == DeadLetterCopy.WHOLE_RECORD ? recordsMax : 1,
                        destination.copiesRecords() ? copyMax : DeadLetterCopy.NOTHING,
                        context.topics().isDeadLetterTopic(source.topic()));
        List<DeadLetterRange> ranges = List.copyOf(remaining);
        WorkerPool workers = source.partition().log().io().requests();
        try {
            workers.execute(() -> buildAndSend(destination, ranges, target, slot));
        } catch (QueueClosedException e) {
            // The node is shutting down, and the next leader takes over.
            slot.end(() -> {});
        }
    }

    /// Runs on a worker.
    private void buildAndSend(
            Destination destination,
            List<DeadLetterRange> ranges,
            DeadLetterBatch.Target target,
            Slot slot) {
        if (slot.hasEnded) {
            return;
        }
        try {
            var batch =
                    DeadLetterBatch.build(
                            source, ranges, target, context.clock().wallMs() + clockCorrectionMs);
            if (!source.isActive().getAsBoolean()) {
                // The log may have been truncated during the read.
                slot.end(() -> {});
                return;
            }
            if (batch.recordCount() == 0) {
                slot.end(() -> continueAfter(batch));
                return;
            }
            int sizeBytes = batch.bytes().readableBytes();
            if (sizeBytes > target.bytesMax()) {
                // The leader would not even respond to a request above its own size limit.
                String problem =
                        "The batch has %d bytes, but max.message.bytes of topic %s is %d"
                                .formatted(
                                        sizeBytes,
                                        destination.partition().topic(),
                                        target.bytesMax());
                slot.end(() -> onRejected(batch, problem));
                return;
            }
            meters.requests().mark(1);
            context.topics()
                    .produce(
                            destination,
                            batch.bytes(),
                            (error, message) ->
                                    slot.end(() -> onProduced(destination, batch, error, message)));
        } catch (NotDownloadedException e) {
            slot.end(() -> onNotDownloaded(e));
        } catch (IOException | LogFailureException e) {
            slot.end(() -> retry("Reading the original records failed with " + e));
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("writing dead-letter records of ", source.toString(), bug);
            slot.end(() -> retry(bug.toString()));
        }
    }

    private void onNotDownloaded(NotDownloadedException cause) {
        if (cause.hasFailed()) {
            retry(String.valueOf(cause.getMessage()));
        } else {
            context.queue().schedule(RETRY_INITIAL_MS, this::attempt);
        }
    }

    private void onProduced(
            Destination destination,
            DeadLetterBatch batch,
            ErrorCode error,
            @Nullable String message) {
        if (error == ErrorCode.NONE) {
            meters.records().mark(batch.recordCount());
            backoff.onSuccess();
            continueAfter(batch);
            return;
        }
        String problem =
                "Producing to %s failed with %s"
                        .formatted(destination.partition(), describe(error, message));
        switch (error) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD ->
                    onRejected(batch, problem);
            case TOPIC_AUTHORIZATION_FAILED ->
                    giveUp(Long.MAX_VALUE, problem + "; allow the brokers to write to the topic");
            case INVALID_TOPIC_EXCEPTION -> giveUp(Long.MAX_VALUE, problem);
            case INVALID_TIMESTAMP -> {
                correctClock(TimestampRange.find(message));
                retry(problem + "; check the clocks of the brokers");
            }
            default -> retry(problem);
        }
    }

    private void continueAfter(DeadLetterBatch batch) {
        List<DeadLetterRange> done = take(batch.offsetCount());
        if (batch.loopCount() > 0) {
            meters.failures().mark(1);
            context.log()
                    .warn(
                            "loop " + source.groupId(),
                            () ->
                                    ("Stopped a dead-letter loop: %d records among offsets %s of %s have been in the"
                                                    + " group's dead-letter topic before, and are archived without"
                                                    + " dead-letter records. Give the group a dead-letter topic of its own")
                                            .formatted(batch.loopCount(), done, source));
        }
        attempt();
    }

    /// Records without a timestamp would always be accepted, but could expire at once with the
    /// older records of their segment.
    ///
    /// @param accepted null if the leader has not reported it; the clocks must then agree again
    private void correctClock(@Nullable TimestampRange accepted) {
        long nowMs = context.clock().wallMs();
        clockCorrectionMs =
                accepted == null ? 0 : accepted.nearest(nowMs, context.attemptTimeoutMs()) - nowMs;
    }

    /// Continues with less of a batch whose size or content the topic does not allow.
    private void onRejected(DeadLetterBatch batch, String problem) {
        if (batch.recordCount() > 1) {
            recordsMax = batch.recordCount() / 2;
        } else if (batch.copied() == DeadLetterCopy.WHOLE_RECORD) {
            copyLess(DeadLetterCopy.KEY_AND_VALUE, "its headers", problem);
        } else if (batch.copied() == DeadLetterCopy.KEY_AND_VALUE) {
            copyLess(DeadLetterCopy.NOTHING, "its key, value and headers", problem);
        } else {
            giveUp(1, problem);
            return;
        }
        meters.failures().mark(1);
        attempt();
    }

    private void copyLess(DeadLetterCopy copy, String omitted, String problem) {
        copyMax = copy;
        long offset = remaining.getFirst().firstOffset();
        context.log()
                .warn(
                        copy + " " + source.groupId(),
                        () ->
                                ("Failed to copy offset %d of %s to the dead-letter topic. %s."
                                                + " Retrying without %s")
                                        .formatted(offset, source, problem, omitted));
    }

    private void retry(String problem) {
        meters.failures().mark(1);
        long delayMs = backoff.onFailure();
        context.log()
                .warn(
                        "retry " + source.groupId(),
                        () ->
                                "Failed to write dead-letter records of %s. %s. Retrying in %d ms"
                                        .formatted(source, problem, delayMs));
        context.queue().schedule(delayMs, this::attempt);
    }

    /// Skips the next `count` records, and continues with the rest.
    private void giveUp(long count, String problem) {
        meters.failures().mark(1);
        List<DeadLetterRange> skipped = take(count);
        context.log()
                .error(
                        "skip " + source.groupId(),
                        () ->
                                "Archiving records of %s without dead-letter records. %s. Offsets: %s"
                                        .formatted(source, problem, skipped));
        attempt();
    }

    /// Removes and returns up to `count` records from the front.
    private List<DeadLetterRange> take(long count) {
        copyMax = DeadLetterCopy.WHOLE_RECORD;
        var taken = new ArrayList<DeadLetterRange>();
        for (long left = count; left > 0 && !remaining.isEmpty(); ) {
            DeadLetterRange range = remaining.removeFirst();
            long size = Math.min(left, range.lastOffset() - range.firstOffset() + 1);
            long next = range.firstOffset() + size;
            taken.add(range.withOffsets(range.firstOffset(), next - 1));
            if (next <= range.lastOffset()) {
                remaining.addFirst(range.withOffsets(next, range.lastOffset()));
            }
            left -= size;
        }
        return taken;
    }

    private static String describe(ErrorCode error, @Nullable String message) {
        return message == null ? error.toString() : error + " (" + LogText.line(message) + ")";
    }

    /// A slot in [RequestSlots], held until the attempt has a result or times out.
    private final class Slot {
        private final int nodeId;
        private final ScheduledTask timeout;
        private volatile boolean hasEnded;

        Slot(int nodeId) {
            this.nodeId = nodeId;
            this.timeout =
                    context.queue()
                            .schedule(
                                    context.attemptTimeoutMs(),
                                    () -> end(() -> retry("The attempt timed out")));
        }

        /// Frees the slot and runs `next` on the queue, unless the attempt has already ended. May
        /// be called on any thread.
        void end(Runnable next) {
            context.queue()
                    .tryExecute(() -> {
                        if (!hasEnded) {
                            hasEnded = true;
                            timeout.cancel();
                            context.slots().release(nodeId);
                            next.run();
                        }
                    });
        }
    }
}
