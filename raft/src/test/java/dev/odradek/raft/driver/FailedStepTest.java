package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class FailedStepTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    private final SimDisk disk =
            new SimDisk(new SplittableRandom(2), clock, MetadataOrder.JOURNALLED);
    private final List<Throwable> failures = new ArrayList<>();

    /// Offsets have been assigned to records that are not in the log, so no later record may
    /// follow.
    @Test
    void unexpectedExceptionStopsTheReplica() throws IOException {
        var quorum =
                new MetadataQuorum(
                        new MetadataQuorumConfig(
                                TestQuorum.CLUSTER_ID,
                                QuorumConfigs.defaults(TestQuorum.local(), true),
                                TestQuorum.singleVoter(),
                                -1,
                                -1),
                        clock,
                        tasks,
                        TestQuorum.openStore(disk.mount(), clock, Path.of("/metadata"), 1 << 20),
                        QuorumPeers.NONE,
                        new SplittableRandom(3),
                        failures::add);
        quorum.start();
        tasks.runDue();
        int epoch = quorum.leader().epoch();
        long highWatermark = quorum.highWatermark();
        var bug = new IllegalStateException("planted");
        disk.onCall((call, _) -> {
            if (call == DiskCall.WRITE) {
                throw bug;
            }
        });

        quorum.append(epoch, List.of(TestQuorum.config("a", "lost")));
        tasks.runDue();
        disk.onCall((_, _) -> {});

        assertThat(failures).containsExactly(bug);
        assertThatThrownBy(() -> quorum.append(epoch, List.of(TestQuorum.config("a", "later"))))
                .isInstanceOf(NotLeaderException.class);
        tasks.runDue();
        assertThat(quorum.highWatermark()).isEqualTo(highWatermark);
    }
}
