package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.CommitTimer;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.groups.shard.AppendErrors;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.Operation;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.record.ControlRecords;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a shard on its partition: loads it, runs its operations on a queue, writes their records,
/// and notifies it of commits.
///
/// Consecutive operations are written together. An operation leaves its records pending, and the
/// flush task is queued after the operations that are already waiting. Batches therefore grow with
/// the load, and a single commit is not delayed. A batch ends between operations, or where an
/// operation allows a split.
@OwnedBy("coordinator queue")
final class ShardDriver<S extends CoordinatorShard> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardDriver.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(LOG);
    private static final BugLog bugs = new BugLog(LOG);

    /// The pending size at which records are flushed immediately, even if more operations are
    /// queued.
    private static final int PENDING_BYTES_MAX = 512 * 1024;

    private final CoordinatorRuntime.Plan<S> plan;
    private final CoordinatorLog log;
    private final TaskQueue queue;
    private final WorkerPool workers;
    private final Clock clock;
    private final CoordinatorMeters meters;
    private final CommitTimer commitTimer;
    private final ShardCore<S> shard;
    private final ShardTimers timers;
    private final RecordBatches batches;
    private final Runnable onBroken;
    private final Runnable onWritten;
    private final RateLimitedLog news;

    private final Set<ResponseFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicBoolean commitQueued = new AtomicBoolean();
    private volatile ShardState state = ShardState.LOADING;
    private boolean flushQueued;
    private long pendingSinceNanos;

    /// The last append error, kept so that a repeated error is logged only once.
    private ErrorCode lastAppendError = ErrorCode.NONE;

    /// @param workers the pool that loads the shard and deletes records
    /// @param meters the meters shared by all shards
    /// @param onBroken called on the queue if loading failed or memory and log may have diverged;
    ///   the shard must then be closed and reloaded
    /// @param onWritten called on the queue after each successful write
    /// @param news the log of events for operators, shared by all shards
    ShardDriver(
            CoordinatorRuntime.Plan<S> plan,
            CoordinatorLog log,
            TaskQueue queue,
            WorkerPool workers,
            Clock clock,
            CoordinatorMeters meters,
            Runnable onBroken,
            Runnable onWritten,
            RateLimitedLog news) {
        this.plan = plan;
        this.log = log;
        this.queue = queue;
        this.workers = workers;
        this.clock = clock;
        this.meters = meters;
        this.commitTimer = meters.newCommitTimer();
        this.onBroken = onBroken;
        this.onWritten = onWritten;
        this.news = news;
        timers = new ShardTimers(queue, clock);
        var undo = new UndoLog();
        batches = new RecordBatches(plan.type().topic(), log, plan.settings().compression(), clock);
        shard =
                new ShardCore<>(
                        plan.newShard()
                                .apply(
                                        new ShardContext(
                                                undo,
                                                log.leaderEpoch(),
                                                this::reenter,
                                                this::discard)),
                        undo,
                        timers,
                        plan.codec(),
                        new ShardCore.Limits(batches, plan.settings().commitTimeoutMs()));
    }

    CoordinatorLog log() {
        return log;
    }

    /// May be called on any thread.
    ShardState state() {
        return state;
    }

    /// Returns the requests that are waiting for this shard. May be called on any thread.
    Set<ResponseFuture<?>> unanswered() {
        return unanswered;
    }

    /// Starts loading, after a backoff if loading or writing has just failed. Called once, on any
    /// thread.
    void start(long pauseMs) {
        timers.onTimer(this::onTimer);
        log.watchHighWatermark(this::onHighWatermark);
        if (pauseMs == 0) {
            workers.execute(this::load);
        } else {
            queue.schedule(pauseMs, () -> workers.execute(this::load));
        }
    }

    /// See [ShardCore#answerAtOnce]. May be called on any thread.
    <Q extends Message, R extends Message> @Nullable R answerAtOnce(
            Operation<S, Q, R> operation, ClientContext client, Q request) {
        return state == ShardState.ACTIVE ? shard.answerAtOnce(operation, client, request) : null;
    }

    /// Submits an operation to the shard. May be called on any thread.
    ///
    /// @param future completed by the operation, now or later; fails if the operation cannot run
    void decide(ResponseFuture<?> future, BiConsumer<S, CoordinatorResult> decision) {
        ask(future, () -> shard.decide(clock.wallMs(), decision));
    }

    /// Like [#decide], for an operation that no client waits for. It stays queued during a stall
    /// instead of failing.
    void decideEventually(BiConsumer<S, CoordinatorResult> decision) {
        enqueue(() -> run(ResponseFuture.NOBODY, () -> shard.decide(clock.wallMs(), decision)));
    }

    /// Like [#decide], for records that belong to a transaction. They form a batch of their own.
    void decideInTransaction(
            TransactionalWrite transaction,
            ResponseFuture<?> future,
            BiConsumer<S, CoordinatorResult> decision) {
        askAlone(
                future,
                () -> {
                    shard.decideInTransaction(clock.wallMs(), transaction.producerId(), decision);
                    if (!shard.pending().isEmpty()) {
                        write(() -> append(shard.pending(), transaction));
                    }
                });
    }

    /// Writes a transaction marker, which commits or aborts all records of the transaction. May be
    /// called on any thread.
    ///
    /// @param future completes when the marker is committed
    void endTransaction(TransactionEnd end, ResponseFuture<ErrorCode> future) {
        askAlone(
                future,
                () -> {
                    shard.endTransaction(end.producerId(), end.marker().committed(), future);
                    write(() -> append(end));
                });
    }

    /// Enqueues a request. Fails it immediately during a stall, so that the client rediscovers the
    /// coordinator.
    private void ask(ResponseFuture<?> future, Runnable decision) {
        if (log.isStalled() || !queue.offer(meters.requests().timed(() -> run(future, decision)))) {
            future.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /// Implements [dev.odradek.groups.shard.Reentry#decide]. The operation is never rejected while
    /// the queue is running.
    private void reenter(ResponseFuture<?> waiting, Consumer<CoordinatorResult> decision) {
        boolean isAccepted =
                queue.tryExecute(() ->
                        run(
                                waiting,
                                () ->
                                        shard.decide(
                                                clock.wallMs(),
                                                (_, result) -> decision.accept(result))));
        if (!isAccepted) {
            waiting.fail(ErrorCode.NOT_COORDINATOR);
        }
    }

    /// Like [#ask], but first flushes the pending records of earlier operations.
    private void askAlone(ResponseFuture<?> future, Runnable decision) {
        ask(
                future,
                () -> {
                    ErrorCode error = flushAll();
                    if (error == ErrorCode.NONE) {
                        decision.run();
                    } else {
                        future.fail(AppendErrors.toClient(error));
                    }
                });
    }

    /// Fails all pending requests and stops the shard. May be called on any thread; idempotent.
    void close() {
        if (!closing.getAndSet(true)) {
            // Unregister now, because a successor may watch the same log before the queue runs
            // closeNow().
            log.unwatchHighWatermark();
            enqueue(this::closeNow);
            if (log.isStalled()) {
                // The queue may be blocked for as long as the stall lasts.
                unanswered.forEach(request -> request.fail(ErrorCode.NOT_COORDINATOR));
            }
        }
    }

    private void closeNow() {
        ShardState before = state;
        state = ShardState.CLOSED;
        if (before == ShardState.ACTIVE) {
            // Requests whose records are still pending fail; none of those records is in the log.
            shard.unload(clock.wallMs());
            timers.cancelAll();
            LOG.debug("Unloaded {} partition {}", plan.name(), log.partition());
        }
    }

    // On a worker thread

    private void load() {
        if (closing.get()) {
            return;
        }
        long startNanos = clock.nanoTime();
        try {
            var loader =
                    new ShardLoader(log, shard, plan.codec(), plan.settings().loadBufferBytes());
            ShardLoader.Loaded loaded = loader.load(closing::get);
            long tookMs = (clock.nanoTime() - startNanos) / 1_000_000;
            enqueue(() -> loaded(loaded, tookMs));
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
            failures.error("Failed to load " + name(), e);
            enqueue(this::loadFailed);
        }
    }

    // On the queue

    private void loaded(ShardLoader.Loaded loaded, long tookMs) {
        if (state != ShardState.LOADING) {
            return;
        }
        state = ShardState.ACTIVE;
        meters.loads().record(tookMs);
        if (loaded.records() > 0) {
            LOG.debug(
                    "Finished loading {} partition {}: {} records in {} ms", plan.name(), log.partition(), loaded.records(), tookMs);
        }
        if (loaded.unknownRecords() > 0) {
            LOG.warn(
                    "While loading {} partition {}, skipped {} records of unknown types. They" + " remain in the log", plan.name(), log.partition(), loaded.unknownRecords());
        }
        shard.loaded(clock.wallMs(), loaded.endOffset(), log.highWatermark());
        flushSoon();
    }

    private void loadFailed() {
        if (state == ShardState.LOADING) {
            state = ShardState.FAILED;
            onBroken.run();
        }
    }

    private void run(ResponseFuture<?> future, Runnable decision) {
        switch (state) {
            case LOADING -> future.fail(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
            case FAILED, CLOSED -> future.fail(ErrorCode.NOT_COORDINATOR);
            case ACTIVE -> {
                try {
                    decision.run();
                } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                    bugs.report("running an operation of " + name(), e);
                    future.fail(ErrorCode.UNKNOWN_SERVER_ERROR);
                }
                flushSoon();
            }
        }
    }

    private void onTimer(TimerKey key) {
        if (state == ShardState.ACTIVE) {
            try {
                for (String line : shard.onTimer(clock.wallMs(), key)) {
                    news.info(() -> LogText.line(line));
                }
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("running timer " + key + " of " + name(), e);
            }
            flushSoon();
        }
    }

    /// Called on the thread that advances the high watermark.
    private void onHighWatermark() {
        if (!commitQueued.getAndSet(true)) {
            enqueue(this::takeCommits);
        }
    }

    private void takeCommits() {
        commitQueued.set(false);
        if (state == ShardState.ACTIVE) {
            long committedUntil = log.highWatermark();
            commitTimer.committed(committedUntil);
            shard.committed(clock.wallMs(), committedUntil);
            flushSoon();
        }
    }

    private void flushSoon() {
        if (shard.pending().isEmpty() || flushQueued) {
            return;
        }
        if (shard.pendingBytes() >= PENDING_BYTES_MAX) {
            flush();
        } else {
            flushQueued = true;
            pendingSinceNanos = clock.nanoTime();
            enqueue(this::flush);
        }
    }

    private void flush() {
        if (flushQueued) {
            meters.gathered(pendingSinceNanos);
        }
        flushQueued = false;
        if (state == ShardState.ACTIVE && !shard.pending().isEmpty()) {
            write(() -> {
                append(shard.pending(), null);
                flushSoon();
            });
        }
    }

    /// Flushes the pending records, and any that their callbacks produce.
    ///
    /// @return the append error, or NONE on success
    private ErrorCode flushAll() {
        while (!shard.pending().isEmpty()) {
            flush();
            if (lastAppendError != ErrorCode.NONE) {
                return lastAppendError;
            }
        }
        return ErrorCode.NONE;
    }

    /// Deletes, on a worker thread, the records that the shard no longer needs.
    private void discard(long offset) {
        if (offset > log.logStartOffset()) {
            workers.execute(() -> {
                try {
                    log.deleteBefore(offset);
                } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                    failures.error("Failed to delete redundant records of " + name(), e);
                }
            });
        }
    }

    /// Returns the shard's name for log messages.
    private String name() {
        return plan.name() + " partition " + log.partition();
    }

    /// Runs an append. If it throws, it is unknown which records reached the log, so the shard is
    /// reloaded.
    private void write(Runnable append) {
        try {
            append.run();
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            failures.error("Failed to write to " + name() + ", reloading it", e);
            lastAppendError = ErrorCode.UNKNOWN_SERVER_ERROR;
            if (shard.isPending()) {
                shard.appendFailed(clock.wallMs(), ErrorCode.UNKNOWN_SERVER_ERROR);
            }
            onBroken.run();
        }
    }

    /// @param transaction the transaction that the records belong to, or null for none
    private void append(List<EncodedRecord> records, @Nullable TransactionalWrite transaction) {
        VerificationGuard guard =
                transaction == null ? VerificationGuard.NONE : transaction.guard();
        int next = 0;
        long lastOffset = -1;
        while (next < records.size()) {
            int until = batches.batchEnd(records, next, shard::pendingUnitEnd);
            switch (append(batches.build(records.subList(next, until), transaction), guard, 0)) {
                case CoordinatorLog.Appended.At at -> lastOffset = at.lastOffset();
                case CoordinatorLog.Appended.Rejected(var error) -> {
                    refused(error);
                    if (next > 0) {
                        // Some of the records are in the log but have been undone in memory.
                        onBroken.run();
                    }
                    return;
                }
            }
            next = until;
        }
        written(lastOffset);
    }

    private void append(TransactionEnd end) {
        ByteBuf marker =
                ControlRecords.markerBatch(
                        end.producerId(), end.producerEpoch(), clock.wallMs(), end.marker());
        switch (append(marker, VerificationGuard.NONE, end.transactionVersion())) {
            case CoordinatorLog.Appended.At at -> written(at.lastOffset());
            case CoordinatorLog.Appended.Rejected(var error) -> refused(error);
        }
    }

    private CoordinatorLog.Appended append(
            ByteBuf batch, VerificationGuard guard, int transactionVersion) {
        long startNanos = clock.nanoTime();
        CoordinatorLog.Appended outcome = log.append(batch, guard, transactionVersion);
        meters.appended(startNanos);
        return outcome;
    }

    private void written(long lastOffset) {
        lastAppendError = ErrorCode.NONE;
        onWritten.run();
        shard.appended(clock.wallMs(), lastOffset);
        long committedUntil = log.highWatermark();
        if (committedUntil <= lastOffset) {
            commitTimer.appended(lastOffset + 1);
        }
        shard.committed(clock.wallMs(), committedUntil);
    }

    private void refused(ErrorCode error) {
        switch (error) {
            case INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, TRANSACTION_COORDINATOR_FENCED -> {
                // The log is healthy; the writer was fenced or had no valid transaction.
            }
            default -> {
                if (error != lastAppendError) {
                    LOG.warn(
                            "Failed to append to {} partition {}: {}", plan.name(), log.partition(), error);
                    lastAppendError = error;
                }
            }
        }
        shard.appendFailed(clock.wallMs(), error);
    }

    private void enqueue(Runnable task) {
        if (!queue.tryExecute(task)) {
            LOG.debug("Dropped a task of {} partition {} because it is shutting down", plan.name(), log.partition());
        }
    }
}
