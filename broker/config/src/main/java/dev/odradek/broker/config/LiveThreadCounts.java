package dev.odradek.broker.config;

import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Thread limits that follow dynamic updates of the thread settings. Thread-safe.
///
/// @param config supplies the node's current configuration
/// @param processors the number of processors available to the node
public record LiveThreadCounts(Supplier<BrokerConfig> config, int processors) {
    /// Returns a limit that is computed again only when the configuration has changed, so that a
    /// pool can read it for every task.
    public IntSupplier limit(ToIntFunction<ThreadCounts> rule) {
        return new IntSupplier() {
            private volatile Computed last = compute(rule);

            @Override
            public int getAsInt() {
                Computed known = last;
                if (!known.config().equals(config.get())) {
                    known = compute(rule);
                    last = known;
                }
                return known.threads();
            }
        };
    }

    private Computed compute(ToIntFunction<ThreadCounts> rule) {
        BrokerConfig current = config.get();
        return new Computed(current, rule.applyAsInt(new ThreadCounts(current, processors)));
    }

    private record Computed(BrokerConfig config, int threads) {}
}
