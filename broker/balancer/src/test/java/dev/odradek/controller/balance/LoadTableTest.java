package dev.odradek.controller.balance;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.InventedCluster;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadReport;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoadTableTest {
    private final InventedCluster cluster = new InventedCluster().addBrokers(4);
    private final PartitionId orders = cluster.addPartition("orders", 1, 2, 3).id;
    private final LoadTable table = new LoadTable();
    private final Map<Integer, Long> lastReports = new HashMap<>();
    private final TreeMap<Uuid, DirectoryLoad> directories = new TreeMap<>();
    private long nowMs;

    @BeforeEach
    void enable() {
        table.setMode(BalancerMode.ADVISE);
    }

    private static BrokerHeartbeatRequest from(int brokerId) {
        return new BrokerHeartbeatRequest().brokerId(brokerId).brokerEpoch(1);
    }

    private Map<Integer, Long> heartbeat(int brokerId, byte @Nullable [] field) {
        return LoadField.readResponse(
                requireNonNull(table.onHeartbeat(cluster.image(), from(brokerId), field, nowMs)));
    }

    /// Returns the brokers on which an Odradek broker is to report.
    private Set<Integer> assigned(int brokerId) {
        return heartbeat(brokerId, LoadField.request(List.of())).keySet();
    }

    private void kafkaHeartbeats(int brokerId, int count) {
        IntStream.range(0, count).forEach(_ -> heartbeat(brokerId, null));
    }

    private byte[] nextReport(int brokerId, List<ReplicaReport> replicas) {
        long base = lastReports.getOrDefault(brokerId, LoadReport.NONE);
        lastReports.put(brokerId, base + 1);
        return LoadField.request(
                List.of(
                        new LoadReport(
                                brokerId,
                                base + 1,
                                base,
                                true,
                                new TreeMap<>(directories),
                                replicas)));
    }

    private void report(int brokerId, ReplicaRole role, long in, long out) {
        heartbeat(
                brokerId,
                nextReport(
                        brokerId,
                        List.of(new ReplicaReport(orders, role, new ReplicaLoad(500, in, out)))));
    }

    private BrokerLoad load(int brokerId) {
        return requireNonNull(table.snapshot(cluster.image()).get(brokerId));
    }

    private @Nullable ReplicaLoad ordersOn(int brokerId) {
        return load(brokerId).replicas().get(orders);
    }

    @Test
    void forgetsEverythingAndRequestsNothingWhenOff() {
        report(1, ReplicaRole.LEADER, 10, 30);

        table.setMode(BalancerMode.OFF);

        assertThat(table.onHeartbeat(cluster.image(), from(1), nextReport(1, List.of()), 0))
                .isNull();
        assertThat(table.snapshot(cluster.image())).isEmpty();
        assertThat(table.paced(cluster.image())).isEmpty();
    }

    @Test
    void brokerIsStartingForLimitedTimeAfterUnfencing() {
        cluster.fence(3);
        List.of(1, 2, 3).forEach(this::assigned);
        nowMs += LoadTable.STARTING_MS;
        assigned(3);
        cluster.unfence(3);

        assertThat(table.starting(cluster.image(), nowMs)).containsExactly(3);
        assertThat(table.starting(cluster.image(), nowMs + LoadTable.STARTING_MS)).isEmpty();
    }

    @Test
    void awaitsFirstFiguresForLimitedTimeAfterUnfencing() {
        cluster.fence(3);
        List.of(1, 2, 3).forEach(this::assigned);
        report(1, ReplicaRole.LEADER, 10, 30);
        assertThat(table.awaited(cluster.image(), nowMs)).containsExactly(1, 2, 3);

        directories.put(new Uuid(1, 1), new DirectoryLoad("/data", 1_000, 500, 0));
        report(1, ReplicaRole.LEADER, 10, 30);
        assertThat(table.awaited(cluster.image(), nowMs)).containsExactly(2, 3);

        nowMs += PlanSchedule.FIGURES_WAIT_MS;
        assigned(3);
        cluster.unfence(3);

        assertThat(table.awaited(cluster.image(), nowMs)).containsExactly(3);
        assertThat(table.awaited(cluster.image(), nowMs + PlanSchedule.FIGURES_WAIT_MS)).isEmpty();
    }

    @Test
    void awaitsNewReportOfBrokerThatWasCutOff() {
        directories.put(new Uuid(1, 1), new DirectoryLoad("/data", 1_000, 500, 0));
        report(1, ReplicaRole.LEADER, 10, 30);
        cluster.fence(1);
        nowMs += 60_000;

        assigned(1);
        cluster.unfence(1);
        assertThat(table.awaited(cluster.image(), nowMs)).containsExactly(1);

        report(1, ReplicaRole.LEADER, 10, 30);
        assertThat(table.awaited(cluster.image(), nowMs)).isEmpty();
    }

    @Test
    void newLeaderInheritsRatesEvenIfOldReplicaIsRemoved() {
        report(1, ReplicaRole.LEADER, 10, 30);
        report(1, ReplicaRole.REMOVED, 0, 0);

        report(2, ReplicaRole.NEW_LEADER, 0, 4);
        assertThat(ordersOn(1)).isNull();
        assertThat(ordersOn(2)).isEqualTo(new ReplicaLoad(500, 10, 30));

        report(2, ReplicaRole.LEADER, 8, 0);
        report(3, ReplicaRole.NEW_LEADER, 0, 0);
        assertThat(ordersOn(2)).isEqualTo(new ReplicaLoad(500, 8, 0));
        assertThat(ordersOn(3)).isEqualTo(new ReplicaLoad(500, 8, 0));
    }

    @Test
    void followersKeepTheirOwnReadsAndCatchUpAtLeadersWriteRate() {
        report(1, ReplicaRole.LEADER, 10, 30);
        report(2, ReplicaRole.FOLLOWER, 9, 5);
        report(3, ReplicaRole.CATCHING_UP, 0, 0);

        assertThat(ordersOn(2)).isEqualTo(new ReplicaLoad(500, 9, 5));
        assertThat(ordersOn(3)).isEqualTo(new ReplicaLoad(500, 10, 0));
    }

    @Test
    void remembersRatesOfAddedPartition() {
        report(1, ReplicaRole.LEADER, 10, 30);
        PartitionId added = cluster.addPartition("orders", 1, 2).id;

        heartbeat(
                1,
                nextReport(
                        1,
                        List.of(
                                new ReplicaReport(
                                        added, ReplicaRole.LEADER, new ReplicaLoad(1, 2, 3)))));
        heartbeat(
                2,
                nextReport(
                        2,
                        List.of(
                                new ReplicaReport(
                                        added, ReplicaRole.NEW_LEADER, new ReplicaLoad(1, 0, 0)))));
        report(2, ReplicaRole.NEW_LEADER, 0, 0);

        assertThat(load(2).replicas().values())
                .containsExactly(new ReplicaLoad(500, 10, 30), new ReplicaLoad(1, 2, 3));
    }

    @Test
    void dropsPartitionsThatDoNotExist() {
        var load = new ReplicaLoad(1, 1, 1);
        heartbeat(
                1,
                nextReport(
                        1,
                        List.of(
                                new ReplicaReport(
                                        new PartitionId(orders.topicId(), -1),
                                        ReplicaRole.LEADER,
                                        load),
                                new ReplicaReport(
                                        new PartitionId(orders.topicId(), Integer.MAX_VALUE),
                                        ReplicaRole.LEADER,
                                        load),
                                new ReplicaReport(
                                        new PartitionId(new Uuid(9, 9), 0),
                                        ReplicaRole.LEADER,
                                        load))));

        assertThat(load(1).replicas()).isEmpty();
    }

    @Test
    void keepsFiguresAndRespondsAfterMalformedReport() {
        report(1, ReplicaRole.LEADER, 10, 30);
        nowMs = 5_000;

        assertThat(heartbeat(1, new byte[] {9, 9})).isEqualTo(Map.of(1, 1L));
        assertThat(heartbeat(1, new byte[LoadField.BYTES_MAX + 1])).isEqualTo(Map.of(1, 1L));
        assertThat(ordersOn(1)).isEqualTo(new ReplicaLoad(500, 10, 30));
        assertThat(load(1).reportedMs()).isZero();

        heartbeat(1, nextReport(1, List.of()));
        assertThat(load(1).reportedMs()).isEqualTo(5_000);
    }

    @Test
    void keepsFiguresOfFencedBrokerUntilItIsUnregistered() {
        report(4, ReplicaRole.FOLLOWER, 1, 1);

        cluster.fence(4);
        assertThat(table.snapshot(cluster.image())).containsOnlyKeys(4);

        cluster.brokers.remove(4);
        assertThat(table.snapshot(cluster.image())).isEmpty();
    }

    @Test
    void requestsEverythingFromRestartedBroker() {
        report(1, ReplicaRole.LEADER, 10, 30);

        byte[] response = table.onHeartbeat(cluster.image(), from(1).brokerEpoch(2), null, 0);

        assertThat(LoadField.readResponse(requireNonNull(response)))
                .isEqualTo(Map.of(1, LoadReport.NONE));
    }

    @Test
    void spreadsKafkaBrokersOverPollersAndReplacesFencedPoller() {
        assigned(1);
        assigned(2);
        kafkaHeartbeats(3, 2);
        assertThat(assigned(1)).containsExactly(1);

        kafkaHeartbeats(3, 1);
        kafkaHeartbeats(4, 3);
        assertThat(assigned(1)).containsExactly(1, 3);
        assertThat(assigned(2)).containsExactly(2, 4);
        assertThat(table.paced(cluster.image())).containsExactly(1, 2);

        cluster.fence(1);
        kafkaHeartbeats(3, 1);
        assertThat(assigned(1)).containsExactly(1);
        assertThat(assigned(2)).containsExactly(2, 3, 4);

        cluster.fence(4);
        assertThat(assigned(2)).containsExactly(2, 3);
    }

    @Test
    void acceptsReportsOnlyFromAssignedPoller() {
        assigned(1);
        kafkaHeartbeats(3, 3);
        byte[] report = nextReport(3, List.of());

        heartbeat(2, report);
        assertThat(table.snapshot(cluster.image())).isEmpty();

        heartbeat(1, report);
        assertThat(load(3).isPolled()).isTrue();
    }

    @Test
    void stopsPollingBrokerThatReportsLate() {
        assigned(1);
        kafkaHeartbeats(2, 3);

        report(2, ReplicaRole.FOLLOWER, 1, 1);

        assertThat(assigned(1)).containsExactly(1);
        assertThat(load(2).isPolled()).isFalse();
    }

    @Test
    void brokerWhoseOwnModeDoesNotActCountsAsUnpaced() {
        unpacedHeartbeats(1, 3);
        assertThat(table.paced(cluster.image())).containsExactly(1);

        table.setMode(BalancerMode.HEAL);
        unpacedHeartbeats(1, 2);
        assertThat(table.paced(cluster.image())).containsExactly(1);
        unpacedHeartbeats(1, 1);
        assertThat(table.paced(cluster.image())).isEmpty();

        assigned(1);
        assertThat(table.paced(cluster.image())).containsExactly(1);
    }

    private void unpacedHeartbeats(int brokerId, int count) {
        var request =
                from(brokerId).unknownTaggedFields(List.of(PrivateTag.UNPACED.field(new byte[0])));
        for (int i = 0; i < count; i++) {
            table.onHeartbeat(cluster.image(), request, LoadField.request(List.of()), nowMs);
        }
    }
}
