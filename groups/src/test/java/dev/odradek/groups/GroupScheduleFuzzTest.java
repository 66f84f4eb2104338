package dev.odradek.groups;

import dev.odradek.sim.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Runs members that join and leave in random order while the log is slow, fails, or moves to
/// another node. Every request must complete exactly once, each partition has one owner per
/// generation, the generation never decreases while the shard is loaded, and a stable group matches
/// its log.
class GroupScheduleFuzzTest {
    @Test
    void invariantsHoldUnderRandomSchedules() {
        Seeds.forEach(150, seed -> new GroupSchedule(new Random(seed)).run(400));
    }

    @Test
    void oddRequestsFailNoAssertion() {
        Seeds.forEach(500, seed -> new OddRequestSchedule(new Random(seed)).run(300));
    }
}
