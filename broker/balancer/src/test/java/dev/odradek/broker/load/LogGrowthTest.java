package dev.odradek.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogGrowthTest {
    private static final long NONE = LogGrowth.NO_OFFSET;

    private final LogGrowth growth = new LogGrowth();

    @Test
    void usesSizeWhileNothingIsDeleted() {
        assertThat(growth.update(1_000, 0, 10)).isEqualTo(ReplicaMeter.UNKNOWN);
        assertThat(growth.update(1_700, 0, 12)).isEqualTo(700);
    }

    @Test
    void usesOffsetsWhenRetentionHidesGrowth() {
        growth.update(1_000, 0, 10);

        assertThat(growth.update(1_000, 5, 15)).isEqualTo(500);
    }

    @Test
    void usesRecentRecordSizeWhenCompactionOrTieringShrinksLog() {
        growth.update(1_000, 0, 1_000_000);
        growth.update(2_000, 0, 1_000_010);

        assertThat(growth.update(800, 0, 1_000_030)).isEqualTo(2_000);
    }

    @Test
    void countsNothingForTruncation() {
        growth.update(1_000, 0, 10);

        assertThat(growth.update(500, 0, 5)).isZero();
    }

    @Test
    void skipsShrinkingWithoutOffsets() {
        growth.update(1_000, NONE, NONE);

        assertThat(growth.update(1_200, NONE, NONE)).isEqualTo(200);
        assertThat(growth.update(300, NONE, NONE)).isEqualTo(ReplicaMeter.UNKNOWN);
    }
}
