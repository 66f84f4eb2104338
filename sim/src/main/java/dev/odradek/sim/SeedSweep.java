package dev.odradek.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// Runs a simulation with consecutive seeds on all processors, for `bin/odradek-simulate.sh`. It
/// stops at the first failure, unless `-Dall=true` is set.
public final class SeedSweep {
    private static final Duration SEED_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(5);

    private final boolean continuesAfterFailure = Boolean.getBoolean("all");
    private final long startNanos = System.nanoTime();
    private final AtomicLong started = new AtomicLong();
    private final AtomicLong finished = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final ExemptionCounts exemptions = new ExemptionCounts();
    private final long first;
    private final long countMax;
    private final long nanosMax;
    private final Duration seedLimit;
    private final Map<Thread, RunningSeed> running = new ConcurrentHashMap<>();

    // Counted in polls, so that it stands still while the process is suspended.
    private volatile long watchedNanos;

    private record RunningSeed(long seed, long sinceWatchedNanos) {}

    /// @param extent a number of seeds such as `1000`, or a duration such as `90s`, `10m` or `2h`,
    ///   after which no further seed is started
    public SeedSweep(long first, String extent) {
        this(first, extent, SEED_LIMIT);
    }

    /// @param seedLimit the time after which a seed fails if it has not ended
    SeedSweep(long first, String extent, Duration seedLimit) {
        this.seedLimit = seedLimit;
        boolean isCount = extent.matches("\\d+");
        this.first = first;
        this.countMax = isCount ? Long.parseLong(extent) : Long.MAX_VALUE;
        this.nanosMax = isCount ? Long.MAX_VALUE : Duration.parse("PT" + extent).toNanos();
    }

    /// Like [#run(LongConsumer, LongFunction, Supplier)], without a report.
    public boolean run(LongConsumer simulation, LongFunction<String> command)
            throws InterruptedException {
        return run(simulation, command, List::of);
    }

    /// Prints each failure, the progress every five minutes, and then a summary.
    ///
    /// @param simulation runs one seed, and throws if it fails
    /// @param command returns the command that repeats a seed
    /// @param report returns what the seeds have tested; it is omitted for a single seed, and if a
    ///   failure has ended the sweep
    /// @return whether all seeds passed
    public boolean run(
            LongConsumer simulation, LongFunction<String> command, Supplier<List<String>> report)
            throws InterruptedException {
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            workers.add(Thread.ofPlatform().daemon().start(() -> work(simulation, command)));
        }
        while (!workers.isEmpty()) {
            if (!workers.getFirst().join(POLL)) {
                onPoll();
            }
            workers.removeIf(worker -> !worker.isAlive() || abandonIfStuck(worker));
        }
        if (finished.get() > 1 && (continuesAfterFailure || failures.get() == 0)) {
            exemptions.lines().forEach(System.out::println);
            report.get().forEach(System.out::println);
        }
        System.out.printf("Seeds %d to %d, %s%n", first, first + finished.get() - 1, result());
        return failures.get() == 0;
    }

    private void onPoll() {
        long nanos = watchedNanos + POLL.toNanos();
        watchedNanos = nanos;
        if (nanos % PROGRESS_INTERVAL.toNanos() == 0) {
            System.out.printf("So far %d seeds, %s%n", finished.get(), result());
        }
    }

    private String result() {
        return "%d ms of CPU time each: %s"
                .formatted(
                        cpuTime().toMillis() / Math.max(1, finished.get()),
                        failures.get() == 0 ? "no violation" : failures.get() + " failed");
    }

    /// Includes the compiler and the collector.
    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    /// Fails a seed that does not end. Its thread cannot be stopped, and runs until the JVM exits.
    private boolean abandonIfStuck(Thread worker) {
        RunningSeed current = running.get(worker);
        if (current == null || watchedNanos - current.sinceWatchedNanos < seedLimit.toNanos()) {
            return false;
        }
        var failure = new TimeoutException("still running after " + seedLimit.toSeconds() + " s");
        failure.setStackTrace(worker.getStackTrace());
        report(current.seed, failure, true);
        finished.incrementAndGet();
        return true;
    }

    private void work(LongConsumer simulation, LongFunction<String> command) {
        while (System.nanoTime() - startNanos < nanosMax
                && (continuesAfterFailure || failures.get() == 0)) {
            long index = started.getAndIncrement();
            if (index >= countMax) {
                return;
            }
            long seed = first + index;
            try {
                runWatched(simulation, seed);
            } catch (Throwable e) {
                report(seed, e, !continuesAfterFailure);
                System.out.printf("Repeat seed %d with: %s%n", seed, command.apply(seed));
            }
            finished.incrementAndGet();
        }
    }

    private void runWatched(LongConsumer simulation, long seed) {
        running.put(Thread.currentThread(), new RunningSeed(seed, watchedNanos));
        try {
            exemptions.run(() -> simulation.accept(seed));
        } finally {
            running.remove(Thread.currentThread());
        }
    }

    private synchronized void report(long seed, Throwable failure, boolean printsStack) {
        failures.incrementAndGet();
        System.out.printf("Seed %d: %s%n", seed, failure);
        if (printsStack) {
            failure.printStackTrace(System.out);
        }
    }
}
