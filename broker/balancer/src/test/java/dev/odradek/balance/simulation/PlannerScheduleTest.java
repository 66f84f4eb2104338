package dev.odradek.balance.simulation;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

class PlannerScheduleTest {
    @Test
    void everySeedKeepsInvariantsAndComesToRest() {
        Seeds.forEach(4, seed -> new PlannerSchedule(seed).run());
    }
}
