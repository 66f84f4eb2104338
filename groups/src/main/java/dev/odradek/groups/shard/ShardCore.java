package dev.odradek.groups.shard;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs one shard of a coordinator, with no log, clock or thread of its own. It applies the results
/// of the shard's operations and sends the responses once the records that they depend on are
/// committed.
///
/// ```
/// LOADING --loaded--> ACTIVE --unload--> UNLOADED
///    \-----------------unload--------------/
/// ```
///
/// While the shard is active, each operation leaves its records in [#pending]. The caller writes
/// them in batches that end only where [#pendingUnitEnd] allows, and reports the outcome through
/// [#appended] or [#appendFailed]. A response waits until all earlier records are committed
/// ([#committed]), and is sent immediately if no records are pending or in flight. A client
/// therefore never sees state that a failover could roll back. Reads do not wait like that, because
/// [ShardReads] runs them on the committed state.
///
/// The in-memory state already includes the pending records, which are not in the log yet. If they
/// cannot be appended, the replayed changes are undone, and the shard handles any other changes in
/// its [CoordinatorResult#whenCommitted] callbacks.
@OwnedBy("coordinator queue")
public final class ShardCore<S extends CoordinatorShard> {
    enum Phase {
        LOADING,
        ACTIVE,
        UNLOADED
    }

    /// Responses and callbacks that wait for the log to be committed up to `untilOffset`,
    /// exclusive.
    private static final class InFlight {
        final long untilOffset;
        final long sizeBytes;
        final List<CoordinatorResult.Response<?>> responses;
        final List<CommitCallback> callbacks;

        /// The position in the undo log after the changes that are committed with these records.
        long untilChange;

        long deadlineMs;
        boolean isOverdue;

        InFlight(
                long untilOffset,
                long sizeBytes,
                List<CoordinatorResult.Response<?>> responses,
                List<CommitCallback> callbacks) {
            this.untilOffset = untilOffset;
            this.sizeBytes = sizeBytes;
            this.responses = responses;
            this.callbacks = callbacks;
        }
    }

    /// The limits of a shard.
    ///
    /// @param batch limits the records that must be written together
    /// @param commitTimeoutMs how long a response waits for a commit before the request fails with
    ///   [ErrorCode#COORDINATOR_NOT_AVAILABLE]
    public record Limits(BatchLimit batch, long commitTimeoutMs) {}

    private record CommitTimeout() implements TimerKey {}

    private static final long NO_TRANSACTION = -1;

    /// The size of the overdue records at which the shard [is backlogged][#isBacklogged].
    private static final long OVERDUE_BYTES_MAX = 1024 * 1024;

    /// The estimated heap that an overdue record keeps, for each of its bytes: the undo entry and
    /// the overwritten value.
    private static final long HEAP_PER_OVERDUE_BYTE = 4;

    /// The size that an append counts as, in addition to its records.
    private static final long APPEND_BYTES = 64;

    private static final TimerKey COMMIT_TIMEOUT = new CommitTimeout();
    private static final ErrorCode TIMED_OUT = AppendErrors.toClient(ErrorCode.REQUEST_TIMED_OUT);

    private final S shard;
    private final UndoLog undo;
    private final CoordinatorTimer timers;
    private final RecordCodec codec;
    private final Limits limits;
    private final ShardReads<S> reads;

    private Phase phase = Phase.LOADING;
    private long nextOffset;
    private long committedUntil;

    private List<EncodedRecord> pending = new ArrayList<>();
    private int pendingBytes;

    /// Indexes of the pending records before which a batch may end.
    private final BitSet unitStarts = new BitSet();

    private List<CoordinatorResult.Response<?>> pendingResponses = new ArrayList<>();
    private List<CommitCallback> pendingCallbacks = new ArrayList<>();
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private long overdueBytes;

    /// @param undo the undo log in which `shard` records its changes
    public ShardCore(
            S shard, UndoLog undo, CoordinatorTimer timers, RecordCodec codec, Limits limits) {
        this.shard = shard;
        this.undo = undo;
        this.timers = timers;
        this.codec = codec;
        this.limits = limits;
        reads = new ShardReads<>(undo, () -> overdueBytes > 0);
    }

    /// Reports that the next batch to be replayed is above the high watermark, so that its changes
    /// are hidden from reads until it is committed. If such batches are not reported, every read
    /// waits until the whole log is committed.
    ///
    /// @param untilOffset the offset after the batch
    public void replayUncommitted(long untilOffset) {
        Invariant.check(phase == Phase.LOADING, "cannot replay into a shard in phase %s", phase);
        undo.startRecording();
        keepChanges();
        inFlight.add(new InFlight(untilOffset, 0, new ArrayList<>(), new ArrayList<>()));
    }

    public void replay(long offset, long producerId, CoordinatorRecord record) {
        Invariant.check(phase == Phase.LOADING, "cannot replay into a shard in phase %s", phase);
        shard.replay(offset, producerId, record);
    }

    public void replayMarker(long producerId, boolean committed) {
        Invariant.check(phase == Phase.LOADING, "cannot replay into a shard in phase %s", phase);
        shard.replayMarker(producerId, committed);
    }

    /// Activates the shard after its log has been replayed to the end.
    ///
    /// @param logEndOffset the offset of the next record
    /// @param committedUntil the high watermark
    public void loaded(long nowMs, long logEndOffset, long committedUntil) {
        Invariant.check(phase == Phase.LOADING, "cannot finish loading a shard in phase %s", phase);
        phase = Phase.ACTIVE;
        nextOffset = logEndOffset;
        this.committedUntil = committedUntil;
        keepChanges();
        if (committedUntil < logEndOffset) {
            CoordinatorMoment.SHARD_LOADED_UNCOMMITTED.reach();
            reads.inherit();
            timers.schedule(COMMIT_TIMEOUT, limits.commitTimeoutMs());
            inFlight.forEach(loaded -> loaded.deadlineMs = nowMs + limits.commitTimeoutMs());
            awaitCommit(nowMs);
        }
        undo.startRecording();
        completeCommitted(nowMs);
        CoordinatorMoment.SHARD_LOADED.reach();
        execute(nowMs, (_, result) -> shard.onLoaded(result));
    }

    /// Runs an operation on the shard. If it throws, its replayed changes are undone and the
    /// exception propagates to the caller, which must send the response.
    public void execute(long nowMs, BiConsumer<S, CoordinatorResult> action) {
        execute(nowMs, NO_TRANSACTION, undo.mark(), action);
    }

    /// Runs a query on the committed state, without waiting for any change.
    ///
    /// @return the result, or empty if that state is not known yet after a failover
    public <T> Optional<T> query(Function<S, T> query) {
        var results = new ArrayList<T>(1);
        if (reads.isCommittedStateKnown()) {
            undo.readCommitted(0, 0, () -> results.add(query.apply(shard)));
        }
        return results.stream().findFirst();
    }

    /// Like [#execute(long, BiConsumer)], for records that belong to a producer's transaction.
    /// These records form a batch of their own, so nothing may be pending at the call, and the
    /// caller must append them before it runs another operation.
    public void executeInTransaction(
            long nowMs, long producerId, BiConsumer<S, CoordinatorResult> action) {
        Invariant.check(pending.isEmpty(), "transactional records must form a batch of their own");
        execute(nowMs, producerId, undo.mark(), action);
    }

    /// Tries to serve a request that changes no state on the fast path. May be called on any thread
    /// while the shard is active.
    ///
    /// @return the response, or null if the shard must process the request
    public <Q extends Message, R extends Message> @Nullable R tryFastPath(
            CoordinatorOperation<S, Q, R> operation, ClientContext client, Q request) {
        FastPathResponse<R> fastResponse = operation.tryFastPath(shard, client, request);
        return fastResponse != null && timers.postpone(fastResponse.timer(), fastResponse.delayMs())
                ? fastResponse.response()
                : null;
    }

    /// @param start the position of the undo log when the operation first ran
    private void execute(
            long nowMs, long producerId, long start, BiConsumer<S, CoordinatorResult> action) {
        Invariant.check(
                phase == Phase.ACTIVE, "cannot run an operation on a shard in phase %s", phase);
        var result = new CoordinatorResult(nowMs, reads, start);
        long mark = undo.mark();
        int pendingBefore = pending.size();
        try {
            action.accept(shard, result);
            apply(result, producerId, mark);
        } catch (RuntimeException | Error e) {
            undo.revertTo(mark);
            dropPendingFrom(pendingBefore);
            throw e;
        }
        if (result.postponement() instanceof ShardReads.Postponement read) {
            reads.await(read, start, action);
        }
    }

    /// Ends a producer's transaction. No records may be pending. The caller must write the
    /// transaction marker next and report the outcome through [#appended] or [#appendFailed].
    ///
    /// @param future completes when the marker is committed
    public void endTransaction(
            long producerId, boolean committed, ResponseFuture<ErrorCode> future) {
        Invariant.check(
                phase == Phase.ACTIVE, "cannot end a transaction on a shard in phase %s", phase);
        Invariant.check(
                pending.isEmpty(), "pending records must be appended before a transaction marker");
        long mark = undo.mark();
        try {
            shard.replayMarker(producerId, committed);
        } catch (RuntimeException | Error e) {
            undo.revertTo(mark);
            throw e;
        }
        pendingResponses.add(
                new CoordinatorResult.Response<>(future, ErrorCode.NONE, ErrorCode.NONE));
    }

    /// @return the lines to write to the server log, which may contain client-supplied text
    public List<String> onTimer(long nowMs, TimerKey key) {
        List<String> logLines = new ArrayList<>();
        if (phase == Phase.ACTIVE) {
            if (key.equals(COMMIT_TIMEOUT)) {
                failOverdue(nowMs);
            } else {
                execute(
                        nowMs,
                        (_, result) -> {
                            shard.onTimer(key, result);
                            logLines.addAll(result.logLines());
                        });
            }
        }
        return logLines;
    }

    /// Returns the records waiting to be appended, in order.
    public List<EncodedRecord> pending() {
        return pending;
    }

    /// Returns the exclusive end index of the pending records that must share a batch with the
    /// record at `index`.
    public int pendingUnitEnd(int index) {
        int next = unitStarts.nextSetBit(index + 1);
        return next < 0 ? pending.size() : next;
    }

    /// Returns the total size of the pending records.
    public int pendingBytes() {
        return pendingBytes;
    }

    /// Reports that the pending records were appended to the log.
    ///
    /// @param lastOffset the offset of the last record
    public void appended(long nowMs, long lastOffset) {
        Invariant.check(isPending(), "an append was reported while nothing was pending");
        // With a lower offset, the responses would be sent before their records are committed. It
        // can be higher, because the shard is not the only possible writer of its partition.
        long lastOffsetMin = nextOffset + Math.max(1, pending.size()) - 1;
        Invariant.check(
                lastOffset >= lastOffsetMin,
                "an append that must reach offset %d ended at offset %d",
                lastOffsetMin,
                lastOffset);
        nextOffset = lastOffset + 1;
        awaitCommit(nowMs);
        completeCommitted(nowMs);
    }

    /// Reports that the pending records were not appended and never will be.
    ///
    /// @param cause the append error, which is translated into a coordinator error for clients
    public void appendFailed(long nowMs, ErrorCode cause) {
        Invariant.check(isPending(), "a failed append was reported while nothing was pending");
        ErrorCode error = AppendErrors.toClient(cause);
        undo.revertTo(0);
        reads.onReverted();
        CoordinatorMoment.SHARD_WRITE_REVERTED.reach();
        List<CoordinatorResult.Response<?>> responses = pendingResponses;
        List<CommitCallback> callbacks = pendingCallbacks;
        clearPending();
        try {
            runCallbacks(nowMs, callbacks, error);
        } finally {
            responses.forEach(response -> response.future().fail(error));
            resumeReads(nowMs);
        }
    }

    /// Reports that all records below `committedUntil` are committed.
    public void committed(long nowMs, long committedUntil) {
        if (phase != Phase.ACTIVE || committedUntil <= this.committedUntil) {
            return;
        }
        this.committedUntil = committedUntil;
        completeCommitted(nowMs);
    }

    /// Unloads the shard because this node no longer leads the partition, or the shard is replaced.
    /// All pending requests fail, even if [CoordinatorShard#onUnloaded] throws.
    public void unload(long nowMs) {
        boolean wasActive = phase == Phase.ACTIVE;
        phase = Phase.UNLOADED;
        if (!wasActive) {
            return;
        }
        CoordinatorMoment.SHARD_UNLOADING.reach();
        var result = new CoordinatorResult(nowMs, reads, undo.mark());
        try {
            shard.onUnloaded(result);
        } finally {
            result.responses().forEach(CoordinatorResult.Response::send);
            pendingResponses.forEach(response -> response.future().fail(ErrorCode.NOT_COORDINATOR));
            for (InFlight waiting : inFlight) {
                waiting.responses.forEach(
                        response -> response.future().fail(ErrorCode.NOT_COORDINATOR));
            }
            clearPending();
            inFlight.clear();
            reads.failAll(ErrorCode.NOT_COORDINATOR);
            undo.committed(undo.appended());
            timers.cancel(COMMIT_TIMEOUT);
        }
    }

    /// Returns [CoordinatorShard#heapBytes], and the heap that overdue records keep.
    public long heapBytes() {
        return shard.heapBytes() + overdueBytes * HEAP_PER_OVERDUE_BYTE;
    }

    /// Returns whether so many records have missed their commit timeout that the caller must fail
    /// further appends if memory is scarce. The values that they have overwritten are kept.
    public boolean isBacklogged() {
        return overdueBytes >= OVERDUE_BYTES_MAX;
    }

    /// Returns whether records or a marker are waiting to be appended.
    public boolean isPending() {
        return !pending.isEmpty() || !pendingResponses.isEmpty();
    }

    /// @param mark the position of the undo log before the operation
    private void apply(CoordinatorResult result, long producerId, long mark) {
        List<EncodedRecord> encoded = encode(result);
        boolean isOneUnit = encoded.isEmpty() || limits.batch().surelyFits(encoded);
        for (CoordinatorResult.Timer timer : result.timers()) {
            if (timer.delayMs() == CoordinatorResult.Timer.CANCELED) {
                timers.cancel(timer.key());
            } else {
                timers.schedule(timer.key(), timer.delayMs());
            }
        }
        if (!isOneUnit && !admitsUnits(result.records(), encoded)) {
            undo.revertTo(mark);
            runCallbacks(result.nowMs(), result.callbacks(), ErrorCode.UNKNOWN_SERVER_ERROR);
            result.responses().forEach(response -> response.future().fail(result.tooLargeError()));
            return;
        }
        for (int i = 0; i < encoded.size(); i++) {
            CoordinatorResult.Appended appended = result.records().get(i);
            if (appended.isReplayed()) {
                shard.replay(nextOffset + pending.size(), producerId, appended.record());
            }
            unitStarts.set(pending.size(), isOneUnit ? i == 0 : appended.startsUnit());
            pending.add(encoded.get(i));
            pendingBytes += encoded.get(i).sizeBytes();
        }
        if (pending.isEmpty() && undo.mark() > mark) {
            keepChanges();
        }
        if (!result.waitsForCommit()) {
            result.responses().forEach(CoordinatorResult.Response::send);
        } else if (!pending.isEmpty()) {
            pendingCallbacks.addAll(result.callbacks());
            pendingResponses.addAll(result.responses());
        } else if (!inFlight.isEmpty()) {
            inFlight.getLast().callbacks.addAll(result.callbacks());
            inFlight.getLast().responses.addAll(result.responses());
        } else {
            runCallbacks(result.nowMs(), result.callbacks(), ErrorCode.NONE);
            result.responses().forEach(CoordinatorResult.Response::send);
        }
    }

    /// Ties the latest changes, which have no pending record, to the commit of the earlier records.
    private void keepChanges() {
        if (inFlight.isEmpty()) {
            undo.committed(undo.appended());
        } else {
            inFlight.getLast().untilChange = undo.appended();
        }
    }

    private List<EncodedRecord> encode(CoordinatorResult result) {
        if (result.records().isEmpty()) {
            return List.of();
        }
        var encoded = new ArrayList<EncodedRecord>(result.records().size());
        for (CoordinatorResult.Appended appended : result.records()) {
            encoded.add(codec.encode(appended.record()));
        }
        return encoded;
    }

    /// Returns whether each run of records that must stay together fits into a batch.
    private boolean admitsUnits(
            List<CoordinatorResult.Appended> records, List<EncodedRecord> encoded) {
        int start = 0;
        for (int end = 1; end <= records.size(); end++) {
            if (end == records.size() || records.get(end).startsUnit()) {
                Message firstKey = records.get(start).record().key();
                if (!limits.batch().admits(firstKey, encoded.subList(start, end))) {
                    return false;
                }
                start = end;
            }
        }
        return true;
    }

    /// Moves everything that is pending to the records in flight.
    private void awaitCommit(long nowMs) {
        if (inFlight.isEmpty() && committedUntil < nextOffset) {
            timers.schedule(COMMIT_TIMEOUT, limits.commitTimeoutMs());
        }
        var appended =
                new InFlight(
                        nextOffset,
                        APPEND_BYTES + pendingBytes,
                        pendingResponses,
                        pendingCallbacks);
        appended.untilChange = undo.appended();
        appended.deadlineMs = nowMs + limits.commitTimeoutMs();
        inFlight.add(appended);
        clearPending();
    }

    private void completeCommitted(long nowMs) {
        boolean waited = !inFlight.isEmpty();
        while (!inFlight.isEmpty() && inFlight.getFirst().untilOffset <= committedUntil) {
            InFlight done = inFlight.removeFirst();
            undo.committed(done.untilChange);
            overdueBytes -= done.isOverdue ? done.sizeBytes : 0;
            try {
                runCallbacks(nowMs, done.callbacks, ErrorCode.NONE);
            } finally {
                done.responses.forEach(CoordinatorResult.Response::send);
                resumeReads(nowMs);
            }
        }
        if (waited && inFlight.isEmpty()) {
            timers.cancel(COMMIT_TIMEOUT);
        }
    }

    private void resumeReads(long nowMs) {
        reads.resume((read, start) -> execute(nowMs, NO_TRANSACTION, start, read));
    }

    private void runCallbacks(long nowMs, List<CommitCallback> callbacks, ErrorCode error) {
        for (CommitCallback next : callbacks) {
            execute(nowMs, (_, result) -> next.onCommit(error, result));
        }
    }

    private void failOverdue(long nowMs) {
        long nextDeadlineMs = Long.MAX_VALUE;
        for (InFlight waiting : inFlight) {
            // If the wall clock was set back, the deadline must not wait for it to catch up.
            waiting.deadlineMs = Math.min(waiting.deadlineMs, nowMs + limits.commitTimeoutMs());
            if (waiting.deadlineMs <= nowMs) {
                overdueBytes += waiting.isOverdue ? 0 : waiting.sizeBytes;
                waiting.isOverdue = true;
                CoordinatorMoment.SHARD_COMMIT_OVERDUE.reach();
                waiting.responses.forEach(response -> response.future().fail(TIMED_OUT));
                waiting.responses.clear();
            } else {
                nextDeadlineMs = Math.min(nextDeadlineMs, waiting.deadlineMs);
            }
        }
        if (nextDeadlineMs != Long.MAX_VALUE) {
            timers.schedule(COMMIT_TIMEOUT, nextDeadlineMs - nowMs);
        } else if (!inFlight.isEmpty()) {
            // Keep the timer running, because later operations may still attach responses to the
            // in-flight records.
            timers.schedule(COMMIT_TIMEOUT, limits.commitTimeoutMs());
        }
        resumeReads(nowMs);
    }

    private void dropPendingFrom(int index) {
        List<EncodedRecord> dropped = pending.subList(index, pending.size());
        dropped.forEach(record -> pendingBytes -= record.sizeBytes());
        unitStarts.clear(index, index + dropped.size());
        dropped.clear();
    }

    private void clearPending() {
        pending = new ArrayList<>();
        pendingBytes = 0;
        unitStarts.clear();
        pendingResponses = new ArrayList<>();
        pendingCallbacks = new ArrayList<>();
    }
}
