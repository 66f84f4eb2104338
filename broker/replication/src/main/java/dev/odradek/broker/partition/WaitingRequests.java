package dev.odradek.broker.partition;

import java.util.concurrent.atomic.LongAdder;

/// How many requests wait for something to happen to partitions: Kafka's purgatory.
///
/// Threads: any.
public final class WaitingRequests {
    private final LongAdder requests = new LongAdder();
    private final LongAdder partitions = new LongAdder();

    /// One more begins to wait.
    ///
    /// @param watched how many partitions it waits for
    public void begin(int watched) {
        requests.increment();
        partitions.add(watched);
    }

    /// One waits no longer; as [#begin].
    public void end(int watched) {
        requests.decrement();
        partitions.add(-watched);
    }

    public int requests() {
        return requests.intValue();
    }

    /// Each as often as it is waited for.
    public int partitions() {
        return partitions.intValue();
    }
}
