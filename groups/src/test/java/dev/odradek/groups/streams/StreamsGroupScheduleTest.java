package dev.odradek.groups.streams;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks the invariants of [StreamsGroupSchedule] and [DescriptionSchedule]. [Seeds] describes the
/// options.
class StreamsGroupScheduleTest {
    @Test
    void invariantsHoldUnderRandomSchedules() {
        Seeds.forEach(30, seed -> new StreamsGroupSchedule(seed).run());
    }

    @Test
    void descriptionsStayConsistentUnderRandomSchedules() {
        Seeds.forEach(100, seed -> new DescriptionSchedule(seed).run());
    }
}
