package dev.odradek.raft.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Random quorums under random faults. [Seeds] describes the options; `-Dtrace=true` prints all
/// frames.
class QuorumSimulationTest {

    @Test
    void keepsInvariantsAndMakesProgress() {
        Seeds.forEach(8, QuorumSimulationTest::run);
    }

    @Test
    void sameSeedProducesSameTrace() {
        assertThat(run(7)).isEqualTo(run(7)).isNotEqualTo(run(8));
    }

    private static long run(long seed) {
        var world = new QuorumWorld(seed);
        if (Boolean.getBoolean("trace")) {
            world.trace(System.out::println);
        }
        world.run();
        return world.traceHash();
    }
}
