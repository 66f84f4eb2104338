package dev.odradek.controller;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.TaskTimes;
import dev.odradek.base.time.Clock;

/// The metrics of a controller. Any thread may read them.
public final class ControllerMeters {
    private final TaskTimes requests;
    private final Meter refused;
    private final Meter refusedHeartbeats;
    private final Meter leaders;

    ControllerMeters(Clock clock) {
        requests = new TaskTimes(clock);
        refused = new Meter("operations", clock);
        refusedHeartbeats = new Meter("heartbeats", clock);
        leaders = new Meter("leaders", clock);
    }

    /// Returns the queue times and processing times of requests.
    public TaskTimes requests() {
        return requests;
    }

    /// Returns the number of requests that were rejected because the queue was full.
    public long refused() {
        return refused.count();
    }

    /// Returns how many of the rejected requests were broker heartbeats.
    public long refusedHeartbeats() {
        return refusedHeartbeats.count();
    }

    /// Returns how many times a new active controller was observed, on any node.
    public long leaders() {
        return leaders.count();
    }

    void refused(boolean isHeartbeat) {
        refused.mark(1);
        if (isHeartbeat) {
            refusedHeartbeats.mark(1);
        }
    }

    void newLeader() {
        leaders.mark(1);
    }
}
