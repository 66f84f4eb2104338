package dev.odradek.balance.simulation;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

class PlannerScheduleTest {
    @Test
    void everySeedKeepsInvariantsAndComesToRest() {
        Seeds.forEach(2, seed -> new PlannerSchedule(seed).run());
    }
}
