package dev.odradek.groups.shard;

import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one decision of a shard results in: records, responses, timers. The decision fills it, and
/// [ShardCore] acts on it afterwards.
///
/// The records are written in one batch, so that a crash or a failover keeps all of them or none. A
/// decision whose records do not fit into a batch fails, unless it calls [#allowSplit].
public final class CoordinatorResult {
    record Timer(TimerKey key, long delayMs) {
        static final long CANCELLED = -1;
    }

    /// @param startsUnit whether a batch may end before this record
    record Appended(CoordinatorRecord record, boolean isReplayed, boolean startsUnit) {}

    /// @param response null when the answer is `error`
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
    private final List<Appended> records = new ArrayList<>();
    private final List<Response<?>> responses = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<CommitCallback> callbacks = new ArrayList<>();
    private final List<String> news = new ArrayList<>();
    private boolean maySplit;

    CoordinatorResult(long nowMs) {
        this.nowMs = nowMs;
    }

    /// The wall time of the decision, in milliseconds.
    public long nowMs() {
        return nowMs;
    }

    /// A record to write; the shard gets it by [CoordinatorShard#replay] when the decision is made.
    public void append(CoordinatorRecord record) {
        records.add(new Appended(record, true, startsUnit()));
    }

    /// Lets the records that are appended from now on be spread over several batches if the
    /// decision does not fit into one. For records that are independent of each other and unbounded
    /// in number, such as tombstones of offsets.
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

    private boolean startsUnit() {
        return maySplit || records.isEmpty();
    }

    /// How many records there are to write so far.
    public int recordCount() {
        return records.size();
    }

    /// A record to write whose meaning the shard's state has already.
    public void appendWithoutReplay(CoordinatorRecord record) {
        records.add(new Appended(record, false, startsUnit()));
    }

    /// Gives `response` once all that was appended so far, by this decision too, is committed.
    public <R> void complete(ResponseFuture<R> future, R response) {
        responses.add(new Response<>(future, response, ErrorCode.NONE));
    }

    /// As [#complete], with an error in the shape of the API.
    public void fail(ResponseFuture<?> future, ErrorCode error) {
        responses.add(new Response<>(future, null, error));
    }

    /// Goes on when this decision's records, or without any all that was appended before, are
    /// committed or lost; before the responses are given.
    public void whenCommitted(CommitCallback next) {
        callbacks.add(next);
    }

    /// Starts or restarts the timer under `key`.
    public void schedule(TimerKey key, long delayMs) {
        timers.add(new Timer(key, Math.max(0, delayMs)));
    }

    public void cancel(TimerKey key) {
        timers.add(new Timer(key, Timer.CANCELLED));
    }

    /// Something that an operator has to know, and that no client did: one line, without a full
    /// stop. Names of clients may stand in it as they are. It is heard of decisions that a timer
    /// began.
    public void tell(String line) {
        news.add(line);
    }

    List<String> news() {
        return news;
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
