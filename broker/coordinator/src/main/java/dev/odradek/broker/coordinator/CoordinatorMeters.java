package dev.odradek.broker.coordinator;

import dev.odradek.base.measure.CommitTimer;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.TaskTimes;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.time.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The measurements of a coordinator across all its shards. Times are in milliseconds.
///
/// Thread-safe.
public final class CoordinatorMeters {
    private static final double MICROS_PER_MS = 1000;

    private final Clock clock;
    private final List<QueueLoad> queues = new CopyOnWriteArrayList<>();
    private final TaskTimes requests;
    private final Histogram loads;
    private final Histogram lingerTimes;
    private final Histogram appends;
    private final Histogram commits;
    private final Meter batches;

    CoordinatorMeters(Clock clock) {
        this.clock = clock;
        requests = new TaskTimes(clock);
        loads = new Histogram(clock, 1);
        lingerTimes = Histogram.striped(clock, MICROS_PER_MS);
        appends = Histogram.striped(clock, MICROS_PER_MS);
        commits = Histogram.striped(clock, MICROS_PER_MS);
        batches = new Meter("batches", clock);
    }

    /// Returns the [QueueLoad] of each coordinator task queue, as a live view that grows with the
    /// number of log directories in use.
    public List<QueueLoad> queues() {
        return queues;
    }

    /// Returns the queue times and processing times of requests.
    public TaskTimes requests() {
        return requests;
    }

    /// Returns the time taken to load each shard from its partition.
    public Histogram loads() {
        return loads;
    }

    /// Returns how long the first record of a batch lingered while more requests were queued.
    public Histogram lingerTimes() {
        return lingerTimes;
    }

    /// Returns the time taken to append a batch to the leader's log.
    public Histogram appends() {
        return appends;
    }

    /// Returns how long batches waited for replication, as measured by [CommitTimer].
    public Histogram commits() {
        return commits;
    }

    /// Returns the rate and count of appended batches.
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

    void lingered(long sinceNanos) {
        lingerTimes.recordMicrosSince(sinceNanos);
    }

    void appended(long sinceNanos) {
        batches.mark(1, appends.recordMicrosSince(sinceNanos));
    }
}
