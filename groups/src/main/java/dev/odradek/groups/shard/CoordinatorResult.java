package dev.odradek.groups.shard;

import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The outcome of one shard operation: records, responses and timer changes. The operation fills it
/// in, and [ShardCore] applies it afterwards.
///
/// The records are written in one batch, so a crash or failover keeps all of them or none. An
/// operation whose records do not fit into a batch fails, unless it calls [#allowSplit].
public final class CoordinatorResult {
    record Timer(TimerKey key, long delayMs) {
        static final long CANCELED = -1;
    }

    /// @param startsUnit whether this record starts a unit, a run of records that must be written
    ///   in the same batch
    record Appended(CoordinatorRecord record, boolean isReplayed, boolean startsUnit) {}

    /// @param response null if the request fails with `error`
    record Response<R>(ResponseFuture<R> future, @Nullable R response, ErrorCode error) {
        void send() {
            if (response == null) {
                future.fail(error);
            } else {
                future.complete(response);
            }
        }
    }

    private final long nowMs;
    private final ShardReads<?> reads;
    private final long start;
    private final List<Appended> records = new ArrayList<>();
    private final List<Response<?>> responses = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<CommitCallback> callbacks = new ArrayList<>();
    private final List<String> logLines = new ArrayList<>();
    private boolean maySplit;
    private boolean waitsForCommit = true;
    private ShardReads.@Nullable Postponement postponement;
    private ErrorCode tooLargeError = ErrorCode.UNKNOWN_SERVER_ERROR;

    /// @param start the position of the undo log when the operation first ran
    CoordinatorResult(long nowMs, ShardReads<?> reads, long start) {
        this.nowMs = nowMs;
        this.reads = reads;
        this.start = start;
    }

    /// Returns the wall-clock time of the operation, in milliseconds.
    public long nowMs() {
        return nowMs;
    }

    /// Adds a record to write. It is applied through [CoordinatorShard#replay] when the operation
    /// returns.
    public void append(CoordinatorRecord record) {
        records.add(new Appended(record, true, startsUnit()));
    }

    /// Allows the records appended after this call to span several batches if they do not fit into
    /// one. Intended for an unbounded number of independent records, such as offset tombstones.
    public void allowSplit() {
        maySplit = true;
    }

    /// Like [#append], for records that stay in one batch even after [#allowSplit].
    public void appendTogether(List<CoordinatorRecord> unit) {
        boolean startsUnit = startsUnit();
        for (CoordinatorRecord record : unit) {
            records.add(new Appended(record, true, startsUnit));
            startsUnit = false;
        }
    }

    /// Returns the error for the responses if the records do not fit into a batch.
    ErrorCode tooLargeError() {
        return tooLargeError;
    }

    void tooLargeError(ErrorCode error) {
        tooLargeError = error;
    }

    private boolean startsUnit() {
        return maySplit || records.isEmpty();
    }

    /// Returns the number of records appended so far.
    public int recordCount() {
        return records.size();
    }

    /// Adds a record to write that is already reflected in the shard's state.
    public void appendWithoutReplay(CoordinatorRecord record) {
        records.add(new Appended(record, false, startsUnit()));
    }

    /// Sends `response` once all records appended so far, including those of this operation, are
    /// committed.
    public <R> void complete(ResponseFuture<R> future, R response) {
        responses.add(new Response<>(future, response, ErrorCode.NONE));
    }

    /// Like [#complete], but sends the API's error response.
    public void fail(ResponseFuture<?> future, ErrorCode error) {
        responses.add(new Response<>(future, null, error));
    }

    /// Sends the responses without waiting for the records of earlier operations, because they
    /// contain only committed state. Has no effect if the operation has records or callbacks.
    public void respondWithoutWaiting() {
        waitsForCommit = false;
    }

    /// Like [#respondWithoutWaiting], if all entries that `lookups` accesses are committed.
    void respondIfCommitted(Runnable lookups) {
        if (records.isEmpty() && reads.areCommitted(lookups)) {
            respondWithoutWaiting();
        }
    }

    /// Runs the body of a read, which adds only responses. See [ShardReads].
    void read(ReadKind kind, ResponseFuture<?> future, Runnable body) {
        postponement = reads.read(kind, future, body, start, this);
    }

    ShardReads.@Nullable Postponement postponement() {
        return postponement;
    }

    boolean waitsForCommit() {
        return waitsForCommit || !records.isEmpty() || !callbacks.isEmpty();
    }

    /// Replaces each response that is not `admitted` with an error, unless the operation has an
    /// effect that the client must learn of.
    public void failReadsUnless(Predicate<Object> admitted, ErrorCode error) {
        if (records.isEmpty() && timers.isEmpty() && callbacks.isEmpty()) {
            responses.replaceAll(each ->
                    each.response() == null || admitted.test(each.response())
                            ? each
                            : new Response<>(each.future(), null, error));
        }
    }

    /// Registers a callback that runs when this operation's records (or, if it has none, all
    /// earlier records) are committed or lost. Callbacks run before the responses are sent.
    public void whenCommitted(CommitCallback next) {
        callbacks.add(next);
    }

    /// Starts or restarts the timer under `key`.
    public void schedule(TimerKey key, long delayMs) {
        timers.add(new Timer(key, Math.max(0, delayMs)));
    }

    public void cancel(TimerKey key) {
        timers.add(new Timer(key, Timer.CANCELED));
    }

    /// Adds a line to the server log, for an event that no client caused. Pass a single line
    /// without a final period; client-supplied names need no escaping. Only lines from operations
    /// started by a timer are logged.
    public void log(String line) {
        logLines.add(line);
    }

    List<String> logLines() {
        return logLines;
    }

    List<Appended> records() {
        return records;
    }

    List<Response<?>> responses() {
        return responses;
    }

    List<Timer> timers() {
        return timers;
    }

    List<CommitCallback> callbacks() {
        return callbacks;
    }
}
