package dev.odradek.broker.simulation.scripted;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.Fleet;
import dev.odradek.sim.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Replaces a live leader whose followers lag, and disturbs its handover at a random time. No
/// record with `acks=1` may be lost.
@Tag("extended")
public class HandoverScheduleTest {
    public enum Cause {
        SHUTDOWN,
        REQUESTED_ELECTION,
        SLOW_LEADER,
        STALLED_DISK,
        FULL_DISK
    }

    @ParameterizedTest
    @EnumSource
    void successorHasAllAcknowledgedRecords(Cause cause) {
        Seeds.forEach(3, seed -> run(cause, seed));
    }

    public static void run(Cause cause, long seed) {
        var random = new SplittableRandom(seed);
        try (var world = new HandoverWorld(random.nextLong(), 4)) {
            SimCluster cluster = world.cluster;
            if (cause == Cause.SLOW_LEADER || cause == Cause.STALLED_DISK) {
                world.admin.alterCluster(Map.of("odradek.balancer.mode", "heal"));
            }
            cluster.fleet.directories().forEach(Fleet.Directory::volume);
            world.start(2, 3, 4);
            // The balancer would follow a change of the preferred replica with an election.
            List<Integer> replicas =
                    cause == Cause.REQUESTED_ELECTION ? List.of(3, 2, 4) : List.of(2, 3, 4);
            world.admin.reassign("t", 0, replicas);
            world.delayLeader(random.nextLong(250, 500), 1);
            long lagMs = random.nextLong(250, 900) / (cause == Cause.SHUTDOWN ? 5 : 1);
            world.delayLeader(lagMs, 3, 4);
            // The third replica lets a handover with a deadline time out.
            if (cause != Cause.SLOW_LEADER && random.nextInt(3) == 0) {
                cluster.cut(2, 4);
            }
            cluster.timeline.runFor(random.nextLong(1_000, 3_000));

            begin(cause, world);
            if (random.nextInt(3) > 0) {
                // The removal of a replica begins a new leader epoch.
                cluster.timeline.runFor(random.nextLong(4 * lagMs));
                world.admin.reassign("t", 0, replicas.subList(0, 2));
            }
            world.assertSuccessorHasAllRecords();
        }
    }

    /// Returns at about the time at which the handover starts.
    private static void begin(Cause cause, HandoverWorld world) {
        SimCluster cluster = world.cluster;
        switch (cause) {
            case SHUTDOWN -> cluster.node(2).restart();
            case REQUESTED_ELECTION -> world.admin.elect("t", 0, 60_000);
            case SLOW_LEADER -> cluster.timeline.runFor(31_000);
            case STALLED_DISK -> {
                cluster.node(2).machine.device(Path.of("/data")).stall();
                cluster.timeline.runFor(3_000);
            }
            case FULL_DISK ->
                    cluster.fleet
                            .directories(2)
                            .forEach(
                                    each -> each.volume().capacityBytes(each.volume().usedBytes()));
        }
    }
}
