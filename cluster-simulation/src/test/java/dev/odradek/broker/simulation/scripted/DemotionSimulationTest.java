package dev.odradek.broker.simulation.scripted;

import static dev.odradek.broker.simulation.scripted.DemotionWorld.DISK;
import static dev.odradek.broker.simulation.scripted.DemotionWorld.PARTITIONS;
import static dev.odradek.broker.simulation.scripted.DemotionWorld.TOPIC;
import static dev.odradek.metadata.MetadataVersion.LATEST_PRODUCTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimDevice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Slow brokers and stalled log directories in a whole cluster. [Seeds] describes the options.
class DemotionSimulationTest {
    private static final long DEMOTED_WITHIN_MS = 45_000;
    private static final long MINUTE_MS = 60_000;

    private static ClusterPlan plan(int brokers, boolean areControllers) {
        return new ClusterPlan(3, areControllers, brokers, 3, 2, false, 30_000);
    }

    private static void run(
            ClusterPlan plan,
            MetadataVersion version,
            Map<String, String> settings,
            Consumer<DemotionWorld> scenario) {
        Seeds.forEach(
                1,
                seed -> {
                    try (var world = new DemotionWorld(seed, plan, version, settings)) {
                        scenario.accept(world);
                        world.checkRecords();
                    }
                });
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_6_IV2", "V4_0_IV3"})
    void movesOnlyLeadershipsOfStalledDirectory(MetadataVersion version) {
        run(
                plan(3, false),
                version,
                Map.of(),
                world -> {
                    ClusterNode broker = brokerThatLeadsOnBothDisks(world);
                    var elsewhere = new ArrayList<>(world.led(broker));
                    elsewhere.removeAll(world.onDisk(broker));
                    SimDevice disk = broker.machine.device(DISK);

                    disk.stall();
                    world.await(
                            "the leaders move", 7_000, () -> world.led(broker).equals(elsewhere));
                    world.runFor(5_000);
                    disk.resume();
                    world.runFor(10_000);

                    assertThat(world.led(broker)).isEqualTo(elsewhere);
                });
    }

    private static ClusterNode brokerThatLeadsOnBothDisks(DemotionWorld world) {
        for (int number = 0; number < 3; number++) {
            ClusterNode broker = world.broker(number);
            List<Integer> onDisk = world.onDisk(broker);
            if (world.led(broker).stream().map(onDisk::contains).distinct().count() == 2) {
                return broker;
            }
        }
        throw new AssertionError("No broker leads partitions in both of its directories");
    }

    /// Kafka's default layout: one directory, which also holds the metadata log.
    @Test
    @Tag("long")
    void movesLeadershipsWhenOnlyDiskOfActiveControllerStalls() {
        var settings = Map.of("log.dirs", DISK.toString(), "metadata.log.dir", DISK.toString());
        run(
                plan(3, true),
                LATEST_PRODUCTION,
                settings,
                world -> {
                    ClusterNode broker = world.activeController();
                    List<Integer> led = world.led(broker);
                    SimDevice disk = broker.machine.device(DISK);

                    disk.stall();
                    world.await("the leaders move", 12_000, () -> world.led(broker).isEmpty());
                    world.runFor(5_000);
                    disk.resume();

                    world.await(
                            "the leaders return",
                            4 * MINUTE_MS,
                            () -> world.led(broker).equals(led));
                });
    }

    @Test
    @Tag("long")
    void brokerWithSlowNetworkProvesRecoveryWithoutLeading() {
        run(
                plan(3, false),
                LATEST_PRODUCTION,
                Map.of(),
                world -> {
                    ClusterNode broker = world.broker(0);
                    List<Integer> led = world.led(broker);
                    world.delay(broker, world.broker(1), 300);
                    world.delay(broker, world.broker(2), 300);
                    world.runFor(30_000);
                    assertThat(world.led(broker)).isEqualTo(led);
                    world.await("the demotion", 15_000, () -> world.led(broker).isEmpty());
                    List<Integer> demoted = leaderEpochs(world);

                    world.activeController().restart();
                    world.runFor(9 * MINUTE_MS);
                    world.delay(broker, world.broker(1), 1);
                    world.delay(broker, world.broker(2), 1);
                    world.runFor(5 * MINUTE_MS);
                    assertThat(leaderEpochs(world)).isEqualTo(demoted);
                    assertThat(world.partitions(TOPIC))
                            .noneMatch(PartitionRegistration::isUnderReplicated);

                    world.await("the first return", 15_000, () -> !world.led(broker).isEmpty());
                    assertThat(world.led(broker)).hasSize(1);
                    world.await(
                            "the last return", 3 * MINUTE_MS, () -> world.led(broker).equals(led));
                });
    }

    @Test
    @Tag("long")
    void badLinkAndLongPollsDemoteNoBroker() {
        run(
                plan(3, false),
                LATEST_PRODUCTION,
                Map.of("replica.fetch.wait.max.ms", "5000"),
                world -> {
                    world.delay(world.broker(0), world.broker(1), 400);

                    world.runFor(2 * MINUTE_MS);

                    assertThat(world.partitions(TOPIC)).allMatch(each -> each.leaderEpoch() == 0);
                });
    }

    /// AutoMQ issue 1120: a slow broker looked idle and attracted partitions.
    @Test
    @Tag("long")
    void slowBrokerAttractsNeitherReplicasNorLeaders() {
        run(
                plan(4, false),
                LATEST_PRODUCTION,
                Map.of("odradek.balancer.mode", "balance"),
                world -> {
                    ClusterNode broker = world.broker(0);
                    broker.machine.device(DISK).slowDown(0, 600);
                    world.await(
                            "the demotion", DEMOTED_WITHIN_MS, () -> world.led(broker).isEmpty());
                    List<Integer> before = replicasOf(broker, world);

                    // The other brokers now have far more replicas, and all the traffic.
                    world.admin.createTopic("later", 2 * PARTITIONS);
                    for (int minute = 0; minute < 8; minute++) {
                        world.runFor(MINUTE_MS);
                        assertThat(world.led(broker)).isEmpty();
                        assertThat(replicasOf(broker, world)).isSubsetOf(before);
                        assertThat(world.partitions("later"))
                                .hasSize(2 * PARTITIONS)
                                .noneMatch(each -> each.replicas().contains(broker.id));
                    }

                    broker.machine.recoverDevices();
                    world.await(
                            "the recovered broker gets replicas",
                            20 * MINUTE_MS,
                            () ->
                                    world.partitions("later").stream()
                                            .anyMatch(each -> each.replicas().contains(broker.id)));
                });
    }

    private static List<Integer> leaderEpochs(DemotionWorld world) {
        return world.partitions(TOPIC).stream().map(PartitionRegistration::leaderEpoch).toList();
    }

    private static List<Integer> replicasOf(ClusterNode broker, DemotionWorld world) {
        List<PartitionRegistration> partitions = world.partitions(TOPIC);
        return IntStream.range(0, PARTITIONS)
                .filter(index -> partitions.get(index).replicas().contains(broker.id))
                .boxed()
                .toList();
    }
}
