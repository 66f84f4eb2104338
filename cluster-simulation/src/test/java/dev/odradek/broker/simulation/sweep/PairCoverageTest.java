package dev.odradek.broker.simulation.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.sim.FaultKind;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

class PairCoverageTest {
    @Test
    void reportsWhatNeverOccurredOnlyOnce() {
        var pairs = new PairCoverage();
        pairs.add(EnumSet.complementOf(EnumSet.of(Trait.TIERING)), EnumSet.allOf(FaultKind.class));

        assertThat(pairs.absent()).containsExactly(Trait.TIERING);
        assertThat(pairs.missing()).isEmpty();
    }

    @Test
    void reportsPairsThatNeverMet() {
        var pairs = new PairCoverage();
        pairs.add(EnumSet.complementOf(EnumSet.of(Trait.TIERING)), EnumSet.allOf(FaultKind.class));
        pairs.add(EnumSet.allOf(Trait.class), EnumSet.complementOf(EnumSet.of(FaultKind.PAUSE)));

        assertThat(pairs.missing()).containsExactly("TIERING with [PAUSE]");
    }
}
