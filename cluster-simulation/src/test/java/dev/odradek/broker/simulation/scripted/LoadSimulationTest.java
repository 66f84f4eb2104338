package dev.odradek.broker.simulation.scripted;

import static dev.odradek.metadata.MetadataVersion.LATEST_PRODUCTION;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionTraffic;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.controller.balance.BalancerStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The load figures of whole nodes, in virtual time.
class LoadSimulationTest {
    private static final ClusterPlan PLAN = new ClusterPlan(3, true, 3, 3, 2, false, 30_000);
    private static final String MODE = "odradek.balancer.mode";

    @Test
    void brokersStopCountingAfterOffAndResumeAfterwards() {
        try (var world = new DemotionWorld(1, PLAN, LATEST_PRODUCTION, Map.of())) {
            // These counters replace the sampler's, and show when the broker detaches them.
            var traffic = new PartitionTraffic();
            List<Partition> replicas = List.copyOf(world.broker(0).partitions());
            replicas.forEach(replica -> replica.countTrafficIn(traffic));
            world.await("a write is counted", 10_000, () -> traffic.appendedBytes() > 0);

            world.admin.alterCluster(Map.of(MODE, "off"));
            world.runFor(5_000);
            long countedBytes = traffic.appendedBytes();
            world.runFor(10_000);
            assertThat(traffic.appendedBytes()).isEqualTo(countedBytes);

            world.admin.alterCluster(Map.of(MODE, "advise"));
            world.await("all brokers report writes", 30_000, () -> reportingWrites(world) == 3);
        }
    }

    private static long reportingWrites(DemotionWorld world) {
        return requireNonNull(world.activeController().balancerStatus()).brokers().stream()
                .map(BalancerStatus.Broker::load)
                .filter(load -> load != null && load.bytesInPerSecond() > 0)
                .count();
    }
}
