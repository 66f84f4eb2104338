package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.balance.slow.BrokerHealth;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests where new partitions are placed while the balancer is on.
class BalancerPlacementTest {
    private final BalancedCluster cluster = new BalancedCluster(4);

    /// Strimzi issue 13063: a new topic landed on a broker that was being removed.
    @Test
    void newTopicsAndPartitionsAvoidADrainedBrokerBeforeAnyPlanExists() {
        cluster.holdPlans();
        cluster.set("mode", "heal").set("drain", 4);

        cluster.base.create("t", 20, 3);
        var request = new CreatePartitionsRequest();
        request.topics()
                .add(
                        new CreatePartitionsRequest.CreatePartitionsTopic()
                                .name("t")
                                .count(40)
                                .assignments(null));
        cluster.base.call(Apis.CREATE_PARTITIONS, request);

        assertThat(cluster.replicasOn(4)).isZero();
        assertThat(cluster.replicasOn(1)).isEqualTo(40);
    }

    @Test
    void avoidsAFullBroker() {
        cluster.foreignBytes.put(2, BalancedCluster.CAPACITY_BYTES * 9 / 10);
        cluster.start("heal").base.create("t", 20, 3);

        assertThat(cluster.replicasOn(2)).isZero();
    }

    @Test
    void spreadsOverAllFullBrokersIfOneIsNeeded() {
        List.of(1, 2, 3)
                .forEach(id ->
                        cluster.foreignBytes.put(id, BalancedCluster.CAPACITY_BYTES * 9 / 10));

        cluster.start("heal").base.create("t", 20, 2);

        assertThat(cluster.alive).allMatch(id -> cluster.replicasOn(id) == 10);
    }

    @Test
    void avoidsASlowBrokerUnlessItIsNeeded() {
        var slow = new ReportingCluster(TestBalancer.fresh(), 4, "heal");
        slow.slowDown(2);
        slow.runFor(BrokerHealth.SLOW_AFTER_MS + 2_000);

        slow.cluster.create("t", 20, 3);

        assertThat(slow.topic("t").partitions().values())
                .hasSize(20)
                .noneMatch(partition -> partition.replicas().contains(2));
        assertThat(slow.cluster.create("everywhere", 1, 4).errorCode()).isZero();
    }

    @Test
    void prefersAFullBrokerToAFencedOne() {
        cluster.foreignBytes.put(2, BalancedCluster.CAPACITY_BYTES * 9 / 10);
        cluster.start("heal").kill(3);

        cluster.base.create("t", 1, 3);

        assertThat(cluster.partition(0).isr()).containsExactlyInAnyOrder(1, 2, 4);
    }

    @Test
    void prefersAFencedBrokerToADrainedOne() {
        cluster.set("drain", 2).start("heal").kill(3);

        cluster.base.create("t", 1, 3);

        assertThat(cluster.partition(0).replicas()).containsExactlyInAnyOrder(1, 3, 4);
    }

    @Test
    void avoidsADeadBrokerThatIsAloneInItsRack() {
        var racks =
                TestBalancer.fresh()
                        .cluster
                        .brokers(1, 2, 3)
                        .balancer("mode", "heal")
                        .balancer("dead.ms", 20_000);
        racks.advanceWith(15_000, 1, 3);
        racks.create("away", 1, 2);
        racks.advanceWith(15_000, 1, 3);
        racks.create("dead", 1, 2);

        assertThat(racks.partition("away", 0).replicas()).contains(2);
        assertThat(racks.partition("dead", 0).replicas()).containsExactlyInAnyOrder(1, 3);
    }

    @Test
    void fallsBackToAFullBrokerBeforeADrainedOne() {
        cluster.foreignBytes.put(2, BalancedCluster.CAPACITY_BYTES * 9 / 10);
        cluster.set("drain", 1).start("heal").base.create("t", 20, 3);

        assertThat(cluster.replicasOn(1)).isZero();
        assertThat(cluster.replicasOn(2)).isEqualTo(20);
        assertThat(cluster.base.create("everywhere", 1, 4).errorCode()).isZero();
    }

    @Test
    void fallsBackToADrainedBrokerIfNoOtherCanLead() {
        cluster.holdPlans();
        cluster.set("mode", "heal").set("drain", "3,4");
        List.of(1, 2, 3).forEach(cluster::kill);

        cluster.base.create("t", 1, 1);

        assertThat(cluster.partition(0).leader()).isEqualTo(4);
    }

    @Test
    void explicitAssignmentWins() {
        cluster.holdPlans();
        cluster.set("mode", "heal").set("drain", 4).create("t", 1, 4, 1);

        assertThat(cluster.partition(0).replicas()).containsExactly(4, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "advise"})
    void placementIsUnchangedUnlessTheBalancerActs(String mode) {
        var plain = new BalancedCluster(4);
        cluster.foreignBytes.put(2, BalancedCluster.CAPACITY_BYTES);
        cluster.set("drain", 4).start(mode);

        assertThat(place(cluster)).isEqualTo(place(plain));
    }

    private static List<PartitionRegistration> place(BalancedCluster cluster) {
        cluster.base.create("t", 50, 2);
        return IntStream.range(0, 50).mapToObj(cluster::partition).toList();
    }
}
