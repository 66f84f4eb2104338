package dev.odradek.base.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class BugLogTest {
    private final RecordedLog recorded = new RecordedLog();
    private final BugLog bugs = new BugLog(recorded.logger());

    private static Runnable throwing(Error error) {
        return () -> {
            throw error;
        };
    }

    @Test
    void reportsARepeatedBugOnceWithItsCause() {
        var bug = new IllegalStateException();

        bugs.report("applying metadata", " up to offset 1", bug);
        bugs.report("applying metadata", " up to offset 2", bug);

        assertThat(recorded.causes()).containsExactly(bug);
        assertThat(recorded.take(Level.ERROR))
                .containsExactly(
                        "Unexpected error while applying metadata up to offset 1. This is a bug in"
                                + " Odradek; please report it");
    }

    @Test
    void runContainsAFailureAndReturnsFalse() {
        assertThat(bugs.run("working", () -> {})).isTrue();
        assertThat(bugs.run("working", () -> List.of().clear())).isFalse();
        assertThat(bugs.run("working", throwing(new NoClassDefFoundError()))).isFalse();
        assertThat(bugs.run(() -> "working", throwing(new StackOverflowError()))).isFalse();

        assertThat(recorded.take(Level.ERROR)).hasSize(3).containsOnly(BugLog.message("working"));
    }

    @Test
    void runLetsAssertionErrorsPropagate() {
        var failed = new AssertionError();

        assertThatThrownBy(() -> bugs.run("working", throwing(failed))).isSameAs(failed);
    }
}
