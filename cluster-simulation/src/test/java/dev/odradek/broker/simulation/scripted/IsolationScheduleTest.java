package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.sim.LinkQuality;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the links between nodes at random times, while clients reach all of them.
@Tag("extended")
public class IsolationScheduleTest {
    /// An isolated leader soon stops acknowledging records, and its clients find its successor.
    public static final NamedInvariant CLIENTS_LEAVE_IN_TIME =
            NamedInvariant.of("ClientsLeaveInTime");

    private static final long LEAVE_MS_MAX = 15_000;

    /// The quorum's fetch timeout, and three seconds without a controller.
    private static final long LOSS_MS_MAX = 5_100;

    /// An active controller resigns only three seconds after its last response to a voter.
    private static final long RESIGNATION_EXTRA_MS = 1_500;

    private static final int FAULTS = 12;

    @Test
    void clientsLeaveIsolatedLeader() {
        Seeds.forEach(5, IsolationScheduleTest::isolateLeader);
    }

    @Test
    void doubtsOnlyWhileCutOff() {
        var doubts = new AtomicInteger();
        Seeds.forEach(10, seed -> doubts.addAndGet(injectFaults(seed)));
        System.out.printf("Partitions fell into doubt %s times%n", doubts);
    }

    @Test
    void survivorOfExitedVotersHasNoDoubt() {
        Seeds.forEach(3, IsolationScheduleTest::killOtherNodes);
    }

    public static void isolateLeader(long seed) {
        var random = new SplittableRandom(seed);
        try (var world = new IsolationWorld(random, Map.of())) {
            SimCluster cluster = world.cluster;
            StickyClient<?, ?> lossy = world.startProducer(1);
            List<StickyClient<?, ?>> clients =
                    List.of(
                            lossy,
                            world.startProducer(-1),
                            world.startConsumer(),
                            world.startGroupMember());
            cluster.timeline.runFor(random.nextLong(2_000, 4_000));
            assertThat(clients).allMatch(client -> client.servedMs(world.leader) > 0);

            boolean isController =
                    cluster.node(world.leader).balancerStatus() instanceof BalancerStatus status
                            && status.isActive();
            long cutMs = cluster.clock.monotonicMs();
            world.separate(List.of(world.leader));
            cluster.timeline.runFor(LEAVE_MS_MAX);

            for (StickyClient<?, ?> client : clients) {
                ViolationException.check(
                        client.wasServedByOtherThan(world.leader),
                        CLIENTS_LEAVE_IN_TIME,
                        "%s has not reached the successor of broker %d",
                        client,
                        world.leader);
            }
            long lossMs = lossy.servedMs(world.leader) - cutMs;
            ViolationException.check(
                    lossMs <= LOSS_MS_MAX + (isController ? RESIGNATION_EXTRA_MS : 0),
                    CLIENTS_LEAVE_IN_TIME,
                    "broker %d acknowledged records for %d ms",
                    world.leader,
                    lossMs);
        }
    }

    /// @return how often a partition fell into doubt
    public static int injectFaults(long seed) {
        var random = new SplittableRandom(seed);
        String waitMs = random.nextInt(4) == 0 ? "5000" : "500";
        try (var world = new IsolationWorld(random, Map.of("replica.fetch.wait.max.ms", waitMs))) {
            if (random.nextBoolean()) {
                world.startProducer(-1);
                world.startConsumer();
            }
            for (int i = 0; i < FAULTS; i++) {
                injectFault(world, random);
                world.cluster.timeline.runFor(random.nextLong(200, 7_000));
            }
            return world.doubts();
        }
    }

    /// Faults overlap, because only some steps end the earlier ones.
    private static void injectFault(IsolationWorld world, SplittableRandom random) {
        SimCluster cluster = world.cluster;
        List<ClusterNode> nodes = cluster.fleet.all();
        ClusterNode one =
                random.nextBoolean()
                        ? cluster.node(world.leader)
                        : nodes.get(random.nextInt(nodes.size()));
        ClusterNode other = nodes.get((one.id + random.nextInt(nodes.size() - 1)) % nodes.size());
        switch (random.nextInt(9)) {
            case 0, 1 -> world.separate(List.of(one.id));
            case 2 ->
                    world.separate(
                            nodes.stream()
                                    .map(node -> node.id)
                                    .filter(_ -> random.nextBoolean())
                                    .toList());
            case 3 -> cluster.network.block(one.machine.host(), other.machine.host());
            case 4 -> {
                SimProcess process = one.machine.process();
                process.pause();
                cluster.operator.schedule(random.nextLong(100, 6_000), process::resume);
            }
            case 5 ->
                    cluster.network.quality(
                            one.machine.host(),
                            other.machine.host(),
                            new LinkQuality(
                                    TimeUnit.MILLISECONDS.toNanos(random.nextLong(2_500)),
                                    0,
                                    0,
                                    0));
            case 6 -> cluster.reconnect(one.id, other.id);
            default -> {
                cluster.network.unblockAll();
                cluster.network.quality(LinkQuality.GOOD);
            }
        }
    }

    public static void killOtherNodes(long seed) {
        var random = new SplittableRandom(seed);
        try (var world = new IsolationWorld(random, Map.of())) {
            SimCluster cluster = world.cluster;
            cluster.timeline.runFor(random.nextLong(2_000));
            // One voter survives: the leader itself, or else the first controller.
            int voter = cluster.setup.layout.isVoter(world.leader) ? world.leader : 1;
            for (ClusterNode node : cluster.fleet.all()) {
                if (node.id != world.leader && node.id != voter) {
                    node.machine.kill();
                }
            }
            cluster.timeline.runFor(20_000);
            ViolationException.check(
                    world.doubts() == 0,
                    DoubtChecks.NO_NEEDLESS_DOUBT,
                    "broker %d is in doubt, although no quorum can replace it",
                    world.leader);
        }
    }
}
