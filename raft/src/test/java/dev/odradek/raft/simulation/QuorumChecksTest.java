package dev.odradek.raft.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.driver.LeaderAndEpoch;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tampers with a healthy quorum, for the invariants that no planted bug violates first.
class QuorumChecksTest {
    private final QuorumWorld world = new QuorumWorld(1);
    private final Replica replica = world.replicas.getFirst();

    @BeforeEach
    void electLeader() {
        world.replicas.forEach(Replica::start);
        assertThat(world.tasks.runUntil(() -> replica.state.endOffset() > 0, 30_000)).isTrue();
        world.checks.check(replica);
    }

    @Test
    void detectsSecondLeaderInEpoch() {
        LeaderAndEpoch leader = requireNonNull(replica.quorum).leader();
        var rival = new LeaderAndEpoch(leader.leaderId() + 1, leader.epoch());

        QuorumChecks.ONE_LEADER_PER_EPOCH.assertViolatedBy(
                () -> world.checks.checkOneLeaderPerEpoch(replica, rival));
    }

    @Test
    void detectsHighWatermarkBelowEarlierOne() {
        replica.highWatermark++;

        QuorumChecks.MONOTONE_HIGH_WATERMARK.assertViolatedBy(() -> world.checks.check(replica));
    }

    @Test
    void detectsDeletionWithoutSnapshot() throws IOException {
        requireNonNull(replica.store).log().advanceStartOffset(replica.state.endOffset());

        QuorumChecks.SNAPSHOT_AT_LOG_START.assertViolatedBy(() -> world.checks.check(replica));
    }

    @Test
    void detectsSnapshotWithUncommittedRecord() {
        Ledger ledger = world.ledger;
        ledger.loaded(replica, ledger.end(), ledger.lastEpoch(), Map.of());

        Ledger.SNAPSHOT.assertViolatedBy(
                () -> ledger.loaded(replica, ledger.end(), ledger.lastEpoch(), Map.of("a", "b")));
    }
}
