package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.peer.VersionCap;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimTasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests early fences with whole nodes in virtual time. Nodes 1 to 3 are brokers and controllers,
/// and nodes 4 and 5 are only brokers.
class FrozenBrokerTest {
    private static final ClusterPlan PLAN = new ClusterPlan(3, true, 5, 3, 2, false, 30_000);
    private static final String TOPIC = "t";
    private static final long TIMEOUT_MS = 60_000;

    /// A broker that is fenced sooner was fenced early: the session timeout less one heartbeat.
    private static final long SESSION_MS_MIN = 7_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(new SimClock(), random.split());
    private final SimNetwork network = new SimNetwork(tasks, random.split());
    private final Map<String, String> settings =
            new HashMap<>(Map.of("odradek.balancer.mode", "heal"));
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();

    @AfterEach
    void assertNoNodeFailed() {
        assertThat(failures).isEmpty();
    }

    /// The delays put the freeze at different points between fetches, probes and heartbeats.
    @ParameterizedTest
    @CsvSource({"4,0", "4,300", "4,700", "5,0", "5,300", "5,700"})
    void fencesFrozenLeaderOrFollowerWithinTwoSeconds(int frozen, long delayMs) {
        start();
        createPartition(4, 5);
        tasks.runForMs(delayMs);

        node(frozen).machine.process().pause();

        assertThat(tasks.runUntil(() -> isFenced(frozen), 2_000)).isTrue();
        assertThat(partition(1).isr())
                .containsExactly(partition(1).leader())
                .doesNotContain(frozen);
        node(frozen).machine.process().resume();
        await(() -> partition(1).isr().size() == 2);
    }

    /// The partner is only a broker, so it must also find the new controller in time.
    @Test
    void replacesFrozenActiveControllerWithinThreeSeconds() {
        start();
        int frozen = activeController();
        createPartition(frozen, 4, 5);

        node(frozen).machine.process().pause();

        assertThat(
                        tasks.runUntil(
                                () -> partition(4).leader() == 4 && partition(5).leader() == 4,
                                3_000))
                .isTrue();
    }

    @Test
    void keepsBrokerThatOnlyTheControllerCannotReach() {
        start();
        int controller = activeController();
        createPartition(4, 5, controller);

        cut(4, controller);

        assertThat(tasks.runUntil(() -> isFenced(4), SESSION_MS_MIN)).isFalse();
    }

    @Test
    void keepsBrokersThatCannotReachEachOther() {
        start();
        createPartition(4, 5);

        cut(4, 5);

        assertThat(tasks.runUntil(() -> isFenced(4) || isFenced(5), 15_000)).isFalse();
    }

    @Test
    void fencesNoBrokerAfterAllNodesWerePaused() {
        start();
        createPartition(4, 5);
        nodes.forEach(node -> node.machine.process().pause());
        tasks.runForMs(1_800);

        // The partner and the controller resume before broker 4.
        nodes.stream()
                .filter(node -> node.id != 4)
                .forEach(node -> node.machine.process().resume());
        assertThat(tasks.runUntil(() -> isFenced(4), 1_000)).isFalse();
        node(4).machine.process().resume();

        assertThat(tasks.runUntil(() -> isFenced(4), 5_000)).isFalse();
    }

    @Test
    void allowsForLongerFetchWaitAndHeartbeatInterval() {
        settings.put("replica.fetch.wait.max.ms", "4000");
        settings.put("broker.heartbeat.interval.ms", "4000");
        start();
        createPartition(4, 5);
        cut(4, activeController());
        assertThat(tasks.runUntil(() -> isFenced(4), 4_500)).isFalse();
        network.unblockAll();
        tasks.runForMs(5_000);

        node(4).machine.process().pause();

        assertThat(tasks.runUntil(() -> isFenced(4), 4_000 + 1_100)).isTrue();
    }

    private void start() {
        for (int id : PLAN.brokerIds()) {
            var node =
                    new ClusterNode(
                            id,
                            machine(ClusterPlan.host(id)),
                            PLAN.config(id, settings),
                            random.split(),
                            tasks.queue("operator", Integer.MAX_VALUE),
                            false,
                            failures::add);
            node.format((short) 0, false, false);
            nodes.add(node);
        }
        nodes.forEach(ClusterNode::start);
        await(() -> nodes.stream().allMatch(ClusterNode::isServing));
    }

    private SimMachine machine(String host) {
        return new SimMachine(tasks, network, host, random.split(), MetadataOrder.JOURNALLED);
    }

    /// Creates the partition, and lets the brokers exchange a few heartbeats and fetches.
    private void createPartition(Integer... replicas) {
        var client =
                new ClusterClient(
                        machine("admin"), PLAN.bootstrap(), random.split(), VersionCap.STABLE);
        var admin = new ClusterAdmin(client, PLAN, random.split(), true, _ -> {});
        client.loop().execute(() -> admin.createTopic(TOPIC, List.of(List.of(replicas))));
        await(() -> admin.topics() == 1);
        tasks.runForMs(5_000);
    }

    private void cut(int one, int other) {
        network.block(node(one).machine.host(), node(other).machine.host());
        network.block(node(other).machine.host(), node(one).machine.host());
    }

    private void await(BooleanSupplier condition) {
        assertThat(tasks.runUntil(condition, TIMEOUT_MS)).isTrue();
    }

    private ClusterNode node(int id) {
        return nodes.get(id - 1);
    }

    private int activeController() {
        return nodes.stream()
                .filter(node ->
                        node.balancerStatus() instanceof BalancerStatus status && status.isActive())
                .findFirst()
                .orElseThrow()
                .id;
    }

    /// Returns the partition as a node sees it.
    private PartitionRegistration partition(int nodeId) {
        return Objects.requireNonNull(node(nodeId).image().topics().partition(TOPIC, 0));
    }

    private boolean isFenced(int brokerId) {
        BrokerRegistration broker = node(1).image().broker(brokerId);
        return broker != null && broker.fenced();
    }
}
