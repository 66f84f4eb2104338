package dev.odradek.broker.tier.copy;

import dev.odradek.broker.tier.lookup.SearchSchedule;
import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;

/// Checks random schedules in which the catalog loses records. [Seeds] describes the options.
class CatalogLossScheduleTest {
    @Test
    void keepsTheOnlyCopyOfEachRecord() {
        Seeds.forEach(20, seed -> new CatalogLossSchedule(seed).run());
    }

    @Test
    void searchesReturnNoWrongOffset() {
        Seeds.forEach(20, seed -> new SearchSchedule(seed).run());
    }
}
