package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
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

    private final Map<String, String> settings =
            new HashMap<>(Map.of("odradek.balancer.mode", "heal"));

    @SuppressWarnings("NullAway.Init") // Each test starts it with its own settings.
    private SimCluster cluster;

    /// The delays put the freeze at different points between fetches, probes and heartbeats.
    @ParameterizedTest
    @CsvSource({"4,0", "4,300", "4,700", "5,0", "5,300", "5,700"})
    void fencesFrozenLeaderOrFollowerWithinTwoSeconds(int frozen, long delayMs) {
        start();
        createPartition(4, 5);
        cluster.timeline.runFor(delayMs);

        node(frozen).machine.process().pause();

        assertThat(cluster.timeline.runUntil(() -> isFenced(frozen), 2_000)).isTrue();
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
                        cluster.timeline.runUntil(
                                () -> partition(4).leader() == 4 && partition(5).leader() == 4,
                                3_000))
                .isTrue();
    }

    @Test
    void keepsBrokerThatOnlyTheControllerCannotReach() {
        start();
        int controller = activeController();
        createPartition(4, 5, controller);

        cluster.cut(4, controller);

        assertThat(cluster.timeline.runUntil(() -> isFenced(4), SESSION_MS_MIN)).isFalse();
    }

    @Test
    void keepsBrokersThatCannotReachEachOther() {
        start();
        createPartition(4, 5);

        cluster.cut(4, 5);

        assertThat(cluster.timeline.runUntil(() -> isFenced(4) || isFenced(5), 15_000)).isFalse();
    }

    @Test
    void fencesNoBrokerAfterAllNodesWerePaused() {
        start();
        createPartition(4, 5);
        cluster.state.nodes().forEach(node -> node.machine.process().pause());
        cluster.timeline.runFor(1_800);

        // The partner and the controller resume before broker 4.
        cluster.state.nodes().stream()
                .filter(node -> node.id != 4)
                .forEach(node -> node.machine.process().resume());
        assertThat(cluster.timeline.runUntil(() -> isFenced(4), 1_000)).isFalse();
        node(4).machine.process().resume();

        assertThat(cluster.timeline.runUntil(() -> isFenced(4), 5_000)).isFalse();
    }

    @Test
    void allowsForLongerFetchWaitAndHeartbeatInterval() {
        settings.put("replica.fetch.wait.max.ms", "4000");
        settings.put("broker.heartbeat.interval.ms", "4000");
        start();
        createPartition(4, 5);
        cluster.cut(4, activeController());
        assertThat(cluster.timeline.runUntil(() -> isFenced(4), 4_500)).isFalse();
        cluster.network.unblockAll();
        cluster.timeline.runFor(5_000);

        node(4).machine.process().pause();

        assertThat(cluster.timeline.runUntil(() -> isFenced(4), 4_000 + 1_100)).isTrue();
    }

    private void start() {
        cluster = SimCluster.started(new ClusterSetup(PLAN).with(settings), 1);
    }

    /// Creates the partition, and lets the brokers exchange a few heartbeats and fetches.
    private void createPartition(Integer... replicas) {
        ClusterAdmin admin = cluster.newAdmin(_ -> {});
        admin.createTopic(TOPIC, List.of(List.of(replicas)));
        await(() -> admin.topics() == 1);
        cluster.timeline.runFor(5_000);
    }

    private void await(BooleanSupplier condition) {
        assertThat(cluster.timeline.runUntil(condition, TIMEOUT_MS)).isTrue();
    }

    private ClusterNode node(int id) {
        return cluster.node(id);
    }

    private int activeController() {
        return cluster.state.nodes().stream()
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
