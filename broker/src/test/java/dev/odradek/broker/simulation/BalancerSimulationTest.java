package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the balancer among all other faults ([BalancerWorld]). [Seeds] describes the options.
class BalancerSimulationTest {
    @Test
    void everySeedKeepsInvariantsAndComesToRest() {
        Seeds.forEach(3, BalancerSimulationTest::run);
    }

    /// The seeds are fixed, because other ones need not reach every path.
    @Test
    @Tag("long")
    void reachesEveryPathOfTheBalancer() {
        var events = new BalancerEvents();
        for (long seed = 1;
                seed <= 1_000 && events.reached().size() < BalancerEvents.Event.values().length;
                seed++) {
            events.add(run(seed).events());
        }

        assertThat(events.reached()).containsExactly(BalancerEvents.Event.values());
    }

    @Test
    void sameSeedHasSameTraceInAnotherJvm() throws Exception {
        long seed = 8;
        Process other = SimulateClusters.startHashing("-Dbalancer=true", seed, 1);
        long hash = run(seed).traceHash();

        assertThat(other.inputReader().readLine()).isEqualTo(Long.toString(hash));
    }

    private static BalancerWorld run(long seed) {
        var world = new BalancerWorld(seed);
        try {
            world.run();
        } catch (RuntimeException e) {
            throw new AssertionError("bin/odradek-simulate.sh --balancer %d 1".formatted(seed), e);
        }
        return world;
    }
}
