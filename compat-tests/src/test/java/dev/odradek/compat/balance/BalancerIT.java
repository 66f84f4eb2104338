package dev.odradek.compat.balance;

import static dev.odradek.compat.harness.Shape.Role.BROKER;
import static dev.odradek.compat.harness.Shape.Role.COMBINED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.BulkCheck;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the balancer in clusters of Odradek processes.
class BalancerIT {
    private static final Shape THREE_AND_SPARE =
            new Shape(List.of(COMBINED, COMBINED, COMBINED, BROKER), Shape.Voters.DYNAMIC);

    /// Cruise Control issue 2078: a throttle in the properties file hung the rebalance.
    @Test
    void drainsBrokerDespiteThrottleInThePropertiesFile() {
        var settings =
                Map.of(
                        "leader.replication.throttled.rate", "1",
                        "follower.replication.throttled.rate", "1",
                        "min.insync.replicas", "1",
                        // A new controller waits for one session timeout before it moves replicas.
                        "broker.session.timeout.ms", "3000",
                        "broker.heartbeat.interval.ms", "300");
        var shape = new Shape(List.of(COMBINED, BROKER), Shape.Voters.DYNAMIC);
        try (var cluster = Cluster.create("balancer-drain", shape, settings).of(Kind.ODRADEK);
                var admin = new ClusterAdmin(cluster.format().start().bootstrap())) {
            var records = new Bulk("orders", 2, 200, 10_000, 0);
            admin.create(records.topic(), records.partitions(), List.of(List.of(2)));
            records.write(cluster.bootstrap(), 1);

            admin.enableBalancer("heal", BalancedCluster.BYTES_PER_SECOND);
            admin.setBalancer("drain", 2);

            admin.awaitPlacement(
                    "broker 2 is empty", now -> now.replicasOn(1) == 2 && now.replicasOn(2) == 0);
            BulkCheck.verify(cluster.bootstrap(), records);
            assertThat(admin.storedThrottles()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void growsDrainsAndRebuildsUnderLoad() {
        try (var cluster = Cluster.create("balancer", THREE_AND_SPARE, Map.of()).of(Kind.ODRADEK);
                var balanced = BalancedCluster.start(cluster)) {
            balanced.grow();

            balanced.assertDrainMovesNothing("2,3", "replication factor");
            balanced.assertDrainMovesNothing("2,99", "is not registered");
            balanced.admin.setBalancer("drain", 2);
            balanced.awaitDrained(cluster.member(2));

            balanced.rebuildWithout(cluster.member(3));
            balanced.finish();
        }
    }
}
