package dev.odradek.groups.consumer;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks the invariants of [ConsumerGroupSchedule]. [Seeds] describes the options.
class ConsumerGroupScheduleTest {
    @Test
    void invariantsHoldUnderRandomSchedules() {
        Seeds.forEach(25, seed -> new ConsumerGroupSchedule(seed).run());
    }

    @Test
    void everySubscribedPartitionGetsAnOwner() {
        Seeds.forEach(25, seed -> new SubscriptionSchedule(seed).run());
    }
}
