package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages the metadata log of a running sole voter.
@SuppressWarnings("NullAway.Init") // JUnit sets the field
final class MetadataScrubTest {
    private static final long INTERVAL_MS = 60_000;
    private static final long RATE = 16 * 1024 * 1024;

    @TempDir Path dir;

    private static boolean isDamaged(TestQuorum node) {
        var status = node.quorum.status();
        node.tasks.runDue();
        return status.resultNow().isDamaged();
    }

    @ParameterizedTest
    @ValueSource(longs = {RATE, 0})
    void damageIsReportedUntilASnapshotReplacesIt(long rateDuringRepair) throws IOException {
        var node = new TestQuorum(dir);
        new SnapshotFiles(node.disk, node.directory())
                .writeBootstrap((short) 1, TestQuorum.singleVoter(), node.clock.wallMs());
        node.start().quorum.scrub(INTERVAL_MS, RATE);
        Path segment = SegmentFiles.path(node.directory(), 0, SegmentFiles.Kind.LOG);
        byte[] content = Files.readAllBytes(segment);
        content[content.length - 1] ^= 1;
        Files.write(segment, content);

        assertThat(node.tasks.runUntil(node.quorum::takeSnapshotRequest, 2 * INTERVAL_MS)).isTrue();
        assertThat(isDamaged(node)).isTrue();

        node.quorum.scrub(INTERVAL_MS, rateDuringRepair);
        node.tasks.runForMs(INTERVAL_MS / 4);
        var id = new OffsetAndEpoch(node.recorder.nextOffset, node.recorder.lastEpoch);
        node.quorum.writeSnapshot(id, node.clock.wallMs(), List.of(), _ -> {});
        node.tasks.runForMs(INTERVAL_MS / 4);

        assertThat(isDamaged(node)).isFalse();
        assertThat(segment).doesNotExist();
        node.stop();
    }
}
