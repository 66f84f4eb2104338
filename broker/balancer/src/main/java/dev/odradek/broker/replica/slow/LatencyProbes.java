package dev.odradek.broker.replica.slow;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Times an operation on each of some targets, with at most one in flight per target. A target's
/// latency is the median of its latest samples, so that a single pause or reconnection does not
/// count.
///
/// @param <T> the targets
@OwnedBy("its queue")
final class LatencyProbes<T extends Comparable<T>> {
    private static final int SAMPLES_MIN = 3;
    private static final int SAMPLES_MAX = 5;

    private final Clock clock;
    private final TaskQueue queue;
    private final BiConsumer<T, Completion> operation;
    private final SortedMap<T, Target> targets = new TreeMap<>();

    /// Ends an operation. May be called on any thread.
    interface Completion {
        /// @param hasResponded false counts as a timeout, however soon the operation failed
        void onDone(boolean hasResponded);
    }

    private static final class Target {
        final ArrayDeque<Integer> samplesMs = new ArrayDeque<>();
        boolean isInFlight;

        void onDone(long latencyMs) {
            isInFlight = false;
            samplesMs.add(Math.clamp(latencyMs, 0, Integer.MAX_VALUE));
            if (samplesMs.size() > SAMPLES_MAX) {
                samplesMs.remove();
            }
        }
    }

    /// @param operation must not block
    LatencyProbes(Clock clock, TaskQueue queue, BiConsumer<T, Completion> operation) {
        this.clock = clock;
        this.queue = queue;
        this.operation = operation;
    }

    /// Starts an operation on each idle target in `current`, and forgets all other targets.
    void probe(Collection<T> current) {
        targets.keySet().retainAll(current);
        for (T key : current) {
            Target target = targets.computeIfAbsent(key, _ -> new Target());
            if (!target.isInFlight) {
                long startMs = clock.monotonicMs();
                operation.accept(
                        key,
                        hasResponded -> {
                            long latencyMs =
                                    hasResponded
                                            ? clock.monotonicMs() - startMs
                                            : SlownessReport.NO_RESPONSE_MS;
                            queue.tryExecute(() -> target.onDone(latencyMs));
                        });
                target.isInFlight = true;
            }
        }
    }

    /// Returns the latency of each target that has enough samples.
    SortedMap<T, Integer> latenciesMs() {
        var latencies = new TreeMap<T, Integer>();
        targets.forEach((key, target) -> {
            int count = target.samplesMs.size();
            if (count >= SAMPLES_MIN) {
                latencies.put(key, target.samplesMs.stream().sorted().toList().get(count / 2));
            }
        });
        return latencies;
    }
}
