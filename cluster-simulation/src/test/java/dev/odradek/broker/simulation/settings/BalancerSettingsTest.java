package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.ConfigResource;
import org.junit.jupiter.api.Test;

/// Shows what the settings of the balancer do.
class BalancerSettingsTest extends SettingsFixture {
    private static final String HEAL = "odradek.balancer.mode=heal ";

    private boolean hasReplicaOn(int broker) {
        return partition(TOPIC).replicas().contains(broker);
    }

    @Test
    void drainsBrokerAtConfiguredRate() {
        startReplicated(
                HEAL + "odradek.balancer.bytes.per.second=100000 replica.fetch.max.bytes=100000");
        write(40, 50_000);
        run(30_000);
        alter(ConfigResource.ALL_BROKERS, "odradek.balancer.drain", 3);
        await(() -> hasReplicaOn(1));
        assertThat(msUntil(() -> !hasReplicaOn(3))).isBetween(10_000L, 30_000L);
    }

    @Test
    void rebuildsReplicasOfDeadBroker() {
        launch(setup(1, 4, HEAL + "odradek.balancer.dead.ms=60000"));
        createTopic(TOPIC, 1, 2, 3);
        node(3).machine.kill();
        assertThat(msUntil(() -> !hasReplicaOn(3))).isBetween(60_000L, 90_000L);
    }

    @Test
    void fencesFrozenBrokerEarly() {
        startReplicated(HEAL + "odradek.balancer.frozen.ms=4000");
        run(15_000);
        node(2).machine.process().pause();
        assertThat(msUntil(() -> partition(TOPIC).leader() == 3)).isBetween(3_000L, 5_500L);
    }

    /// Both topics start with their replicas in one rack.
    @Test
    void leavesExcludedTopicInPlace() {
        ClusterSetup setup = setup(1, 3, HEAL + "odradek.balancer.exclude=t");
        setup.racks = 2;
        launch(setup);
        createTopic(TOPIC, 1, 1, 3);
        createTopic("other", 1, 1, 3);
        await(() -> partition("other").replicas().contains(2));
        run(30_000);
        assertThat(hasReplicaOn(2)).isFalse();
    }

    @Test
    void relievesDirectoryAboveConfiguredUsage() {
        launch(setup(1, 2, HEAL + "odradek.balancer.disk.percent=30"));
        cluster.state.nodes().forEach(node -> node.machine.disk().capacityBytes(10_000_000));
        createTopic(TOPIC, 8, 2);
        for (int index = 0; index < 8; index++) {
            produce(produceRequest(index, batch("key", new byte[450_000])), 12);
        }
        await(() ->
                topic(TOPIC).partitions().values().stream()
                        .anyMatch(each -> each.replicas().contains(1)));
    }
}
