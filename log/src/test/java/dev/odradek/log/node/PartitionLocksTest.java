package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.sim.SimProcess;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

final class PartitionLocksTest {
    @Test
    void lockExcludesOtherTasksUntilItsOutermostHolderReleasesIt() {
        var locks = new PartitionLocks();
        var events = new ArrayList<String>();
        try (var node = new MachineNode()) {
            node.machine.allowBlocking();
            SimProcess process = node.machine.start();
            WorkerPool pool = process.pool("worker", 2);
            pool.execute(() -> {
                try (var _ = locks.lock(ORDERS)) {
                    locks.lock(ORDERS).close();
                    process.waitForService(10);
                    events.add("first");
                }
            });
            node.tasks.runDue();
            pool.execute(() -> {
                try (var _ = locks.lock(ORDERS)) {
                    events.add("second");
                }
            });

            node.tasks.runForMs(100);
        }

        assertThat(events).containsExactly("first", "second");
    }
}
