package dev.odradek.groups.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTimesTest {
    private static final int INTERVAL_MS = 100;

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    no previous one,         0,    50, true
                    within the interval,  1000,  1099, false
                    after the interval,   1000,  1100, true
                    clock moved back,     1000,   999, true
                    """)
    void allowsAssignmentOncePerInterval(
            String description, long assignedAtMs, long nowMs, boolean expected) {
        assertThat(HeartbeatTimes.mayAssign(assignedAtMs, INTERVAL_MS, nowMs))
                .as(description)
                .isEqualTo(expected);
    }
}
