package dev.odradek.broker.sizes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Produces a record every few milliseconds, and fails on any error. A latency counts from the time
/// at which its record was due, so that a pause counts for every record that it has delayed.
final class SteadyProducer implements AutoCloseable {
    private static final long INTERVAL_NANOS = 5_000_000;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Long> latenciesNanos = new ConcurrentLinkedQueue<>();
    private final Wire wire;
    private final Future<?> task;
    private long dueNanos;

    SteadyProducer(Site site) throws IOException {
        wire = site.connect();
        dueNanos = System.nanoTime();
        task = thread.scheduleAtFixedRate(this::produce, 0, INTERVAL_NANOS, TimeUnit.NANOSECONDS);
    }

    private void produce() {
        try {
            wire.call(Calls.produce(Population.PROBE, 1, -1, System.currentTimeMillis()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        latenciesNanos.add(System.nanoTime() - dueNanos);
        dueNanos += INTERVAL_NANOS;
    }

    int acknowledged() {
        return latenciesNanos.size();
    }

    double p99Ms() {
        List<Long> sorted = latenciesNanos.stream().sorted().toList();
        return sorted.get(sorted.size() * 99 / 100) / 1e6;
    }

    @Override
    public void close() throws IOException {
        thread.close();
        wire.close();
        if (task.state() == Future.State.FAILED) {
            throw new AssertionError("The producer failed", task.exceptionNow());
        }
    }
}
