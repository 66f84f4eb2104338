package dev.odradek.groups.streams;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// The laws of [StreamsGroupSchedule] hold. [Seeds] describes the options.
class StreamsGroupScheduleTest {
    @Test
    void lawsHoldWhateverMembersDo() {
        Seeds.forEach(30, seed -> new StreamsGroupSchedule(seed).run());
    }
}
