package dev.odradek.broker.coordinator;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks the invariant of [ShardWriteSchedule]. [Seeds] describes the options.
class ShardWriteScheduleTest {
    @Test
    void servesOnlyStateThatIsInTheLog() {
        Seeds.forEach(30, seed -> new ShardWriteSchedule(seed).run());
    }
}
