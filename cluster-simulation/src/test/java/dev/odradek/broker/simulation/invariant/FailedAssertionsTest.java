package dev.odradek.broker.simulation.invariant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.logging.BugLog;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class FailedAssertionsTest {
    private final BugLog bugs = new BugLog(NOPLogger.NOP_LOGGER);

    /// Simulated tasks that block run on virtual threads.
    @Test
    void detectsAContainedFailureOnAThreadOfTheRun() throws InterruptedException {
        try (var assertions = new FailedAssertions()) {
            assertThat(Thread.startVirtualThread(this::failAssertion).join(Duration.ofMinutes(1)))
                    .isTrue();

            FailedAssertions.ASSERTIONS_HOLD.assertViolatedBy(assertions::check);
        }
    }

    @Test
    void ignoresFailuresAfterTheRun() {
        var assertions = new FailedAssertions();
        assertions.close();

        failAssertion();

        assertThatCode(assertions::check).doesNotThrowAnyException();
    }

    private void failAssertion() {
        bugs.run("testing", () -> Invariant.check(false, "this assertion always fails"));
    }
}
