package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void runsConsecutiveSeeds() {
        List<Long> seeds = new ArrayList<>();

        Seeds.forEach(7, 3, 0, seeds::add);

        assertThat(seeds).containsExactly(7L, 8L, 9L);
    }

    @Test
    void continuesUntilTheTimeHasPassed() {
        long nanos = TimeUnit.MILLISECONDS.toNanos(20);
        long startNanos = System.nanoTime();

        Seeds.forEach(1, 1, nanos, _ -> {});

        assertThat(System.nanoTime() - startNanos).isGreaterThanOrEqualTo(nanos);
    }

    @Test
    void failureNamesItsSeed() {
        var failure = new IOException("failed");
        Seeds.Run failsAtNine =
                seed -> {
                    if (seed == 9) {
                        throw failure;
                    }
                };

        assertThatThrownBy(() -> Seeds.forEach(7, 5, 0, failsAtNine))
                .hasMessage("Repeat with -Dseed=9 -Druns=1")
                .hasCause(failure);
    }
}
