package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Runs random schedules in which writebacks fail. [Seeds] describes the options.
final class FailedWriteBackTest {
    @Test
    void flushedDataSurvivesPowerLoss() {
        var failures = new AtomicInteger();
        Seeds.forEach(50, seed -> failures.addAndGet(new WriteBackSchedule(seed).run()));
        assertThat(failures.get()).as("directories that failed").isPositive();
    }
}
