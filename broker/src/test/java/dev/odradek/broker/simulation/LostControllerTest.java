package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests a broker whose only controller is killed during the broker's startup.
class LostControllerTest {
    private static final int CONTROLLER = 1;
    private static final int BROKER = 2;
    private static final long TIMEOUT_MS = 60_000;
    private static final long REGISTRATION_TIMEOUT_MS = 60_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimTasks tasks = new SimTasks(new SimClock(), random.split());
    private final SimNetwork network = new SimNetwork(tasks, random.split());
    private final List<Throwable> failures = new ArrayList<>();

    @Test
    void registeredBrokerWaitsForControllerToReturn() {
        ClusterNode controller = node(CONTROLLER);
        ClusterNode broker = node(BROKER);
        controller.start();
        broker.start();
        assertThat(tasks.runUntil(() -> broker.image().broker(BROKER) != null, TIMEOUT_MS))
                .isTrue();
        SimProcess registered = broker.machine.process();

        controller.machine.kill();
        tasks.runForMs(3 * REGISTRATION_TIMEOUT_MS);
        assertThat(broker.isServing()).isFalse();
        controller.start();

        assertThat(tasks.runUntil(broker::isServing, TIMEOUT_MS)).isTrue();
        assertThat(broker.machine.process()).isSameAs(registered);
        assertThat(failures).isEmpty();
    }

    private ClusterNode node(int id) {
        var plan = new ClusterPlan(1, false, 1, 1, 1, false, 10_000);
        var machine =
                new SimMachine(
                        tasks,
                        network,
                        ClusterPlan.host(id),
                        random.split(),
                        MetadataOrder.JOURNALLED);
        var node =
                new ClusterNode(
                        id,
                        machine,
                        plan.config(id),
                        random.split(),
                        tasks.queue("operator", Integer.MAX_VALUE),
                        false,
                        failures::add);
        node.format((short) 0, false, false);
        return node;
    }
}
