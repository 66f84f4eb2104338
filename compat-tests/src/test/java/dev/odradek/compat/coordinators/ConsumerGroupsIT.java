package dev.odradek.compat.coordinators;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.NodeFault;
import dev.odradek.compat.traffic.Traffic;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Stock consumers with `group.protocol=consumer` read every record while group members die without
/// leaving the group and nodes are killed, including the coordinator.
class ConsumerGroupsIT {
    private static final int ROUNDS = Integer.getInteger("odradek.crash.rounds", 1);
    private static final long SEED = Long.getLong("seed", 1);

    /// A dead member's session expires after 6 seconds instead of 45.
    private static final Map<String, String> SHORT_SESSIONS =
            Map.of(
                    "group.consumer.session.timeout.ms", "6000",
                    "group.consumer.min.session.timeout.ms", "6000",
                    "group.consumer.heartbeat.interval.ms", "1000",
                    "group.consumer.min.heartbeat.interval.ms", "1000");

    @Test
    void groupReadsAllRecordsWhileMembersAndNodesAreKilled() {
        var random = new Random(SEED);
        try (var cluster =
                Cluster.create("consumer-groups", Shape.combined(3), SHORT_SESSIONS)
                        .of(Node.Kind.underTest())) {
            cluster.format().start();
            try (var traffic = Traffic.start(cluster, Traffic.Plan.usual("new-groups"), SEED)) {
                for (int round = 1; round <= ROUNDS; round++) {
                    traffic.replaceMember();
                    traffic.pause(random.nextInt(1_000));
                    Member victim = cluster.member(1 + random.nextInt(3));
                    NodeFault.KILLED.inject(victim, traffic);
                    traffic.awaitInSync();
                    traffic.check("after round " + round);
                }
                traffic.finish();
            }
        }
    }
}
