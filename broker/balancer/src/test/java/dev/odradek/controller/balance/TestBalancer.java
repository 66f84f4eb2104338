package dev.odradek.controller.balance;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.metadata.MetadataVersion;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The balancer in the controller of a [TestCluster].
public final class TestBalancer {
    public final TestCluster cluster;

    /// While not null, receives the planning tasks, which otherwise run at once.
    @Nullable Queue<Runnable> heldPlans;

    private @Nullable ClusterBalancer balancer;

    private TestBalancer(MetadataVersion version, long leaderImbalanceCheckMs) {
        cluster = TestCluster.withBalancer(version, leaderImbalanceCheckMs, this::create);
    }

    public static TestBalancer fresh() {
        return at(MetadataVersion.LATEST_PRODUCTION);
    }

    static TestBalancer at(MetadataVersion version) {
        return new TestBalancer(version, TestCluster.LEADER_IMBALANCE_CHECK_MS);
    }

    static TestBalancer withoutLeaderRebalance() {
        return new TestBalancer(MetadataVersion.LATEST_PRODUCTION, 0);
    }

    public BalancerStatus status() {
        return Objects.requireNonNull(balancer).status();
    }

    private ClusterBalancer create(TestCluster host, ControllerSettings settings) {
        balancer = new ClusterBalancer(host.queue, this::plan, host.clock, host.log, settings);
        return balancer;
    }

    private void plan(Runnable task) {
        if (heldPlans == null) {
            task.run();
        } else {
            heldPlans.add(task);
        }
    }
}
