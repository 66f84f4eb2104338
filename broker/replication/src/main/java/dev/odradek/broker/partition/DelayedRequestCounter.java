package dev.odradek.broker.partition;

import java.util.concurrent.atomic.LongAdder;

/// Counts the delayed requests that wait on partitions, the equivalent of a Kafka purgatory.
///
/// Thread-safe.
public final class DelayedRequestCounter {
    private final LongAdder requests = new LongAdder();
    private final LongAdder partitions = new LongAdder();

    /// Records that a request has started waiting.
    ///
    /// @param watched the number of partitions that it waits for
    public void begin(int watched) {
        requests.increment();
        partitions.add(watched);
    }

    /// Records that a request has stopped waiting. Takes the same argument as [#begin].
    public void end(int watched) {
        requests.decrement();
        partitions.add(-watched);
    }

    public int requests() {
        return requests.intValue();
    }

    /// The number of watched partitions, counted once per waiting request.
    public int partitions() {
        return partitions.intValue();
    }
}
