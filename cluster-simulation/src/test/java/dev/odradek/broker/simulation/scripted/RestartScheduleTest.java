package dev.odradek.broker.simulation.scripted;

import dev.odradek.sim.Seeds;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the promise of `acks=all` with `min.insync.replicas=2`: any processes may crash at any
/// time, as long as only one machine loses power.
@Tag("extended")
public class RestartScheduleTest {
    private static final int STEPS = 30;

    @Test
    void onePowerLossAndAnyCrashesLoseNoAcknowledgedRecord() {
        Seeds.forEach(10, RestartScheduleTest::run);
    }

    public static void run(long seed) {
        var random = new SplittableRandom(seed);
        var world = new RestartWorld(random.nextLong(), true, Map.of(), List.of(2, 3, 4));
        int losesPower = random.nextInt(2, 5);
        IntConsumer crash =
                id -> {
                    if (id == losesPower) {
                        world.node(id).machine.cutPower();
                    } else {
                        world.killContainer(id);
                    }
                };
        for (int step = 0; step < STEPS; step++) {
            world.write(random.nextInt(1, 4));
            int id = random.nextInt(1, 5);
            switch (random.nextInt(10)) {
                case 0 -> world.node(id).machine.kill();
                case 1, 2 -> crash.accept(id);
                case 3 -> IntStream.rangeClosed(2, 4).forEach(crash);
                case 4 -> world.cut(id, id % 4 + 1);
                case 5, 6 -> {
                    world.reconnect();
                    IntStream.rangeClosed(1, 4).forEach(world::start);
                }
                default -> world.start(id);
            }
            world.tasks.runForMs(random.nextLong(random.nextBoolean() ? 50 : 12_000));
        }
        world.recoverAndCheck();
    }
}
