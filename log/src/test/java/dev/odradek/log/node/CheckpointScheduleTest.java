package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// [Seeds] describes the options.
final class CheckpointScheduleTest {
    @Test
    void logsStartWhereTheyWereToldTo() {
        var journals = new AtomicInteger();
        Seeds.forEach(8, seed -> journals.addAndGet(new CheckpointSchedule(seed).run()));
        assertThat(journals.get()).as("startups that found a journal").isPositive();
    }
}
