package dev.odradek.controller;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.TaskTimes;
import dev.odradek.base.time.Clock;

/// The metrics of a controller. Any thread may read them.
public final class ControllerMeters {
    private final TaskTimes requests;
    private final Meter rejected;
    private final Meter rejectedHeartbeats;
    private final Meter leaderChanges;

    ControllerMeters(Clock clock) {
        requests = new TaskTimes(clock);
        rejected = new Meter("operations", clock);
        rejectedHeartbeats = new Meter("heartbeats", clock);
        leaderChanges = new Meter("leaders", clock);
    }

    /// Returns the queue times and processing times of requests.
    public TaskTimes requests() {
        return requests;
    }

    /// Returns the number of requests that were rejected because the queue was full.
    public long rejected() {
        return rejected.count();
    }

    /// Returns how many of the rejected requests were broker heartbeats.
    public long rejectedHeartbeats() {
        return rejectedHeartbeats.count();
    }

    /// Returns how many times a new active controller was observed, on any node.
    public long leaderChanges() {
        return leaderChanges.count();
    }

    void rejected(boolean isHeartbeat) {
        rejected.mark(1);
        if (isHeartbeat) {
            rejectedHeartbeats.mark(1);
        }
    }

    void recordLeaderChange() {
        leaderChanges.mark(1);
    }
}
