package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Runs tiered storage on a faulty object store, among all other faults ([TierWorld]). [Seeds]
/// describes the options.
class TierSimulationTest {
    @Test
    void everySeedKeepsInvariantsAndCatchesUp() {
        Seeds.forEach(2, TierSimulationTest::run);
    }

    /// The seeds are fixed, because other ones need not reach every path.
    @Test
    void reachesEveryPathOfTieredStorage() {
        var events = new TierEvents();
        for (long seed = 3;
                seed <= 100 && events.reached().size() < TierEvents.Event.values().length;
                seed++) {
            events.add(run(seed).events());
        }

        assertThat(events.reached()).containsExactly(TierEvents.Event.values());
    }

    @Test
    void sameSeedHasSameTraceInAnotherJvm() throws Exception {
        long seed = 7;
        Process other = SimulateClusters.startHashing("-Dtiering=true", seed, 1);
        long hash = run(seed).traceHash();

        assertThat(other.inputReader().readLine()).isEqualTo(Long.toString(hash));
    }

    private static TierWorld run(long seed) {
        var world = new TierWorld(seed);
        try {
            world.run();
        } catch (RuntimeException e) {
            throw new AssertionError("bin/odradek-simulate.sh --tiering %d 1".formatted(seed), e);
        }
        return world;
    }
}
