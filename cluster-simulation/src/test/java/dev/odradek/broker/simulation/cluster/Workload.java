package dev.odradek.broker.simulation.cluster;

/// The clients, the operator's actions and the invariants of one feature. `ClusterRun` calls each
/// method on all workloads before it calls the next one. The methods may advance the `Timeline`.
public interface Workload {
    /// Creates a workload whose settings are in the cluster's setup. The nodes have not started
    /// yet.
    @FunctionalInterface
    interface Factory {
        Workload create(SimCluster cluster, Topics topics);
    }

    /// Sets up whatever must exist before the first fault.
    default void prepare() {}

    /// Starts the load, and the workload's own faults.
    void begin();

    /// Stops making changes, and ends the workload's own faults.
    default void end() {}

    /// Waits until the healed cluster no longer moves replicas.
    default void settle() {}

    /// Starts the last writes and reads.
    default void finish() {}

    /// Called until it passes for all workloads at once, or time is up.
    ///
    /// @throws ViolationException if work is unfinished
    default void checkRecovered() {}

    /// Returns when [#checkRecovered] last saw progress, which extends its time limit.
    default long progressMs() {
        return 0;
    }

    /// Called if time is up, to tell lost work from slow work.
    default void explainTimeout() {}

    /// Checks the complete history.
    default void check() {}

    /// Runs the checks that stop the brokers.
    default void checkShutdown() {}
}
