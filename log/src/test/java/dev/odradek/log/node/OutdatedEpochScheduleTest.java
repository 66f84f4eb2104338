package dev.odradek.log.node;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks random restores of a leader epoch checkpoint. [Seeds] describes the options.
class OutdatedEpochScheduleTest {
    @Test
    void batchesCorrectAnOutdatedCheckpoint() {
        Seeds.forEach(200, seed -> new OutdatedEpochSchedule(seed).run());
    }
}
