package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.planner.MoveSlots;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the wait before a rebuild, and the balancer across controller changes.
class BalancerFailoverTest {
    private static final long DEAD_MS = 60_000;

    private final BalancedCluster cluster = new BalancedCluster(4);

    @BeforeEach
    void startBalancer() {
        cluster.create("t", 10, 1, 2, 3);
        cluster.set("dead.ms", DEAD_MS).start("heal");
    }

    @Test
    void rebuildsOnlyAfterAnUninterruptedWait() {
        cluster.kill(3);
        cluster.run(DEAD_MS - 1_000);
        cluster.revive(3);
        cluster.kill(3);

        assertRebuildsAfter(DEAD_MS);
    }

    @Test
    void standbyTimesFencedBrokers() {
        cluster.base.loseLeadership(2);
        cluster.alive.remove(3);
        var fence =
                new BrokerRegistrationChangeRecord()
                        .brokerId(3)
                        .brokerEpoch(cluster.base.broker(3).epoch())
                        .fenced((byte) 1);
        cluster.base.replay(2, List.of(VersionedRecord.of(fence, 0)));
        cluster.base.advance(DEAD_MS / 2);

        cluster.base.lead(3);

        assertRebuildsAfter(DEAD_MS / 2);
    }

    /// Cruise Control issue 1279: a broker that had failed before the start was missed.
    @Test
    void rebuildsABrokerThatWasFencedBeforeTheControllerLoadedItsSnapshot() {
        cluster.kill(3);
        cluster.run(DEAD_MS / 2);
        cluster.base.loseLeadership(2);

        cluster.base.controller.onSnapshot(new Snapshot(cluster.base.image()));
        cluster.base.lead(3);

        assertRebuildsAfter(DEAD_MS);
    }

    @Test
    void rebuildsABrokerThatFailedWhileNoControllerWasActive() {
        cluster.base.loseLeadership(2);
        cluster.alive.remove(3);
        cluster.base.advance(DEAD_MS);

        cluster.base.lead(3);

        assertRebuildsAfter(BalancedCluster.SESSION_MS + DEAD_MS);
    }

    /// Redpanda issue 5894: after a controller change, every node looked dead.
    @Test
    void newControllerLetsBrokersReportBeforeItRebuildsAny() {
        cluster.kill(3);
        long changes = cluster.partitionChanges();
        cluster.base.loseLeadership(2);
        cluster.base.advance(2 * DEAD_MS);

        cluster.base.lead(3);
        cluster.run(BalancedCluster.SESSION_MS - 2_000);
        cluster.revive(3);
        cluster.run(2 * DEAD_MS);

        assertThat(cluster.partitionChanges()).isEqualTo(changes);
        assertThat(cluster.status().brokers()).noneMatch(BalancerStatus.Broker::isFenced);
    }

    @Test
    void newControllerContinuesFromTheRunningMovesInItsImage() {
        cluster.set("drain", 3).run(1_000);
        List<Integer> running = cluster.reassigning();

        cluster.base.loseLeadership(2);
        cluster.base.lead(3);
        cluster.run(30_000);

        assertThat(cluster.reassigning()).hasSize(MoveSlots.PER_BROKER).isEqualTo(running);
        assertThat(cluster.status().running())
                .hasSameSizeAs(running)
                .allMatch(move -> move.goal() == null);
        cluster.finishAll();
        assertThat(cluster.replicasOn(3)).isZero();
    }

    private void assertRebuildsAfter(long waitMs) {
        cluster.run(waitMs - 1_000);
        assertThat(cluster.reassigning()).isEmpty();

        cluster.run(2_000 + PlanSchedule.IDLE_PAUSE_MS);
        cluster.finishAll();
        assertThat(cluster.replicasOn(3)).isZero();
    }

    private record Snapshot(ClusterImage image) implements SnapshotContents {
        @Override
        public OffsetAndEpoch id() {
            return new OffsetAndEpoch(image.provenance().offset() + 1, image.provenance().epoch());
        }

        @Override
        public long lastContainedLogTimestampMs() {
            return 0;
        }

        @Override
        public Iterator<CommittedBatch> iterator() {
            var records = new ArrayList<VersionedRecord>();
            image.snapshotBatches().forEach(records::addAll);
            return List.of(new CommittedBatch(0, records.size() - 1, id().epoch(), 0, records, 0))
                    .iterator();
        }
    }
}
