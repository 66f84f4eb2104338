package dev.odradek.broker.share;

import dev.odradek.sim.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the invariants of [ShareGroupSchedule]. See [Seeds] for the options.
class ShareGroupScheduleTest {
    @Test
    void invariantsHoldForRandomSchedules(@TempDir Path directory) {
        Seeds.forEach(30, seed -> new ShareGroupSchedule(seed, directory.resolve("" + seed)).run());
    }
}
