package dev.odradek.balance.planner;

import static dev.odradek.balance.InventedCluster.GIB;
import static dev.odradek.balance.planner.Plans.added;
import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static dev.odradek.balance.planner.Plans.target;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

class ReplicaGoalTest {
    private final InventedCluster cluster = new InventedCluster();

    private static long copies(List<Move> moves) {
        return moves.stream().mapToLong(move -> added(move).size()).sum();
    }

    private double sum(int brokerId, ToDoubleFunction<InventedCluster.Partition> load) {
        return cluster.partitions().stream()
                .filter(each -> each.replicas.contains(brokerId))
                .mapToDouble(load)
                .sum();
    }

    private void assertEven(ToDoubleFunction<InventedCluster.Partition> load, double tolerance) {
        var loads = cluster.brokers.keySet().stream().map(id -> sum(id, load)).toList();
        double mean = loads.stream().mapToDouble(each -> each).average().orElseThrow();
        assertThat(loads)
                .allSatisfy(
                        each -> assertThat(each / mean).isBetween(1 - tolerance, 1 + tolerance));
    }

    @Test
    void fillsNewBrokersAtOnceWithFewMoves() {
        cluster.addBrokers(9, "a", "b", "c");
        for (int topic = 0; topic < 10; topic++) {
            cluster.addTopic("t" + topic, 36, 3, (1 + topic) * GIB / 4);
        }
        cluster.addBrokers(3, "a", "b", "c");
        assertThat(copies(cluster.plan().ready())).isEqualTo(3 * MoveSlots.PER_BROKER);
        assertThat(copies(cluster.settleForGood())).isLessThanOrEqualTo(1080 * 28 / 100);
        assertEven(each -> (double) each.sizeBytes, Share.STOP);
        assertThat(List.of(10, 11, 12))
                .allSatisfy(id -> {
                    assertThat(cluster.replicaCount(id)).isBetween(85L, 95L);
                    assertThat(cluster.leaderCount(id)).isBetween(25L, 35L);
                });
        assertThat(cluster.partitions())
                .allSatisfy(each ->
                        assertThat(each.replicas)
                                .extracting(id -> cluster.broker(id).rack)
                                .doesNotHaveDuplicates());
        assertThat(cluster.plan().obstacles()).isEmpty();
    }

    @Test
    void continuesFillingAfterARollingRestart() {
        cluster.addBrokers(3).addTopic("t", 120, 3, GIB);
        cluster.addBrokers(1);
        cluster.start(cluster.plan().ready());
        cluster.completeAll();
        cluster.fence(2);
        assertThat(all(cluster.plan())).isEmpty();
        cluster.unfence(2);
        assertThat(cluster.plan().ready()).isNotEmpty();
    }

    @Test
    void evensOutSizesAndWriteRatesThatCountsHide() {
        cluster.addBrokers(4)
                .addTopic("t", 200, 1, GIB)
                .forEach(each ->
                        each.size(each.leader == 1 ? 4 * GIB : GIB)
                                .traffic(each.leader == 2 ? 4 << 20 : 1 << 20, 0));
        cluster.settleForGood();

        assertEven(each -> (double) each.sizeBytes, Share.STOP);
        assertEven(each -> (double) each.bytesInPerSecond, Share.STOP);
    }

    @Test
    void waitsForSmallRestingPartitionsRatherThanCopyLargeOnes() {
        cluster.addBrokers(2);
        for (int i = 0; i < 10; i++) {
            cluster.addPartition("large-" + i, 1 + i % 2).size(50 * GIB);
            var small = cluster.addPartition("small-" + i, 1).size(GIB / 100);
            cluster.memory = cluster.memory.touched(List.of(small.id), cluster.nowMs);
        }

        assertThat(cluster.settle()).isEmpty();
        assertThat(obstacle(cluster.plan(), Goal.REPLICAS).explanation()).contains("once an hour");

        cluster.nowMs += MoveRules.REST_MS;
        assertThat(cluster.settle()).hasSize(5).allMatch(move -> move.topic().startsWith("small"));
    }

    @Test
    void givesALargerDiskMoreBytes() {
        cluster.addBroker(1, null, 1000 * GIB);
        cluster.addBroker(2, null, 2000 * GIB);
        cluster.addTopic("large", 40, 1, 20 * GIB);
        cluster.addTopic("small", 200, 1, GIB / 100);
        cluster.settle();
        assertThat(
                        sum(2, each -> (double) each.sizeBytes)
                                / sum(1, each -> (double) each.sizeBytes))
                .isBetween(1.8, 2.2);
    }

    @Test
    void spreadsEachTopicByExchangingReplicas() {
        cluster.addBrokers(2);
        for (int i = 0; i < 6; i++) {
            cluster.addPartition("a", 1).size(GIB);
            cluster.addPartition("b", 2).size(GIB);
        }
        assertThat(cluster.settle()).hasSize(4);
        assertThat(cluster.replicaCount(1)).isEqualTo(6);
        assertThat(cluster.partitions())
                .filteredOn(each -> each.topic.equals("a") && each.leader == 2)
                .hasSize(2);
    }

    @Test
    void doesNotPileASmallInternalTopicOnANewBroker() {
        cluster.addBrokers(3).addTopic("__consumer_offsets", 48, 1, 1000);
        cluster.addTopic("orders", 48, 1, GIB);
        cluster.addBrokers(1).settle();
        assertThat(cluster.partitions())
                .filteredOn(each -> each.topic.startsWith("__") && each.leader == 4)
                .hasSizeBetween(10, 14);
    }

    @Test
    void leavesATinyClusterAlone() {
        cluster.addBrokers(5).addTopic("t", 3, 1, 1000);
        assertThat(cluster.settle()).isEmpty();
        assertThat(cluster.plan().obstacles()).isEmpty();
    }

    @Test
    void givesANewBrokerItsShareOfThreePartitions() {
        cluster.addBrokers(3).addTopic("t", 3, 3, 0);
        assertThat(copies(cluster.addBrokers(1).settle())).isEqualTo(2);
    }

    @Test
    void doesNotPassAGiantPartitionAround() {
        cluster.addBrokers(4).addTopic("small", 40, 1, GIB);
        cluster.addPartition("giant", 1).size(500 * GIB);
        var moves = new ArrayList<>(cluster.settle());
        cluster.nowMs += MoveRules.REST_MS;
        assertThat(cluster.settle()).isEmpty();
        assertThat(moves).noneMatch(move -> move.topic().equals("giant"));
    }

    /// AutoMQ issue 1120: a slow broker looked idle and attracted partitions.
    @Test
    void givesASlowBrokerNothing() {
        cluster.addBrokers(3)
                .addTopic("t", 30, 2, GIB)
                .forEach(each -> each.traffic(1 << 20, 1 << 20));
        cluster.addBrokers(2).broker(4).isSlow = true;
        cluster.addPartition("idle", 1, 4);
        assertThat(cluster.settle())
                .isNotEmpty()
                .noneMatch(move -> added(move).contains(4) || target(move).getFirst() == 4);
    }

    @Test
    void movesNothingBetweenKafkaBrokers() {
        cluster.addBrokers(2).addTopic("t", 12, 1, GIB);
        cluster.addBrokers(1).brokers.values().forEach(broker -> broker.isKafka = true);
        assertThat(cluster.settle()).isEmpty();
        cluster.broker(3).isKafka = false;
        assertThat(cluster.settle()).hasSize(4);
    }

    @Test
    void leavesExcludedTopicsAlone() {
        cluster.addBrokers(2).addTopic("pinned", 12, 1, GIB);
        cluster.addTopic("free", 12, 1, GIB);
        cluster.isExcluded = "pinned"::equals;
        assertThat(cluster.addBrokers(1).settle())
                .isNotEmpty()
                .allMatch(move -> move.topic().equals("free"));
    }

    @Test
    void waitsForTheFiguresOfEveryBroker() {
        cluster.addBrokers(2).addTopic("t", 12, 1, GIB);
        cluster.addBrokers(1).broker(2).reportsLoad = false;
        assertThat(cluster.settle()).isEmpty();
        assertThat(obstacle(cluster.plan(), Goal.REPLICAS).explanation())
                .contains("figures of broker 2");
    }
}
