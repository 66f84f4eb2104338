package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SeedSweepTest {
    private final Queue<Long> seeds = new ConcurrentLinkedQueue<>();

    @Test
    void runsEachSeedOnce() throws InterruptedException {
        assertThat(new SeedSweep(7, "4").run(seeds::add, Long::toString)).isTrue();

        assertThat(seeds).containsExactlyInAnyOrder(7L, 8L, 9L, 10L);
    }

    @Test
    void stopsWhenTheTimeHasPassed() throws InterruptedException {
        long startNanos = System.nanoTime();

        assertThat(new SeedSweep(1, "0.1s").run(_ -> {}, Long::toString)).isTrue();

        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(100_000_000);
    }

    @Test
    void failsASeedThatDoesNotEnd() throws InterruptedException {
        var release = new Semaphore(0);
        var sweep = new SeedSweep(7, "1", Duration.ofMillis(1));

        assertThat(sweep.run(_ -> release.acquireUninterruptibly(), Long::toString)).isFalse();

        release.release();
    }

    @Test
    void stopsAtAFailureAndReportsItsSeed() throws InterruptedException {
        boolean passed =
                new SeedSweep(7, "1h")
                        .run(
                                seed -> assertThat(seed).isNotEqualTo(9),
                                seed -> {
                                    seeds.add(seed);
                                    return "the expected failure of SeedSweepTest";
                                });

        assertThat(passed).isFalse();
        assertThat(seeds).containsExactly(9L);
    }
}
