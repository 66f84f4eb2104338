package dev.odradek.groups;

import dev.odradek.sim.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Members come and go in any order, over a log that is slow, fails, and moves to another node.
/// Whatever happens: every request is answered once, in a generation every partition has one owner,
/// a generation's number never goes back while the shard lives, and what is stable is what the log
/// says.
class GroupScheduleFuzzTest {
    @Test
    void invariantsHoldWhateverMembersDo() {
        Seeds.forEach(150, seed -> new GroupSchedule(new Random(seed)).run(400));
    }
}
