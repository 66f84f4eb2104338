package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;

/// The offered load per second, over all connections.
public sealed interface Rate {
    /// @param producers the producers of the workload
    double requestsPerSecond(Producers producers, Topic topic);

    /// @param perSecond megabytes of record batches per second, as sent on the wire
    record Megabytes(double perSecond) implements Rate {
        @Override
        public double requestsPerSecond(Producers producers, Topic topic) {
            return perSecond * 1e6 / producers.batchBytes(topic);
        }
    }

    record Requests(double perSecond) implements Rate {
        @Override
        public double requestsPerSecond(Producers producers, Topic topic) {
            return perSecond;
        }
    }
}
