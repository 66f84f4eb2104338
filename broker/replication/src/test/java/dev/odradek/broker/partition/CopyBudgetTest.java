package dev.odradek.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class CopyBudgetTest {
    private static final long MIB = 1 << 20;

    private long nowMs;

    private long nowNanos() {
        return nowMs * 1_000_000;
    }

    /// Copies as fast as the budget allows, and returns the number of bytes.
    ///
    /// @param written returns the bytes written in a given millisecond
    private long copy(CopyBudget budget, long forMs, int roundTripMs, LongUnaryOperator written) {
        long copied = 0;
        long idleAtMs = nowMs;
        for (long endMs = nowMs + forMs; nowMs < endMs; nowMs++) {
            budget.onWritten((double) written.applyAsLong(nowMs), nowNanos());
            if (nowMs >= idleAtMs && budget.waitMs(nowNanos()) == 0) {
                int sizeBytes = budget.transferBytesMax(nowNanos());
                budget.onCopied(sizeBytes, nowNanos());
                copied += sizeBytes;
                idleAtMs = nowMs + roundTripMs;
            }
        }
        return copied;
    }

    @Test
    void transfersFewMillisecondsOfTheRateAtOnce() {
        var budget = new CopyBudget(50 * MIB, 0);
        copy(budget, 1_000, 1, _ -> 0);

        assertThat(budget.transferBytesMax(nowNanos())).isLessThan(320 * 1024);
    }

    @Test
    void reachesTheRateOverSlowLink() {
        long copied = copy(new CopyBudget(50 * MIB, 0), 10_000, 80, _ -> 0);

        assertThat(copied).isCloseTo(500 * MIB, withinPercentage(2));
    }

    @Test
    void gainsOnBurstsOfWritesFarAboveTheRate() {
        long written = 20 * 10 * MIB;

        long copied =
                copy(new CopyBudget(MIB / 10, 0), 100_000, 1, ms -> ms % 5_000 == 0 ? 10 * MIB : 0);

        assertThat(copied - written).isCloseTo(10 * MIB, withinPercentage(15));
    }

    @Test
    void unspentCreditExpires() {
        var budget = new CopyBudget(MIB, 0);
        budget.onWritten(1_000 * MIB, nowNanos());
        nowMs += CopyBudget.CREDIT_PERIOD_MS;
        budget.onWritten(0, nowNanos());
        nowMs += CopyBudget.CREDIT_PERIOD_MS;

        assertThat(copy(budget, 10_000, 1, _ -> 0)).isCloseTo(10 * MIB, withinPercentage(5));
    }

    @Test
    void creditOutlastsTheEndOfThePeriodInWhichItWasEarned() {
        var budget = new CopyBudget(MIB, 0);
        budget.onWritten(100 * MIB, nowNanos());
        nowMs += CopyBudget.CREDIT_PERIOD_MS;

        assertThat(copy(budget, 10_000, 1, _ -> 0)).isCloseTo(110 * MIB, withinPercentage(10));
    }
}
