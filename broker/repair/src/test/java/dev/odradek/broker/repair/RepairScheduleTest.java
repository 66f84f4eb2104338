package dev.odradek.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Checks the invariants of [RepairSchedule] and [LostSegmentSchedule]. [Seeds] describes the
/// options.
class RepairScheduleTest {
    @Test
    void replicasRepairEachOther() {
        var repaired = new AtomicLong();

        Seeds.forEach(12, seed -> repaired.addAndGet(new RepairSchedule(seed).run()));

        assertThat(repaired).hasPositiveValue();
    }

    @Test
    void lostSegmentsAreNoticedAndRepaired() {
        Seeds.forEach(20, seed -> new LostSegmentSchedule(seed).run());
    }
}
