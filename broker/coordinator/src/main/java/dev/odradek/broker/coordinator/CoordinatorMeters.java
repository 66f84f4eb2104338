package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.CommitTimer;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.TaskTimes;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// What a coordinator measures of itself, with all its shards. Times are in ms.
///
/// Threads: any.
public final class CoordinatorMeters {
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final List<QueueLoad> queues = new CopyOnWriteArrayList<>();
    private final TaskTimes requests;
    private final Histogram loads;
    private final Histogram gatherings;
    private final Histogram appends;
    private final Histogram commits;
    private final Meter batches;

    CoordinatorMeters(Clock clock) {
        this.clock = clock;
        requests = new TaskTimes(clock);
        loads = new Histogram(clock, 1);
        gatherings = new Histogram(clock, MICROS_IN_MS);
        appends = new Histogram(clock, MICROS_IN_MS);
        commits = new Histogram(clock, MICROS_IN_MS);
        batches = new Meter("batches", clock);
    }

    /// How busy each queue is; a view that grows with the log directories in use.
    public List<QueueLoad> queues() {
        return queues;
    }

    /// How long requests waited for their shard's queue, and how long it took to decide on them.
    public TaskTimes requests() {
        return requests;
    }

    /// How long it took to load shards.
    public Histogram loads() {
        return loads;
    }

    /// How long the first record of a batch waited for others, while more requests were there.
    public Histogram gatherings() {
        return gatherings;
    }

    /// How long it took to append a batch to the leader's log.
    public Histogram appends() {
        return appends;
    }

    /// How long batches waited for other replicas, as [CommitTimer] measures it.
    public Histogram commits() {
        return commits;
    }

    /// Batches that were appended.
    public Meter batches() {
        return batches;
    }

    QueueLoad addQueue() {
        var load = new QueueLoad(clock);
        queues.add(load);
        return load;
    }

    CommitTimer newCommitTimer() {
        return new CommitTimer(clock, commits);
    }

    void gathered(long sinceNanos) {
        gatherings.recordMicrosSince(sinceNanos);
    }

    void appended(long sinceNanos) {
        batches.mark(1, appends.recordMicrosSince(sinceNanos));
    }
}
