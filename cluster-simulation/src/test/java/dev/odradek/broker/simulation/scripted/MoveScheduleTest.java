package dev.odradek.broker.simulation.scripted;

import dev.odradek.sim.Seeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that records which were flushed before a reassignment survive a power failure of all
/// brokers at any time during or after it.
@Tag("extended")
public class MoveScheduleTest {
    @Test
    void movedRecordsStayFlushed() {
        Seeds.forEach(6, MoveScheduleTest::run);
    }

    public static void run(long seed) {
        var random = new SplittableRandom(seed);
        var world =
                new RestartWorld(
                        random.nextLong(), true, Map.of("min.insync.replicas", "1"), List.of(2));
        List<Integer> target = random.nextBoolean() ? List.of(3) : List.of(3, 4);
        world.write(random.nextInt(1, 100));
        world.node(2).machine.disk().syncFromOtherProcess();

        if (random.nextInt(4) == 0) {
            world.cut(2, target.getLast());
        }
        world.administer(admin -> admin.reassign(RestartWorld.TOPIC, 0, target));
        world.reconnect();
        world.tasks.runForMs(random.nextLong(3_000));
        IntStream.rangeClosed(2, 4).forEach(id -> world.node(id).machine.cutPower());
        world.await("the partition is offline", () -> !world.partition().hasLeader());

        world.recoverAndCheck();
    }
}
