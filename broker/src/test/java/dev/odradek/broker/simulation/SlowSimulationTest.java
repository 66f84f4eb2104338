package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// A slow disk, follower or client delays only the requests that need it ([SlowWorld]). [Seeds]
/// describes the options.
class SlowSimulationTest {
    @Test
    void servesHealthyRequestsDespiteSlowComponents() {
        Seeds.forEach(
                6, seed -> assertThat(run(seed).served()).as("healthy requests").isPositive());
    }

    @Test
    void blockedTasksReplayExactly() {
        for (long seed = 1; seed <= 2; seed++) {
            assertThat(run(seed).traceHash()).isEqualTo(run(seed).traceHash());
        }
    }

    private static SlowWorld run(long seed) {
        var world = new SlowWorld(seed);
        try {
            world.run();
        } catch (RuntimeException e) {
            throw new AssertionError("bin/odradek-simulate.sh --slow %d 1".formatted(seed), e);
        }
        return world;
    }
}
