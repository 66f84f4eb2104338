package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExemptionCountsTest {
    @Test
    void countsChecksAndSeeds() {
        var counts = new ExemptionCounts();
        Exemption exemption = Exemption.PERMITTED_LOSS;

        counts.run(() -> {
            exemption.appliesIf(true);
            exemption.appliesIf(true);
        });
        counts.run(() -> exemption.appliesIf(false));

        assertThat(counts.lines())
                .containsExactly("Exemption PERMITTED_LOSS: 2 checks, in 50.0% of the seeds");
    }
}
