package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.InventedCluster.MINUTE_MS;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Plan;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

class DrainGoalTest {
    private final InventedCluster cluster = new InventedCluster();

    DrainGoalTest() {
        cluster.mode = BalancerMode.HEAL;
    }

    private void assertImpossible(String... explanation) {
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DRAIN).needsOperator()).isTrue();
        assertThat(obstacle(plan, Goal.DRAIN).explanation()).contains(explanation);
    }

    @Test
    void movesLeadersAndThenReplicas() {
        cluster.addBrokers(4).addTopic("t", 24, 3, GIB);
        cluster.drain.add(4);
        cluster.start(cluster.plan().ready());
        assertThat(cluster.leaderCount(4)).isZero();
        assertThat(cluster.replicaCount(4)).isEqualTo(18);

        cluster.settle();
        assertThat(cluster.replicaCount(4)).isZero();
        assertThat(cluster.partitions()).allMatch(each -> each.isr.size() == 3);
        assertThat(cluster.plan().obstacles()).isEmpty();
    }

    @Test
    void requestsOneElectionIfTheLeaderIsNotThePreferredOne() {
        var partition = cluster.addBrokers(3).addPartition("t", 1, 2);
        partition.leader = 2;
        cluster.drain.add(2);
        var election = cluster.plan().ready();
        assertThat(election).extracting(Plans::target).containsExactly(List.of(1, 2));
        cluster.memory = cluster.memory.started(election, cluster.nowMs);
        assertThat(cluster.plan().ready()).extracting(Plans::target).containsExactly(List.of(1, 3));
    }

    @Test
    void advisesAPlanThatEmptiesTheBrokersInOneStep() {
        cluster.mode = BalancerMode.ADVISE;
        cluster.addBrokers(6).addTopic("t", 30, 3, GIB);
        cluster.drain.addAll(List.of(5, 6));
        cluster.start(all(cluster.plan()));
        cluster.completeAll();
        assertThat(cluster.replicaCount(5) + cluster.replicaCount(6)).isZero();
    }

    @Test
    void rejectsDrainingBelowTheReplicationFactor() {
        cluster.addBrokers(3).addTopic("wide", 3, 3, GIB);
        cluster.addTopic("narrow", 3, 1, GIB);
        cluster.drain.add(3);
        assertImpossible("wide-0 has replication factor 3", "only 2 brokers");
    }

    @Test
    void rejectsAnUnknownBroker() {
        cluster.addBrokers(4).addTopic("t", 4, 2, GIB);
        cluster.drain.addAll(List.of(4, 55));
        assertImpossible("Broker 55", "not registered");
    }

    @Test
    void rejectsADrainOfWhichOnlyAPartFits() {
        cluster.addBrokers(3).addTopic("t", 18, 1, 100 * GIB);
        cluster.drain.add(3);
        assertImpossible("1 other partition", "has room");
    }

    @Test
    void keepsRacksUnlessAWholeRackIsDrained() {
        cluster.addBrokers(6, "a", "b", "c").addPartition("t", 1, 2, 3);
        cluster.broker(6).directories.getFirst().isCordoned = true;
        cluster.drain.add(3);
        assertImpossible("racks");

        cluster.drain.add(6);
        cluster.settle();
        assertThat(cluster.replicaCount(3)).isZero();
    }

    @Test
    void replacesAllBrokersByNewOnesInOtherRacksAndWithUnequalDisks() {
        cluster.addBroker(1, "old1", 900_000 * GIB);
        cluster.addBroker(2, "old2", 900_000 * GIB);
        cluster.addTopic("t", 40, 2, 5_000 * GIB);
        cluster.addBroker(3, "a", 300_000 * GIB);
        cluster.addBroker(4, "a", 900_000 * GIB);
        cluster.addBroker(5, "b", 900_000 * GIB);
        cluster.drain.addAll(List.of(1, 2));
        assertThat(cluster.settle()).allMatch(move -> move.goal() == Goal.DRAIN);
        assertThat(cluster.replicaCount(5)).isEqualTo(40);
        assertThat(cluster.replicaCount(3)).isBetween(10L, 16L);
    }

    @Test
    void waitsForATargetThatIsAwayOrSlow() {
        cluster.addBrokers(6).addPartition("t", 1, 2, 3);
        cluster.drain.add(3);
        cluster.fence(4);
        cluster.broker(5).isShuttingDown = true;
        cluster.broker(6).isSlow = true;
        Plan plan = cluster.plan();
        assertThat(all(plan)).isEmpty();
        assertThat(obstacle(plan, Goal.DRAIN).needsOperator()).isFalse();
        cluster.unfence(4);
        assertThat(cluster.plan().ready())
                .extracting(Plans::target)
                .containsExactly(List.of(1, 2, 4));
    }

    @Test
    void cordoningMovesNothing() {
        cluster.mode = BalancerMode.BALANCE;
        cluster.addBrokers(4).addTopic("t", 24, 3, GIB);
        cluster.broker(4).directories.getFirst().isCordoned = true;
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void startsFourMovesPerBroker() {
        cluster.addBrokers(8).addTopic("t", 80, 1, GIB);
        cluster.drain.add(1);
        Plan first = cluster.plan();
        assertThat(first.ready()).hasSize(4);
        assertThat(first.later()).hasSize(6);
        cluster.start(first.ready());
        assertThat(cluster.plan().ready()).isEmpty();
        cluster.complete(cluster.partition("t", first.ready().getFirst().partition().partition()));
        assertThat(cluster.plan().ready()).hasSize(1);
    }

    @Test
    void explainsADrainWhoseSlotsAreHeldByStalledMoves() {
        cluster.addBrokers(5).addPartition("t", 3, 2);
        for (int i = 0; i < MoveSlots.PER_BROKER; i++) {
            cluster.reassign(cluster.addPartition("stalled", 3, 2), List.of(3, 5));
        }
        cluster.fence(5);
        cluster.drain.add(2);
        Plan plan = cluster.plan();
        assertThat(plan.ready()).isEmpty();
        assertThat(plan.obstacles())
                .anySatisfy(each ->
                        assertThat(each.explanation()).contains("t-0", "wait for a fenced broker"));

        cluster.drain.add(5);
        cluster.settle();
        assertThat(cluster.replicaCount(2)).isZero();
    }

    @Test
    void copiesBetweenKafkaBrokersOneAtATime() {
        cluster.addBrokers(6).addTopic("t", 30, 1, GIB);
        cluster.brokers.values().forEach(broker -> broker.isKafka = true);
        cluster.drain.addAll(List.of(1, 2));
        var ready = cluster.plan().ready();
        assertThat(ready).hasSize(1);
        cluster.start(ready);
        assertThat(cluster.plan().ready()).isEmpty();
    }

    @Test
    void leavesAHeldPartitionAloneUntilTheHoldEnds() {
        var partition = cluster.addBrokers(2).addPartition("t", 1);
        cluster.drain.add(1);
        cluster.memory = cluster.memory.held(List.of(partition.id), MINUTE_MS);
        Plan held = cluster.plan();
        assertThat(all(held)).isEmpty();
        assertThat(obstacle(held, Goal.DRAIN).needsOperator()).isFalse();
        cluster.nowMs = MINUTE_MS;
        assertThat(cluster.plan().ready()).hasSize(1);
        assertThat(cluster.memory.heldUntilMs()).isEmpty();
    }

    @Test
    void waitsIfKafkaLeaderMayRemoveTombstonesDuringTheCopy() {
        var partition = cluster.addBrokers(2).addPartition("t", 1);
        var compacted = Map.of("cleanup.policy", "compact", "delete.retention.ms", "60000");
        cluster.configs =
                new ConfigsImage(
                        TreePMap.singleton(ConfigResource.topic("t"), TreePMap.from(compacted)));
        cluster.drain.add(1);
        partition.sizeBytes = GIB;
        assertThat(cluster.plan().ready()).hasSize(1);

        cluster.broker(1).isKafka = true;
        assertImpossible("t-0", "delete.retention.ms");

        partition.sizeBytes = GIB / 100;
        assertThat(cluster.plan().ready()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"60, true", "75, false"})
    void countsACopyThatLateFiguresShowAsEmpty(long copiedGib, boolean starts) {
        cluster.addBroker(1, null, 1_000 * GIB);
        cluster.addBroker(2, null, 100 * GIB);
        cluster.addBroker(3, null, 100 * GIB).directories.getFirst().isCordoned = true;
        cluster.addPartition("small", 1).size(10 * GIB);
        var copied = cluster.addPartition("copied", 2, 3).size(0);
        var late = cluster.loads().get(2);
        copied.size(copiedGib * GIB);
        cluster.drain.add(1);
        cluster.nowMs += 2 * MINUTE_MS;
        var loads = cluster.loads();
        loads.put(2, requireNonNull(late));

        Plan plan = Planner.plan(cluster.input(loads));

        assertThat(plan.ready().stream().anyMatch(move -> Plans.added(move).contains(2)))
                .isEqualTo(starts);
    }
}
