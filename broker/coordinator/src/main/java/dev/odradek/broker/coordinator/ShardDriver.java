package dev.odradek.broker.coordinator;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.LevelCheckingCodec.LevelNotFinalizedException;
import dev.odradek.groups.shard.AppendErrors;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorOperation;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.ShardCore;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a shard on its partition: loads the shard, runs its operations on a task queue, writes
/// their records, and notifies the shard of commits.
///
/// The records of consecutive operations are written together. An operation leaves its records
/// pending, and the flush task is queued after the operations that are already waiting. Batches
/// therefore grow with the load, while an operation on an idle shard is written without delay. A
/// batch ends between operations, or where an operation allows a split.
///
/// A failed assertion stops the shard, which is then loaded from its log again. Any other exception
/// in an operation fails only that operation.
@OwnedBy("coordinator queue")
final class ShardDriver<S extends CoordinatorShard> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardDriver.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(LOG);
    private static final BugLog bugs = new BugLog(LOG);

    /// The pending size at which records are flushed immediately, even if more operations are
    /// queued.
    private static final int MAX_PENDING_BYTES = 512 * 1024;

    /// The heap of a group member or an open transaction. Each of them has a timer, which is the
    /// only record of them that all protocols share.
    private static final long SESSION_BYTES = 1_500;

    private final CoordinatorRuntime.Definition<S> definition;
    private final CoordinatorLog log;
    private final TaskQueue queue;
    private final WorkerPool workers;
    private final Clock clock;
    private final CoordinatorMeters meters;
    private final CoordinatorBudget budget;
    private final RecordCodec codec;
    private final ShardCore<S> shard;
    private final ShardTimers timers;
    private final ShardAppender appender;
    private final Consumer<ReloadBackoff.Cause> onFailure;
    private final RateLimitedLog eventLog;

    // In order of arrival, so that a simulation fails them in the same order in every run.
    private final Set<ResponseFuture<?>> pendingRequests =
            Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicBoolean commitQueued = new AtomicBoolean();
    private volatile ShardState state = ShardState.LOADING;
    private boolean flushQueued;
    private long pendingSinceNanos;
    private long reportedBytes;

    /// @param workers the pool that loads the shard and deletes records
    /// @param meters the meters shared by all shards
    /// @param onFailure called on the queue if loading failed or memory and log may have diverged;
    ///   the shard must then be closed and reloaded
    /// @param onWritten called on the queue after each successful write
    /// @param eventLog the log of events for operators, shared by all shards
    ShardDriver(
            CoordinatorRuntime.Definition<S> definition,
            CoordinatorLog log,
            TaskQueue queue,
            WorkerPool workers,
            Clock clock,
            CoordinatorMeters meters,
            CoordinatorBudget budget,
            Consumer<ReloadBackoff.Cause> onFailure,
            Runnable onWritten,
            RateLimitedLog eventLog) {
        this.definition = definition;
        this.log = log;
        this.queue = queue;
        this.workers = workers;
        this.clock = clock;
        this.meters = meters;
        this.budget = budget;
        this.onFailure = onFailure;
        this.eventLog = eventLog;
        timers = new ShardTimers(queue, clock);
        codec = new LevelCheckingCodec(definition.codec(), log::features);
        var undo = new UndoLog();
        var batches =
                new RecordBatches(
                        definition.type().topic(), log, definition.settings().compression(), clock);
        shard =
                new ShardCore<>(
                        definition
                                .newShard()
                                .apply(
                                        new ShardContext(
                                                undo,
                                                log.leaderEpoch(),
                                                this::submitContinuation,
                                                this::discard)),
                        undo,
                        timers,
                        codec,
                        new ShardCore.Limits(batches, definition.settings().commitTimeoutMs()));
        appender = new ShardAppender(name(), shard, log, batches, clock, meters, budget, onWritten);
    }

    CoordinatorLog log() {
        return log;
    }

    /// May be called on any thread.
    ShardState state() {
        return state;
    }

    /// Returns the requests that are waiting for this shard. May be called on any thread.
    Set<ResponseFuture<?>> pendingRequests() {
        return pendingRequests;
    }

    /// Starts loading, after a backoff if loading or writing has just failed. Called once, on any
    /// thread.
    void start(long delayMs) {
        timers.onTimer(this::onTimer);
        log.watchHighWatermark(this::onHighWatermark);
        if (delayMs == 0) {
            workers.execute(this::load);
        } else {
            queue.schedule(delayMs, () -> workers.execute(this::load));
        }
    }

    /// See [ShardCore#tryFastPath]. May be called on any thread.
    <Q extends Message, R extends Message> @Nullable R tryFastPath(
            CoordinatorOperation<S, Q, R> operation, ClientContext client, Q request) {
        return state == ShardState.ACTIVE ? shard.tryFastPath(operation, client, request) : null;
    }

    /// Submits an operation to the shard. May be called on any thread.
    ///
    /// @param future completed by the operation, now or later; fails if the operation cannot run
    void submit(ResponseFuture<?> future, BiConsumer<S, CoordinatorResult> action) {
        enqueueRequest(future, () -> shard.execute(clock.wallMs(), action));
    }

    /// Submits a [ShardCore#query]. May be called on any thread.
    <T> void query(ResponseFuture<Optional<T>> future, Function<S, T> query) {
        enqueueRequest(future, () -> future.complete(shard.query(query)));
    }

    /// Like [#submit], for an operation that no client waits for. While the log directory is
    /// stalled, the operation stays queued instead of failing.
    void submitInBackground(BiConsumer<S, CoordinatorResult> action) {
        enqueue(() -> run(ResponseFuture.IGNORED, () -> shard.execute(clock.wallMs(), action)));
    }

    /// Like [#submit], for records that belong to a transaction. They are not batched with the
    /// records of other operations.
    void submitInTransaction(
            TransactionalWrite transaction,
            ResponseFuture<?> future,
            BiConsumer<S, CoordinatorResult> action) {
        enqueueAfterFlush(
                future,
                () -> {
                    shard.executeInTransaction(clock.wallMs(), transaction.producerId(), action);
                    if (!shard.pending().isEmpty()) {
                        write(() -> appendPending(transaction));
                    }
                });
    }

    /// Writes a transaction marker, which commits or aborts all records of the transaction. May be
    /// called on any thread.
    ///
    /// @param future completes when the marker is committed
    void endTransaction(TransactionEnd end, ResponseFuture<ErrorCode> future) {
        enqueueAfterFlush(
                future,
                () -> {
                    shard.endTransaction(end.producerId(), end.marker().committed(), future);
                    write(() -> appender.appendMarker(end));
                });
    }

    /// Enqueues a request. Fails it immediately if the log directory is stalled or the queue is
    /// full, so that the client rediscovers the coordinator.
    private void enqueueRequest(ResponseFuture<?> future, Runnable action) {
        if (log.isStalled() || !queue.offer(meters.requests().timed(() -> run(future, action)))) {
            future.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
    }

    /// Implements [dev.odradek.groups.shard.ShardExecutor#submit]. Unlike a request, the operation
    /// is rejected only if the queue is closed.
    private void submitContinuation(ResponseFuture<?> waiting, Consumer<CoordinatorResult> action) {
        boolean isAccepted =
                queue.tryExecute(() ->
                        run(
                                waiting,
                                () ->
                                        shard.execute(
                                                clock.wallMs(),
                                                (_, result) -> action.accept(result))));
        if (!isAccepted) {
            waiting.fail(ErrorCode.NOT_COORDINATOR);
        }
    }

    /// Like [#enqueueRequest], but first flushes the pending records of earlier operations.
    private void enqueueAfterFlush(ResponseFuture<?> future, Runnable action) {
        enqueueRequest(
                future,
                () -> {
                    ErrorCode error = flushAll();
                    if (error == ErrorCode.NONE) {
                        action.run();
                    } else {
                        future.fail(AppendErrors.toClient(error));
                    }
                });
    }

    /// Fails all pending requests and stops the shard. May be called on any thread; idempotent.
    void close() {
        if (!closing.getAndSet(true)) {
            // Unregister now, because the driver that replaces this one may watch the same log
            // before the queue runs closeNow().
            log.unwatchHighWatermark();
            enqueue(this::closeNow);
            if (log.isStalled()) {
                // The queue may be blocked for as long as the stall lasts.
                failPendingRequests();
            }
        }
    }

    private void closeNow() {
        ShardState before = state;
        state = ShardState.CLOSED;
        if (before == ShardState.ACTIVE) {
            // Requests whose records are still pending fail; none of those records is in the log.
            bugs.run(() -> "unloading " + name(), () -> shard.unload(clock.wallMs()));
            timers.cancelAll();
            reportSize();
            LOG.debug("Unloaded {} partition {}", definition.name(), log.partition());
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
                    new ShardLoader(log, shard, codec, definition.settings().loadBufferBytes());
            ShardLoader.LoadResult loaded = loader.load(closing::get);
            long tookMs = (clock.nanoTime() - startNanos) / 1_000_000;
            enqueue(() -> loaded(loaded, tookMs));
        } catch (IOException | RuntimeException | LinkageError | VirtualMachineError e) {
            failures.error(
                    "Failed to load " + name() + "; its requests fail with NOT_COORDINATOR", e);
            enqueue(this::loadFailed);
        }
    }

    // On the queue

    private void loaded(ShardLoader.LoadResult loaded, long tookMs) {
        if (state != ShardState.LOADING) {
            return;
        }
        state = ShardState.ACTIVE;
        meters.loads().record(tookMs);
        if (loaded.records() > 0) {
            LOG.debug(
                    "Finished loading {} partition {}: {} records in {} ms",
                    definition.name(),
                    log.partition(),
                    loaded.records(),
                    tookMs);
        }
        if (loaded.unknownRecords() > 0) {
            LOG.warn(
                    "While loading {} partition {}, skipped {} records of unknown types. They"
                            + " remain in the log",
                    definition.name(),
                    log.partition(),
                    loaded.unknownRecords());
        }
        try {
            shard.loaded(clock.wallMs(), loaded.endOffset(), log.highWatermark());
        } catch (BrokenInvariantException e) {
            stop("activating", e);
        }
        flushSoon();
    }

    private void loadFailed() {
        if (state == ShardState.LOADING) {
            state = ShardState.FAILED;
            onFailure.accept(ReloadBackoff.Cause.LOG_FAILURE);
        }
    }

    private void run(ResponseFuture<?> future, Runnable action) {
        switch (state) {
            case LOADING -> future.fail(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
            case FAILED, CLOSED -> future.fail(ErrorCode.NOT_COORDINATOR);
            case ACTIVE -> {
                try {
                    action.run();
                } catch (LevelNotFinalizedException e) {
                    // The sender may have seen an upgrade before this broker, so it should retry.
                    failures.warn(
                            "Rejected a write to %s with COORDINATOR_NOT_AVAILABLE: %s"
                                    .formatted(name(), e.getMessage()));
                    future.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
                } catch (BrokenInvariantException e) {
                    stop("running an operation of", e);
                    future.fail(ErrorCode.NOT_COORDINATOR);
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
                    eventLog.info(() -> LogText.line(line));
                }
            } catch (BrokenInvariantException e) {
                stop("running timer " + LogText.line(key.toString()) + " of", e);
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("running timer " + key + " of " + name(), e);
            }
            flushSoon();
        }
    }

    /// Called on the thread that advances the high watermark.
    private void onHighWatermark() {
        if (!commitQueued.getAndSet(true)) {
            enqueue(this::processCommits);
        }
    }

    private void processCommits() {
        commitQueued.set(false);
        if (state == ShardState.ACTIVE) {
            try {
                appender.reportCommits();
            } catch (BrokenInvariantException e) {
                stop("processing the commits of", e);
            }
            flushSoon();
        }
    }

    private void reportSize() {
        long bytes =
                state == ShardState.ACTIVE ? shard.heapBytes() + timers.count() * SESSION_BYTES : 0;
        if (bytes != reportedBytes) {
            budget.add(bytes - reportedBytes);
            reportedBytes = bytes;
        }
    }

    /// Follows everything that may have changed the shard.
    private void flushSoon() {
        reportSize();
        if (shard.pending().isEmpty() || flushQueued) {
            return;
        }
        if (shard.pendingBytes() >= MAX_PENDING_BYTES) {
            flush();
        } else {
            flushQueued = true;
            pendingSinceNanos = clock.nanoTime();
            enqueue(this::flush);
        }
    }

    private void flush() {
        if (flushQueued) {
            meters.lingered(pendingSinceNanos);
        }
        flushQueued = false;
        if (state == ShardState.ACTIVE && !shard.pending().isEmpty()) {
            write(() -> {
                appendPending(null);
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
            if (state != ShardState.ACTIVE) {
                return ErrorCode.NOT_COORDINATOR;
            }
            if (appender.lastError() != ErrorCode.NONE) {
                return appender.lastError();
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
                    failures.error(
                            "Failed to delete records that snapshots have superseded in "
                                    + name()
                                    + "; they remain on disk",
                            e);
                }
            });
        }
    }

    /// Returns the shard's name for log messages.
    private String name() {
        return definition.name() + " partition " + log.partition();
    }

    /// Replaces a shard whose state may differ from its log. It closes at once, so that the
    /// operations that are already queued neither read that state nor write while the new shard
    /// loads.
    private void reload() {
        closeNow();
        onFailure.accept(ReloadBackoff.Cause.LOG_FAILURE);
    }

    /// Stops the shard after a failed assertion, and has it reloaded. Its state in memory is
    /// suspect, so its pending records are dropped.
    ///
    /// @param activity precedes the shard's name in the log, such as "writing to"
    private void stop(String activity, BrokenInvariantException bug) {
        bugs.report(
                activity + " " + name(),
                ". Its requests fail with NOT_COORDINATOR until it is reloaded from its log",
                bug);
        if (state == ShardState.ACTIVE) {
            closeNow();
            onFailure.accept(ReloadBackoff.Cause.FAILED_ASSERTION);
        }
        // The failed operation may have taken waiting requests, such as joins, out of the state.
        failPendingRequests();
    }

    private void failPendingRequests() {
        List.copyOf(pendingRequests).forEach(request -> request.fail(ErrorCode.NOT_COORDINATOR));
    }

    /// Runs an append. If it throws, it is unknown which records reached the log, so the shard is
    /// reloaded.
    private void write(Runnable append) {
        try {
            append.run();
        } catch (BrokenInvariantException e) {
            stop("writing to", e);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            failures.error("Failed to write to " + name() + ", reloading it", e);
            if (shard.isPending()) {
                bugs.run(
                        () -> "undoing a write to " + name(),
                        () -> shard.appendFailed(clock.wallMs(), ErrorCode.UNKNOWN_SERVER_ERROR));
            }
            reload();
        }
    }

    /// @param transaction the transaction that the records belong to, or null for none
    private void appendPending(@Nullable TransactionalWrite transaction) {
        if (!appender.appendPending(transaction)) {
            reload();
        }
    }

    private void enqueue(Runnable task) {
        if (!queue.tryExecute(task)) {
            LOG.debug(
                    "Dropped a task of {} partition {} because it is shutting down",
                    definition.name(),
                    log.partition());
        }
    }
}
