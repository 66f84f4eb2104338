package dev.odradek.broker.coordinator;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks the invariants of [ShardReadSchedule]. [Seeds] describes the options.
class ShardReadScheduleTest {
    @Test
    void readsShowCommittedStateWithoutWaitingForOtherChanges() {
        Seeds.forEach(30, seed -> new ShardReadSchedule(seed).run());
    }
}
