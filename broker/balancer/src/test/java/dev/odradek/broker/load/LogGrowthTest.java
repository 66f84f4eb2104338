package dev.odradek.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.load.LogPoll.Offsets;
import org.junit.jupiter.api.Test;

class LogGrowthTest {
    private static final LogGrowth FIRST = LogGrowth.first(1_000, new Offsets(0, 10));

    @Test
    void usesSizeWhileNothingIsDeleted() {
        assertThat(FIRST.appendedBytes()).isEqualTo(ReplicaMeter.UNKNOWN);
        assertThat(FIRST.next(1_700, new Offsets(0, 12)).appendedBytes()).isEqualTo(700);
    }

    @Test
    void usesOffsetsWhenRetentionHidesGrowth() {
        assertThat(FIRST.next(1_000, new Offsets(5, 15)).appendedBytes()).isEqualTo(500);
    }

    @Test
    void usesRecentRecordSizeWhenCompactionOrTieringShrinksLog() {
        LogGrowth grown =
                LogGrowth.first(1_000, new Offsets(0, 1_000_000))
                        .next(2_000, new Offsets(0, 1_000_010));

        assertThat(grown.next(800, new Offsets(0, 1_000_030)).appendedBytes()).isEqualTo(2_000);
    }

    @Test
    void countsNothingForTruncation() {
        assertThat(FIRST.next(500, new Offsets(0, 5)).appendedBytes()).isZero();
    }

    @Test
    void skipsShrinkingWithoutOffsets() {
        LogGrowth grown = LogGrowth.first(1_000, null).next(1_200, null);

        assertThat(grown.appendedBytes()).isEqualTo(200);
        assertThat(grown.next(300, null).appendedBytes()).isEqualTo(ReplicaMeter.UNKNOWN);
    }
}
