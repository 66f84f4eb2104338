package dev.odradek.sim;

import java.util.concurrent.TimeUnit;

/// Runs a randomized test with consecutive seeds. System properties select them:
///
/// | property | meaning | default |
/// | --- | --- | --- |
/// | `seed` | the first seed | 1 |
/// | `runs` | the minimum number of seeds | set by the test |
/// | `seconds` | the minimum duration; more seeds are run until it has passed | 0 |
public final class Seeds {
    /// One run of a test, which depends only on its seed.
    @FunctionalInterface
    public interface Run {
        void run(long seed) throws Exception;
    }

    private Seeds() {}

    /// Runs the seeds that the system properties select, and stops at the first failure.
    ///
    /// @param defaultRuns the number of seeds in an ordinary build
    /// @throws AssertionError with the options that repeat the failed run
    public static void forEach(int defaultRuns, Run run) {
        forEach(
                Long.getLong("seed", 1),
                Long.getLong("runs", defaultRuns),
                TimeUnit.SECONDS.toNanos(Long.getLong("seconds", 0)),
                run);
    }

    static void forEach(long first, long runsMin, long nanosMin, Run run) {
        long startNanos = System.nanoTime();
        long seed = first;
        while (seed - first < runsMin || System.nanoTime() - startNanos < nanosMin) {
            try {
                run.run(seed);
            } catch (AssertionError | Exception e) {
                throw new AssertionError("Repeat with -Dseed=" + seed + " -Druns=1", e);
            }
            seed++;
        }
        System.out.printf("Seeds %d to %d passed%n", first, seed - 1);
    }
}
