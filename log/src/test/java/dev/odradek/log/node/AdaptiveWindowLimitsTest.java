package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.node.AdaptiveWindow.Round;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the rounds at which the flush window changes.
final class AdaptiveWindowLimitsTest {
    private static final long SHORTEST_MS = 600;
    private static final Round FAST = new Round(1, 100, 300, 1);

    /// Takes exactly a quarter of the time at twice the shortest window.
    private static final Round SLOW = new Round(1, 100, 300, 200);

    private final AdaptiveWindow window =
            new AdaptiveWindow(Path.of("/data"), FlushWindow.adaptive(SHORTEST_MS), 0);

    private long lengthAfter(long nowMs, Round... rounds) {
        for (Round round : rounds) {
            window.adapt(round, nowMs);
        }
        return window.lengthMs();
    }

    @Test
    void growsWithTheThirdSlowRoundInARow() {
        assertThat(lengthAfter(0, FAST, FAST, SLOW, SLOW)).isEqualTo(SHORTEST_MS);
        assertThat(lengthAfter(0, SLOW)).isEqualTo(2 * SHORTEST_MS);
    }

    @Test
    void growsForSlowRoundsWhoseOverheadIsAcceptable() {
        var round = new Round(1_000, 10 << 20, 300, 200);

        assertThat(lengthAfter(0, round, round, round)).isEqualTo(2 * SHORTEST_MS);
    }

    @ParameterizedTest
    @CsvSource({"512, false", "513, true"})
    void toleratesABurstOfFourMebibytesOfOverhead(int logs, boolean grows) {
        window.adapt(new Round(logs, logs, 300, 1), 0);

        assertThat(window.isGrown()).isEqualTo(grows);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20_000})
    void shrinksOnceNoRoundHasNeededItsLengthForTheHoldTime(long neededAgainAfterMs) {
        long neededMs = 5_000;
        lengthAfter(0, SLOW, SLOW);
        lengthAfter(neededMs, SLOW);
        if (neededAgainAfterMs > 0) {
            neededMs += neededAgainAfterMs;
            lengthAfter(neededMs, SLOW);
        }

        long dueMs = neededMs + AdaptiveWindow.HOLD_MS;
        assertThat(lengthAfter(dueMs - 1, FAST)).isEqualTo(2 * SHORTEST_MS);
        assertThat(lengthAfter(dueMs, FAST)).isEqualTo(SHORTEST_MS);
    }
}
