package dev.odradek.benchmarks.work;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.benchmarks.work.Settling.Cost;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettlingTest {
    private static boolean isSettled(double... works) {
        return Settling.isSettled(
                Arrays.stream(works).mapToObj(work -> new Cost(work, 0.1)).toList());
    }

    @Test
    void notSettledWhileCostIsFalling() {
        assertThat(isSettled(9, 8, 7, 6, 5.5, 5, 4.5, 4)).isFalse();
    }

    @Test
    void settledWhenCostBarelyFalls() {
        assertThat(isSettled(9, 4.1, 4.1, 4, 4.1, 4, 4, 4)).isTrue();
    }

    @Test
    void ignoresSingleExpensiveWindow() {
        assertThat(isSettled(4, 4, 9, 4, 4, 4, 4, 4)).isTrue();
    }

    @Test
    void notSettledWithTooFewWindows() {
        assertThat(isSettled(4, 4, 4, 4, 4, 4, 4)).isFalse();
    }

    @Test
    void notSettledWhileJitIsBusy() {
        List<Cost> costs = Stream.generate(() -> new Cost(4, 1)).limit(20).toList();

        assertThat(Settling.isSettled(costs)).isFalse();
    }
}
