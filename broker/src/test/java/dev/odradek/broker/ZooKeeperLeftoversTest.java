package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ZooKeeperSettings;
import dev.odradek.metadata.ZkMigration;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.ZkMigrationStateRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A finished migration from ZooKeeper is accepted, and anything before that is rejected.
/// `ZooKeeperMigrationIT` does the same with a real migration.
class ZooKeeperLeftoversTest {
    private static final short LEVEL_3_9 = 21;

    @TempDir Path root;

    @Test
    void rejectsPropertiesOfZooKeeperMode() {
        var properties = Map.of("broker.id", "1", "zookeeper.connect", "localhost:2181");

        assertThatThrownBy(() -> BrokerConfig.of(properties))
                .hasMessageContaining("this broker runs in ZooKeeper mode");
    }

    @Test
    void acceptsVersionZeroOfMetaPropertiesOnlyWithAMetadataLog() throws Exception {
        try (var node = new RunningNode(root).format("--release-version", "3.9")) {
            Path file = node.directory.resolve("meta.properties");
            String old =
                    Files.readString(file)
                            .replace("version=1", "version=0")
                            .replace("node.id", "broker.id");
            Files.writeString(file, old);
            Path log = node.directory.resolve("__cluster_metadata-0");
            Path aside = Files.move(log, root.resolve("aside"));

            assertThatThrownBy(node::startAsync)
                    .hasMessageContaining("belongs to a broker in ZooKeeper mode");
            assertThat(node.directory.toFile().list()).containsExactly("meta.properties");

            Files.move(aside, log);
            node.start();
            assertThat(file).hasContent(old);
        }
    }

    @Test
    void migrationSettingCountsOnlyWithoutMetadata() throws Exception {
        try (var node = new RunningNode(root).format()) {
            node.with(ZooKeeperSettings.MIGRATION_ENABLE, "true");
            assertThatThrownBy(node::startAsync).hasMessageContaining(ZkMigration.UNFINISHED);

            node.with(ZooKeeperSettings.MIGRATION_ENABLE, "false").start().stop();

            assertThat(node.with(ZooKeeperSettings.MIGRATION_ENABLE, "true").start().isRunning())
                    .isTrue();
        }
    }

    /// The states are 1 for MIGRATION and 2 for PRE_MIGRATION.
    @ParameterizedTest
    @ValueSource(bytes = {1, 2})
    void rejectsMetadataOfAnUnfinishedMigration(byte state) throws Exception {
        try (var node = new RunningNode(root).format()) {
            writeSnapshot(node, state, LEVEL_3_9);

            assertThatThrownBy(node::startAsync).hasMessageContaining(ZkMigration.UNFINISHED);
            assertThat(node.directory.resolve("__cluster_metadata-0/quorum-state")).doesNotExist();
        }
    }

    /// The states are 0 for NONE, 3 for POST_MIGRATION, and a MIGRATION that Kafka 4.0 has ignored.
    @ParameterizedTest
    @CsvSource({"0, 21", "3, 21", "1, 25"})
    void acceptsMetadataWithoutAMigrationInProgress(byte state, short level) throws Exception {
        try (var node = new RunningNode(root).format().start()) {
            node.stop();
            writeSnapshot(node, state, level);

            assertThat(node.start().isRunning()).isTrue();
        }
    }

    /// Writes a snapshot that replaces the node's metadata log.
    private static void writeSnapshot(RunningNode node, byte state, short level)
            throws IOException {
        var files =
                new SnapshotFiles(new RealDisk(), node.directory.resolve("__cluster_metadata-0"));
        var version = new FeatureLevelRecord().name("metadata.version").featureLevel(level);
        var migration = new ZkMigrationStateRecord().zkMigrationState(state);
        try (var writer =
                files.create(new OffsetAndEpoch(1000, 1), 0, 0, "test", (short) 0, null)) {
            writer.append(
                    List.of(VersionedRecord.of(version, 0), VersionedRecord.of(migration, 0)));
            writer.finish();
        }
    }
}
