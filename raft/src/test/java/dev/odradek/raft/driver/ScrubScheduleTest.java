package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.DIRECTORY;
import static dev.odradek.raft.driver.ScriptedQuorum.voters;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that the scrub of a sole voter reaches every file, and keeps running after any outcome.
class ScrubScheduleTest {
    private static final long INTERVAL_MS = 60_000;
    private static final long BYTES_PER_SECOND = 1 << 20;
    private static final long ROUND_MS = INTERVAL_MS + 10_000;

    private final ScriptedQuorum node = new ScriptedQuorum();

    @BeforeEach
    void start() throws IOException {
        node.retentionMs = 0;
        node.start(voters(1)).quorum.scrub(INTERVAL_MS, BYTES_PER_SECOND);
    }

    private void damageEnd(Path file) throws IOException {
        node.disk.flipBit(file, 8 * node.disk.mount().sizeBytes(file) - 1);
    }

    private void damageLog() throws IOException {
        damageEnd(DIRECTORY.resolve(node.namesEndingWith(".log").getLast()));
    }

    private boolean findsDamageWithin(long ms) {
        return node.tasks.runUntil(node.quorum::takeSnapshotRequest, ms);
    }

    private void assertNextRoundFindsNewDamage() throws IOException {
        assertThat(node.status().isDamaged()).isFalse();
        node.append("a");
        damageLog();
        assertThat(findsDamageWithin(ROUND_MS)).isTrue();
    }

    @Test
    void continuesAfterIntactRound() throws IOException {
        node.snapshot();
        assertThat(findsDamageWithin(ROUND_MS)).isFalse();

        assertNextRoundFindsNewDamage();
    }

    @Test
    void continuesAfterReadFailure() throws IOException {
        node.snapshot();
        node.disk.fail(
                DiskCall.OPEN,
                path -> path.toString().endsWith(".checkpoint"),
                1,
                DiskError.NO_DESCRIPTORS);
        assertThat(findsDamageWithin(ROUND_MS)).isFalse();

        assertNextRoundFindsNewDamage();
    }

    @Test
    void continuesAfterRetentionHasDeletedTheNextSnapshot() throws IOException {
        node.snapshot();
        node.quorum.scrub(INTERVAL_MS, BYTES_PER_SECOND / 4);
        node.tasks.runForMs(INTERVAL_MS + 1);
        node.append("a");
        node.snapshot();
        assertThat(findsDamageWithin(10_000)).isFalse();

        node.quorum.scrub(INTERVAL_MS, BYTES_PER_SECOND);
        assertNextRoundFindsNewDamage();
    }

    @Test
    void replacesDamagedSnapshotByANewerOneAndContinues() throws IOException {
        damageEnd(node.store.snapshotFiles().path(node.snapshot()));
        assertThat(findsDamageWithin(INTERVAL_MS + 1_000)).isTrue();

        node.tasks.runForMs(5_000);
        OffsetAndEpoch replacement = node.snapshot();
        node.tasks.runForMs(5_000);

        assertThat(node.store.snapshots()).containsExactly(replacement);
        node.quorum.takeSnapshotRequest();
        assertNextRoundFindsNewDamage();
    }

    @Test
    void findsMissingSnapshot() throws IOException {
        node.disk.mount().delete(node.store.snapshotFiles().path(node.snapshot()));

        assertThat(findsDamageWithin(ROUND_MS)).isTrue();
    }

    @Test
    void findsDamageAtTheEndOfALargeLaterSegment() throws IOException {
        node.store.log().roll();
        for (int i = 0; i < 80; i++) {
            node.append("b".repeat(30_000));
        }
        damageLog();

        assertThat(findsDamageWithin(ROUND_MS)).isTrue();
    }

    @Test
    void firstRoundBeginsOneIntervalAfterTheScrubIsEnabled() throws IOException {
        var other = new ScriptedQuorum().start(voters(1));
        other.disk.flipBit(SegmentFiles.path(DIRECTORY, 0, SegmentFiles.Kind.LOG), 8 * 30);
        other.quorum.scrub(INTERVAL_MS, 0);
        other.tasks.runForMs(INTERVAL_MS / 2);

        other.quorum.scrub(INTERVAL_MS, BYTES_PER_SECOND);

        assertThat(other.tasks.runUntil(other.quorum::takeSnapshotRequest, INTERVAL_MS)).isFalse();
        assertThat(other.tasks.runUntil(other.quorum::takeSnapshotRequest, 10_000)).isTrue();
    }
}
