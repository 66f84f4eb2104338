package dev.odradek.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaMeterTest {
    private static final int BROKER = 1;
    private static final PartitionRegistration LEADING = partition(1, 1, 2);
    private static final PartitionRegistration FOLLOWING = partition(2, 1, 2);
    private static final PartitionRegistration BEHIND = partition(2, 2);

    private final ReplicaMeter meter = new ReplicaMeter();
    private long nowMs;

    private static PartitionRegistration partition(int leader, Integer... isr) {
        return TestLogs.registration(leader, 0, List.of(1, 2), List.of(isr));
    }

    private void run(
            int seconds, PartitionRegistration partition, long inPerSecond, long outPerSecond) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            meter.update(partition, BROKER, inPerSecond, outPerSecond, nowMs);
        }
    }

    private ReplicaReport report() {
        return meter.report(new PartitionId(Uuid.ZERO, 0), 0);
    }

    private void assertReport(ReplicaRole role, long in, long out) {
        assertThat(report().role()).isEqualTo(role);
        assertThat(report().load()).isEqualTo(new ReplicaLoad(0, in, out));
    }

    @Test
    void isAccurateFromFirstInterval() {
        run(2, LEADING, 100, 300);
        assertReport(ReplicaRole.NEW_LEADER, 100, 300);

        run(59, LEADING, 100, 300);
        assertReport(ReplicaRole.LEADER, 100, 300);
    }

    @Test
    void smoothsBurstAndDecaysToZero() {
        run(600, LEADING, 0, 0);
        run(1, LEADING, 60_000, 0);
        assertThat(report().load().bytesInPerSecond()).isBetween(950L, 1_050L);

        run(600, LEADING, 0, 0);
        assertReport(ReplicaRole.LEADER, 0, 0);
    }

    @Test
    void ignoresBytesCopiedWhileCatchingUp() {
        run(30, BEHIND, 50_000_000, 0);
        assertReport(ReplicaRole.CATCHING_UP, 0, 0);

        run(1, FOLLOWING, 20_000_000, 0);
        assertReport(ReplicaRole.CATCHING_UP, 0, 0);

        run(1, FOLLOWING, 100, 0);
        assertReport(ReplicaRole.FOLLOWER, 100, 0);
    }

    @Test
    void dropsReadsButKeepsWritesWhenLeadershipMoves() {
        run(100, LEADING, 100, 300);

        run(1, FOLLOWING, 100, 150);
        assertReport(ReplicaRole.FOLLOWER, 100, 0);

        run(1, FOLLOWING, 100, 7);
        assertReport(ReplicaRole.FOLLOWER, 100, 7);
    }

    @Test
    void skipsIntervalsThatWereNotMeasured() {
        run(100, LEADING, 100, 300);
        run(100, LEADING, ReplicaMeter.UNKNOWN, ReplicaMeter.UNKNOWN);

        assertReport(ReplicaRole.LEADER, 100, 300);
    }
}
