package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private final AtomicInteger count = new AtomicInteger();
    private final Await.Wait expired = Await.within(Duration.ZERO);

    @Test
    void returnsFirstObservationThatSatisfiesCondition() {
        assertThat(Await.until("three", count::incrementAndGet, seen -> seen >= 3)).isEqualTo(3);
    }

    @Test
    void timeoutShowsLastObservationAndContext() {
        assertThatThrownBy(() ->
                        expired.showing(() -> "the log")
                                .until("a leader", () -> "none", _ -> false))
                .hasMessageContainingAll("a leader", "none", "the log");
    }

    @Test
    void settledReturnsLastObservationAfterTimeout() {
        assertThat(expired.settled("a leader", () -> "none", _ -> false)).isEqualTo("none");
    }

    @Test
    void exceptionFailsWait() {
        var failure = new IOException();

        assertThatThrownBy(() ->
                        Await.until(
                                "a leader",
                                () -> {
                                    throw failure;
                                }))
                .hasCause(failure);
    }

    @Test
    void repeatsStepOnlyWhileConditionIsFalse() {
        Await.within(Duration.ofMinutes(1))
                .repeatUntil("three", () -> count.get() >= 3, count::incrementAndGet);
        expired.repeatUntil("three", () -> count.get() >= 3, count::incrementAndGet);

        assertThat(count).hasValue(3);
    }
}
