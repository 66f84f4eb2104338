package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchWindowTest {
    private static final int BUDGET_BYTES = 1_000_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final PipelineBudget budget = new PipelineBudget(BUDGET_BYTES);

    /// Returns the window of a distant leader with a backlog, which could use the whole budget.
    private FetchWindow busyWindow() {
        var window = new FetchWindow(clock, budget);
        FetchWindow.Request first = window.add(1, 500);
        tasks.runForMs(60);
        window.onReceipt(first, new Receipt(0, 0, BUDGET_BYTES));
        window.remove(first);
        return window;
    }

    @Test
    void shareReturnsWithTheLastRequestThatGrantedIt() {
        FetchWindow one = busyWindow();
        FetchWindow other = busyWindow();
        FetchWindow.Request request = one.add(2, 500);
        assertThat(request.aheadBytes()).isEqualTo(BUDGET_BYTES);
        assertThat(other.add(2, 500).aheadBytes()).isZero();

        one.remove(request);

        assertThat(other.add(3, 500).aheadBytes()).isEqualTo(BUDGET_BYTES);
    }

    @Test
    void recordsThatWaitForADiskReduceTheGrants() {
        FetchWindow window = busyWindow();
        window.add(2, 500);

        budget.charge(700_000);
        assertThat(window.add(3, 500).aheadBytes()).isEqualTo(300_000);

        budget.charge(-700_000);
        assertThat(window.add(4, 500).aheadBytes()).isEqualTo(BUDGET_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"249999, 2", "250000, 1"})
    void depthShrinksWithARequestThatWaitedInVainForHalfItsTime(int heldMicros, int depth) {
        FetchWindow window = busyWindow();

        window.onReceipt(window.add(2, 500), new Receipt(0, heldMicros, BUDGET_BYTES));

        assertThat(window.grant(window.add(3, 500)).depth()).isEqualTo(depth);
    }
}
