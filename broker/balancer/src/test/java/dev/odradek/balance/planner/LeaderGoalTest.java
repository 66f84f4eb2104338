package dev.odradek.balance.planner;

import static dev.odradek.balance.planner.Plans.all;
import static dev.odradek.balance.planner.Plans.obstacle;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.InventedCluster;
import dev.odradek.metadata.BalancerMode;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderGoalTest {
    private final InventedCluster cluster = new InventedCluster().addBrokers(3);

    private void addLedByFirstBroker(int partitions) {
        for (int i = 0; i < partitions; i++) {
            cluster.addPartition("t", 1, 2, 3);
        }
    }

    @Test
    void startsAfterFiveMinutesAndSpreadsIdleLeadersByCount() {
        addLedByFirstBroker(30);
        assertThat(obstacle(cluster.plan(), Goal.LEADERS).explanation())
                .contains("Broker 1 is 200% above its share of leader traffic", "5 minutes");
        cluster.nowMs = Hysteresis.WAIT_MS - 1;
        assertThat(all(cluster.plan())).isEmpty();
        cluster.nowMs++;
        assertThat(cluster.plan().ready())
                .hasSize(20)
                .allMatch(move -> move.goal() == Goal.LEADERS && move.bytes() == 0);
        cluster.settle();
        assertThat(List.of(1, 2, 3)).extracting(cluster::leaderCount).containsOnly(10L);
    }

    @Test
    void followsTrafficRatherThanCounts() {
        cluster.addTopic("t", 30, 3, 0).stream()
                .filter(each -> each.leader == 1)
                .limit(6)
                .forEach(each -> each.traffic(1 << 20, 10 << 20));
        cluster.settle();
        assertThat(
                        cluster.partitions().stream()
                                .filter(each -> each.bytesOutPerSecond > 0)
                                .map(each -> each.leader))
                .containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3);
    }

    @Test
    void forgetsAnImbalanceThatPasses() {
        var hot = cluster.addTopic("t", 30, 3, 0).getFirst().traffic(0, 1 << 20);
        cluster.plan();
        assertThat(cluster.memory.unevenSinceMs()).containsKey(Goal.LEADERS);
        hot.traffic(0, 0);
        cluster.plan();
        assertThat(cluster.memory.unevenSinceMs()).isEmpty();
    }

    @Test
    void toleratesLessThanFifteenPercent() {
        cluster.addTopic("t", 300, 3, 0)
                .forEach(each -> each.traffic(0, each.leader == 1 ? 1_200_000 : 1_000_000));
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void movesAPartitionAtMostHourly() {
        addLedByFirstBroker(3);
        cluster.memory =
                cluster.memory.touched(
                        cluster.partitions().stream().map(each -> each.id).toList(), 0);
        assertThat(cluster.settle()).isEmpty();
        cluster.nowMs = MoveRules.REST_MS;
        assertThat(cluster.settle()).hasSize(2);
    }

    @Test
    void restsWhileABrokerIsAway() {
        addLedByFirstBroker(6);
        cluster.addBrokers(1).addPartition("other", 4, 1);
        cluster.fence(4);
        assertThat(cluster.settle()).isEmpty();
        assertThat(obstacle(cluster.plan(), Goal.LEADERS).explanation())
                .contains("broker 4 is away");
    }

    @Test
    void doesNothingInHealMode() {
        addLedByFirstBroker(6);
        cluster.mode = BalancerMode.HEAL;
        assertThat(cluster.settle()).isEmpty();
    }

    @Test
    void advisesWithoutWaiting() {
        addLedByFirstBroker(6);
        cluster.mode = BalancerMode.ADVISE;
        assertThat(all(cluster.plan())).hasSize(4);
    }
}
