package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.raft.store.VoterHistoryReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts from a snapshot that omits the voters of its log, as Kafka 4.0.2 can write one.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class SnapshotWithoutVotersTest {
    @TempDir Path dir;
    private TestQuorum node;

    @BeforeEach
    void writeSnapshot() throws IOException {
        node = new TestQuorum(dir);
        var files = new SnapshotFiles(node.disk, node.directory());
        files.writeBootstrap((short) 1, TestQuorum.singleVoter(), node.clock.wallMs());
        node.start().stop();
        try (var writer = files.create(committed(), 0, 0, "1", (short) 0, null)) {
            long _ = writer.finish();
        }
    }

    @Test
    void nextSnapshotHasTheVotersOfTheLog() throws IOException {
        node.start();
        assertThat(node.quorum.voters()).isEqualTo(TestQuorum.singleVoter());

        node.quorum.writeSnapshot(committed(), node.clock.wallMs(), List.of(), _ -> {});
        node.tasks.runDue();

        var history = new VoterHistory(VoterSet.EMPTY);
        assertThat(new VoterHistoryReader(node.store, history).readSnapshot())
                .isEqualTo(committed().offset());
        assertThat(history.last()).isEqualTo(TestQuorum.singleVoter());
        assertThat(history.lastKraftVersion()).isEqualTo((short) 1);
        node.stop();
    }

    @Test
    void damageBeforeTheSnapshotNeitherFailsTheStartNorYieldsWrongVoters() throws IOException {
        Path segment = SegmentFiles.path(node.directory(), 0, SegmentFiles.Kind.LOG);
        byte[] intact = Files.readAllBytes(segment);
        try (MetadataStore store =
                TestQuorum.openStore(node.disk, node.clock, dir, node.segmentBytes)) {
            for (int position = 0; position < intact.length; position++) {
                byte[] damaged = intact.clone();
                damaged[position] ^= 1;
                Files.write(segment, damaged);
                var history = new VoterHistory(VoterSet.EMPTY);

                new VoterHistoryReader(store, history).readAll();

                assertThat(history.last())
                        .as("byte %d", position)
                        .isIn(VoterSet.EMPTY, TestQuorum.singleVoter());
            }
        }
    }

    private OffsetAndEpoch committed() {
        return new OffsetAndEpoch(node.recorder.nextOffset, node.recorder.lastEpoch);
    }
}
