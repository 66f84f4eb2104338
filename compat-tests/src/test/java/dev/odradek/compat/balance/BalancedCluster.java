package dev.odradek.compat.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.BulkCheck;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.ClusterAdmin.Placement;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// A cluster of three brokers and a spare one, under the load of stock clients with `acks=all`, and
/// the steps through which the balancer takes it.
final class BalancedCluster implements AutoCloseable {
    static final long BYTES_PER_SECOND = 4 << 20;
    static final Bulk BACKLOG = new Bulk("backlog", 12, 4_800, 10_000, 0);

    private static final int REPLICATION_FACTOR = 3;

    final Cluster cluster;
    final ClusterAdmin admin;
    final Traffic traffic;

    private BalancedCluster(Cluster cluster) {
        this.cluster = cluster;
        new Topics(cluster.bootstrap()).create(BACKLOG.topic(), BACKLOG.partitions(), Map.of());
        BACKLOG.write(cluster.bootstrap(), 1);
        traffic = Traffic.start(cluster, Traffic.Plan.batched("live"), Long.getLong("seed", 1));
        admin = new ClusterAdmin(cluster.bootstrap());
    }

    /// Formats the cluster, and starts all nodes but the last. The caller closes `cluster`.
    static BalancedCluster start(Cluster cluster) {

        List<Member> initial = cluster.format().members().subList(0, cluster.members().size() - 1);
        initial.forEach(Member::launch);
        initial.forEach(member -> member.node().awaitStarted());
        return new BalancedCluster(cluster);
    }

    /// Starts the spare broker, which must fill no faster than the rate allows.
    void grow() {
        admin.enableBalancer("balance", BYTES_PER_SECOND);
        Member spare = cluster.members().getLast();
        var lastEmptyNanos = new AtomicLong(System.nanoTime());
        spare.start();
        long copiedBytes =
                Await.until(
                        "the new broker has a third of the backlog",
                        () -> {
                            long nowNanos = System.nanoTime();
                            long bytes =
                                    admin.sizes(spare.id(), BACKLOG.topic()).values().stream()
                                            .mapToLong(size -> size)
                                            .sum();
                            if (bytes == 0) {
                                lastEmptyNanos.set(nowNanos);
                            }
                            return bytes;
                        },
                        bytes -> bytes >= BACKLOG.records() * BACKLOG.valueBytes() / 3);
        double seconds = (System.nanoTime() - lastEmptyNanos.get()) / 1e9;
        assertThat(copiedBytes / seconds)
                .as("bytes per second")
                .isLessThan(BYTES_PER_SECOND * 1.25);
        check(admin.awaitRest(ClusterAdmin.QUIET), "after growing");
        // The later steps need to know which replicas may move.
        admin.setBalancer("mode", "heal");
    }

    /// Requests a drain that cannot succeed, and waits for the active controller to report why.
    void assertDrainMovesNothing(String brokerIds, String explanation) {
        Placement before = admin.awaitRest(Duration.ofSeconds(1));
        Member controller = cluster.member(admin.quorum().leaderId());
        admin.setBalancer("drain", brokerIds);
        Await.until(
                "the controller logs: " + explanation,
                () ->
                        controller
                                .node()
                                .process()
                                .out()
                                .lines()
                                .anyMatch(line ->
                                        line.contains("The balancer is blocked")
                                                && line.contains(explanation)));
        assertThat(admin.awaitRest(Duration.ofSeconds(1))).isEqualTo(before);
        admin.setBalancer("drain", "");
    }

    void awaitDrained(Member broker) {
        check(
                admin.awaitPlacement(broker + " is empty", now -> now.replicasOn(broker.id()) == 0),
                "after draining");
    }

    /// Kills a broker for good, and waits until its replicas are rebuilt on the drained one.
    void rebuildWithout(Member broker) {
        admin.setBalancer("drain", "");
        admin.setBalancer("dead.ms", 3_000);
        broker.kill();
        traffic.awaitFlow();
        check(
                admin.awaitPlacement(
                        broker + " is replaced", now -> now.replicasOn(broker.id()) == 0),
                "after rebuilding");
    }

    private void check(Placement placement, String when) {
        assertThat(placement.replicas().values())
                .as(when)
                .allMatch(each -> each.size() == REPLICATION_FACTOR);
        assertThat(admin.storedThrottles()).as(when).isEmpty();
        traffic.awaitFlow();
        traffic.check(when);
    }

    /// Stops the clients, and reads back every acknowledged record.
    void finish() {
        var _ = traffic.finish();
        BulkCheck.verify(cluster.bootstrap(), BACKLOG);
    }

    @Override
    public void close() {
        try (admin) {
            traffic.close();
        }
    }
}
