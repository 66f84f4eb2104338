package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeUserScramCredentialsRequest;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka 4.4 formats a directory by writing features and users into the snapshot at offset 0
/// (KIP-1170).
class BootstrapSnapshotTest {
    private static final int LEVEL_4_3 = 30;
    private static final int UNSUPPORTED_LEVEL = 99;

    @TempDir Path root;

    @Test
    void firstControllerAppendsTheRecordsToAnEmptyLog() throws Exception {
        try (var node = new RunningNode(root).format()) {
            Path snapshot = formatLikeKafka44(node, LEVEL_4_3, "admin");
            assertThat(users(node.start())).containsExactly("admin");
            node.stop();

            Files.delete(snapshot);

            assertThat(users(node.start())).containsExactly("admin");
        }
    }

    @Test
    void recordsAreIgnoredOnceTheLogIsInitialized() throws Exception {
        try (var node = new RunningNode(root).format().start()) {
            node.stop();

            formatLikeKafka44(node, UNSUPPORTED_LEVEL, "stray");

            assertThat(users(node.start())).isEmpty();
        }
    }

    @Test
    void soleVoterRejectsUnsupportedLevelBeforeWritingToLog() throws Exception {
        try (var node = new RunningNode(root).format()) {
            Path snapshot = formatLikeKafka44(node, UNSUPPORTED_LEVEL, "admin");

            assertThatThrownBy(node::startAsync)
                    .hasMessageContaining("was formatted with metadata.version=99");

            assertThat(snapshot.resolveSibling("00000000000000000000.log")).isEmptyFile();
            assertThat(snapshot.resolveSibling("quorum-state")).doesNotExist();
        }
    }

    /// Returns the path of the snapshot.
    private static Path formatLikeKafka44(RunningNode node, int metadataVersion, String user)
            throws IOException {
        Path directory = Files.createDirectories(node.directory.resolve("__cluster_metadata-0"));
        var files = new SnapshotFiles(new RealDisk(), directory);
        var level =
                new FeatureLevelRecord()
                        .name("metadata.version")
                        .featureLevel((short) metadataVersion);
        var credential =
                new UserScramCredentialRecord()
                        .name(user)
                        .mechanism((byte) 1)
                        .salt(new byte[16])
                        .storedKey(new byte[32])
                        .serverKey(new byte[32])
                        .iterations(4096);
        try (var writer = files.create(OffsetAndEpoch.ZERO, 0, 0, "format", (short) 0, null)) {
            writer.append(List.of(VersionedRecord.of(level, 0), VersionedRecord.of(credential, 0)));
            writer.finish();
        }
        return files.path(OffsetAndEpoch.ZERO);
    }

    private static List<String> users(RunningNode node) throws IOException {
        var request = new DescribeUserScramCredentialsRequest().users(null);
        return node.call(Apis.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, request).results().stream()
                .map(result -> result.user())
                .toList();
    }
}
