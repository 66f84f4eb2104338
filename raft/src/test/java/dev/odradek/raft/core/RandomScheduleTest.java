package dev.odradek.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Runs seeded random schedules on three and five cores, with message loss, reordering and delay,
/// crashes that lose unflushed data, and slow flushes on the leader. [CoreCluster] checks safety
/// after every event. Once the faults stop, the cluster must make progress.
class RandomScheduleTest {
    private static final int STEPS = 3_000;

    @Test
    void threeVotersStaySafeAndRecover() {
        Seeds.forEach(50, seed -> run(3, seed));
    }

    @Test
    void fiveVotersStaySafeAndRecover() {
        Seeds.forEach(50, seed -> run(5, seed));
    }

    private static void run(int size, long seed) {
        var cluster = new CoreCluster(size, seed);
        double lossRate = cluster.random.nextDouble() * 0.3;
        double crashRate = cluster.random.nextDouble() * 0.01;
        for (int i = 0; i < STEPS; i++) {
            oneStep(cluster, lossRate, crashRate);
        }

        for (CoreCluster.Node node : cluster.nodes.values()) {
            if (node.core == null) {
                node.start();
            }
        }
        cluster.runForMs(10_000);
        CoreCluster.Node leader = Objects.requireNonNull(cluster.leader(), "no leader was elected");
        cluster.appendOnLeader();
        leader.flush();
        cluster.runForMs(1_000);
        assertThat(cluster.committed.getLast()).isEqualTo(leader.log.entries.getLast());
        for (CoreCluster.Node node : cluster.nodes.values()) {
            assertThat(node.log.entries).isEqualTo(leader.log.entries);
        }
    }

    private static void oneStep(CoreCluster cluster, double lossRate, double crashRate) {
        double dice = cluster.random.nextDouble();
        if (dice < 0.55) {
            cluster.deliverRandom(lossRate);
        } else if (dice < 0.80) {
            cluster.nowMs += cluster.random.nextInt(60);
            for (CoreCluster.Node node : cluster.nodes.values()) {
                node.tickIfDue();
            }
        } else if (dice < 0.90) {
            cluster.appendOnLeader();
        } else if (dice < 0.98) {
            CoreCluster.Node leader = cluster.leader();
            if (leader != null) {
                leader.flush();
            }
        }
        if (cluster.random.nextDouble() < crashRate) {
            var ids = cluster.nodes.keySet().stream().toList();
            int id = ids.get(cluster.random.nextInt(ids.size()));
            CoreCluster.Node node = Objects.requireNonNull(cluster.nodes.get(id));
            if (node.core == null) {
                node.start();
            } else {
                node.crash();
            }
        }
    }
}
