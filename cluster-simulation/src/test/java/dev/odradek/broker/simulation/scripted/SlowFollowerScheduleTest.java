package dev.odradek.broker.simulation.scripted;

import static dev.odradek.broker.simulation.scripted.SlowFollowerWorld.LEADER;
import static dev.odradek.broker.simulation.scripted.SlowFollowerWorld.TOPIC;

import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.workload.slow.HoldChecks;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Slows down a follower, or something that looks like one, and checks the ISR and the latency of
/// writes. [HoldChecks] checks each hold that begins.
@Tag("extended")
public class SlowFollowerScheduleTest {
    public static final NamedInvariant LATENCY_RECOVERS = NamedInvariant.of("LatencyRecovers");
    public static final NamedInvariant NO_NEEDLESS_HOLD = NamedInvariant.of("NoNeedlessHold");
    public static final NamedInvariant HOLD_YIELDS = NamedInvariant.of("HoldYields");

    private static final int FAST = 3;
    private static final int SLOW = 4;
    private static final List<Integer> REPLICAS = List.of(LEADER, FAST, SLOW);
    private static final long NORMAL_WRITE_MS_MAX = 50;
    private static final long FROZEN_WRITE_MS_MAX = 3_000;
    private static final long RECOVERY_MS = 30_000;

    /// The faults after which a follower is held out until it has recovered.
    public enum Fault {
        FROZEN,
        SPLIT,
        ONE_WAY,
        SLOW_LINK
    }

    /// The events that end a hold although the follower is still slow.
    public enum Ending {
        MEMBER_KILLED,
        MEMBER_STOPPED,
        LEADER_STOPPED,
        MIN_ISR_RAISED,
        REASSIGNMENT,
        THROTTLE,
        TURNED_OFF
    }

    /// The situations in which writes are slow, but no follower, or no second one, may be held out.
    public enum Case {
        SLOW_LEADER,
        FROZEN_LEADER,
        LINGERING_FETCHES,
        DISTANT_RACK,
        MIN_ISR_OF_THREE,
        REASSIGNMENT,
        SECOND_SLOW_BROKER
    }

    @ParameterizedTest
    @EnumSource
    void writesStopWaitingForSlowFollower(Fault fault) {
        Seeds.forEach(3, seed -> run(fault, seed));
    }

    @ParameterizedTest
    @EnumSource
    void slowFollowerReturnsWhenItIsNeeded(Ending ending) {
        Seeds.forEach(2, seed -> run(ending, seed));
    }

    @ParameterizedTest
    @EnumSource
    void holdsNoFollowerOut(Case situation) {
        Seeds.forEach(2, seed -> run(situation, seed));
    }

    private static ClusterSetup setup(SplittableRandom random, int minIsr) {
        var setup = new ClusterSetup(new ClusterPlan(1, true, 5, 3, minIsr, false, 30_000));
        if (random.nextBoolean()) {
            setup.settings.put("odradek.replica.pipeline.max.bytes", "0");
        }
        return setup;
    }

    public static void run(Fault fault, long seed) {
        var random = new SplittableRandom(seed);
        ClusterSetup setup = setup(random, random.nextInt(1, 3));
        setup.racks = random.nextBoolean() ? 0 : 3;
        if (random.nextInt(3) == 0) {
            // Each shrink then begins a leader epoch.
            setup.withOnly(MetadataVersion.V3_5_IV2);
        }
        try (var world = new SlowFollowerWorld(setup, random, List.of(REPLICAS, REPLICAS))) {
            Runnable repair = inflict(fault, world, random);
            if (fault == Fault.SLOW_LINK) {
                world.runFor(10_000);
            } else {
                expectWritesWithin(world, FROZEN_WRITE_MS_MAX, FROZEN_WRITE_MS_MAX + 1);
            }
            // A frozen broker resumes before it is fenced.
            expectWritesWithin(
                    world, NORMAL_WRITE_MS_MAX, fault == Fault.SLOW_LINK ? 2 * RECOVERY_MS : 3_000);
            repair.run();
            expectReturn(world, HoldChecks.EVERY_HOLD_ENDS, RECOVERY_MS + 5_000);
        }
    }

    /// Returns the step that ends the fault.
    private static Runnable inflict(Fault fault, SlowFollowerWorld world, SplittableRandom random) {
        var cluster = world.cluster;
        var slow = cluster.node(SLOW).machine;
        return switch (fault) {
            case FROZEN -> {
                slow.process().pause();
                yield slow.process()::resume;
            }
            case SPLIT -> {
                cluster.cut(LEADER, SLOW);
                yield () -> cluster.reconnect(LEADER, SLOW);
            }
            case ONE_WAY -> {
                cluster.network.block(slow.host(), cluster.node(LEADER).machine.host());
                yield () -> cluster.reconnect(LEADER, SLOW);
            }
            case SLOW_LINK -> {
                world.delay(SLOW, random.nextLong(250, 2_500));
                yield () -> world.delay(SLOW, 0);
            }
        };
    }

    public static void run(Ending ending, long seed) {
        var random = new SplittableRandom(seed);
        try (var world = new SlowFollowerWorld(setup(random, 2), random, List.of(REPLICAS))) {
            long roundTripMs = random.nextLong(250, 600);
            world.delay(SLOW, roundTripMs);
            world.runFor(10_000);
            expectWritesWithin(world, NORMAL_WRITE_MS_MAX, 1_000);
            switch (ending) {
                case MEMBER_KILLED -> world.cluster.node(FAST).machine.kill();
                case MEMBER_STOPPED -> stopMember(world);
                case LEADER_STOPPED -> world.cluster.node(LEADER).restart();
                case MIN_ISR_RAISED -> world.admin.alter(TOPIC, Map.of("min.insync.replicas", "3"));
                case REASSIGNMENT -> beginStuckReassignment(world);
                case THROTTLE ->
                        world.admin.alter(
                                TOPIC, Map.of("follower.replication.throttled.replicas", "*"));
                case TURNED_OFF ->
                        world.admin.alterCluster(Map.of("odradek.slow.follower.ms", "0"));
            }
            expectReturn(world, HOLD_YIELDS, 2_000 + 4 * roundTripMs);
            ViolationException.check(
                    ending != Ending.LEADER_STOPPED || world.partition().isr().contains(LEADER),
                    HOLD_YIELDS,
                    "the leader has left before the slow follower returned");
        }
    }

    /// The member must not rejoin before the slow follower, which could then be held out again.
    private static void stopMember(SlowFollowerWorld world) {
        world.cluster.node(FAST).restart();
        world.cluster.timeline.await(() -> !world.partition().isr().contains(FAST), "it leaves");
        world.cluster.cut(LEADER, FAST);
    }

    private static void beginStuckReassignment(SlowFollowerWorld world) {
        world.cluster.cut(LEADER, 5);
        world.admin.reassign(TOPIC, 0, List.of(LEADER, FAST, SLOW, 5));
    }

    public static void run(Case situation, long seed) {
        var random = new SplittableRandom(seed);
        ClusterSetup setup = setup(random, situation == Case.MIN_ISR_OF_THREE ? 3 : 2);
        if (situation == Case.DISTANT_RACK) {
            REPLICAS.forEach(id ->
                    setup.nodeSettings.put(id, Map.of("broker.rack", id == SLOW ? "far" : "near")));
        } else if (situation == Case.LINGERING_FETCHES) {
            setup.nodeSettings.put(
                    SLOW,
                    Map.of(
                            "replica.fetch.min.bytes",
                            "1000000",
                            "replica.fetch.wait.max.ms",
                            Long.toString(random.nextLong(500, 3_000))));
        }
        boolean hasSecond = situation == Case.SECOND_SLOW_BROKER;
        List<List<Integer>> replicas =
                hasSecond ? List.of(REPLICAS, List.of(LEADER, FAST, 5)) : List.of(REPLICAS);
        try (var world = new SlowFollowerWorld(setup, random, replicas)) {
            switch (situation) {
                case SLOW_LEADER -> {
                    long roundTripMs = random.nextLong(300, 2_000);
                    List.of(FAST, SLOW)
                            .forEach(id ->
                                    world.delay(id, random.nextLong(roundTripMs, 2 * roundTripMs)));
                }
                case FROZEN_LEADER -> freezeLeaderBetweenFetches(world, random);
                case LINGERING_FETCHES -> {}
                case DISTANT_RACK, MIN_ISR_OF_THREE -> world.delay(SLOW, 600);
                case REASSIGNMENT -> {
                    beginStuckReassignment(world);
                    world.cluster.timeline.await(
                            () -> world.partition().isReassigning(), "it starts");
                    world.delay(SLOW, 600);
                }
                case SECOND_SLOW_BROKER -> List.of(SLOW, 5).forEach(id -> world.delay(id, 600));
            }
            world.runFor(20_000);
            int expected = hasSecond ? 1 : 0;
            ViolationException.check(
                    world.checks.holds() == expected,
                    NO_NEEDLESS_HOLD,
                    "%d holds have begun instead of %d",
                    world.checks.holds(),
                    expected);
        }
    }

    /// One follower is a little slower, so that a pause often begins while only its fetch is
    /// missing.
    private static void freezeLeaderBetweenFetches(
            SlowFollowerWorld world, SplittableRandom random) {
        world.delay(SLOW, 80);
        var process = world.cluster.node(LEADER).machine.process();
        for (int pause = 0; pause < 8; pause++) {
            process.pause();
            world.runFor(random.nextLong(1_500, 3_000));
            process.resume();
            world.runFor(random.nextLong(1_000, 3_000));
        }
    }

    private static void expectWritesWithin(SlowFollowerWorld world, long limitMs, long forMs) {
        long longestMs = world.longestWriteMsIn(forMs);
        ViolationException.check(
                longestMs <= limitMs,
                LATENCY_RECOVERS,
                "a write has taken %d ms, more than %d ms, in %s",
                longestMs,
                limitMs,
                world.partition());
    }

    private static void expectReturn(
            SlowFollowerWorld world, NamedInvariant invariant, long withinMs) {
        ViolationException.check(
                world.cluster.timeline.runUntil(
                        () -> world.partition().isr().contains(SLOW), withinMs),
                invariant,
                "broker %d has not joined the ISR within %d ms",
                SLOW,
                withinMs);
    }
}
