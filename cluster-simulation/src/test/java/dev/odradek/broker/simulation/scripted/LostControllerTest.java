package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.sim.SimProcess;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests a broker whose only controller is killed during the broker's startup.
class LostControllerTest {
    private static final int CONTROLLER = 1;
    private static final int BROKER = 2;
    private static final long TIMEOUT_MS = 60_000;
    private static final long REGISTRATION_TIMEOUT_MS = 60_000;

    private final SimCluster cluster =
            new SimCluster(
                    new ClusterSetup(new ClusterPlan(1, false, 1, 1, 1, false, 10_000)),
                    new SplittableRandom(1));

    @Test
    void registeredBrokerWaitsForControllerToReturn() {
        ClusterNode controller = cluster.node(CONTROLLER);
        ClusterNode broker = cluster.node(BROKER);
        cluster.start();
        assertThat(
                        cluster.timeline.runUntil(
                                () -> broker.image().broker(BROKER) != null, TIMEOUT_MS))
                .isTrue();
        SimProcess registered = broker.machine.process();

        controller.machine.kill();
        cluster.timeline.runFor(3 * REGISTRATION_TIMEOUT_MS);
        assertThat(broker.isServing()).isFalse();
        controller.start();

        assertThat(cluster.timeline.runUntil(broker::isServing, TIMEOUT_MS)).isTrue();
        assertThat(broker.machine.process()).isSameAs(registered);
    }
}
