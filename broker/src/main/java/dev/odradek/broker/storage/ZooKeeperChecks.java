package dev.odradek.broker.storage;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ZooKeeperSettings;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.ZkMigration;
import java.nio.file.Path;
import java.util.Map;

/// Rejects the directories of a node that still depends on ZooKeeper. Writes nothing.
final class ZooKeeperChecks {
    private ZooKeeperChecks() {}

    /// Rejects the directories of a ZooKeeper-mode broker. Its topics are not in any metadata log,
    /// so all its partitions would be marked as stray. A migrated broker keeps version 0 of
    /// `meta.properties`, and differs only in having a copy of the metadata log.
    ///
    /// @param formatted the properties of the node's formatted directories
    static void requireKraftDirectories(
            Disk disk, BrokerConfig config, Map<Path, MetaProperties> formatted) {
        for (Map.Entry<Path, MetaProperties> entry : formatted.entrySet()) {
            if (entry.getValue().version() == 0 && !hasMetadataLog(disk, config)) {
                throw new StorageException(
                        entry.getKey()
                                + " belongs to a broker in ZooKeeper mode: its "
                                + MetaProperties.FILE_NAME
                                + " has version=0, and there is no metadata log. Migrate the cluster"
                                + " to KRaft with Apache Kafka 3.9 first. If it was migrated and this broker only lost its"
                                + " copy of the metadata log, create the empty directory "
                                + config.metadataLogDir()
                                        .resolve(NodeDirectories.METADATA_PARTITION));
            }
        }
    }

    private static boolean hasMetadataLog(Disk disk, BrokerConfig config) {
        return NodeDirectories.of(config).stream()
                .anyMatch(directory ->
                        disk.exists(directory.resolve(NodeDirectories.METADATA_PARTITION)));
    }

    /// Rejects a node of a cluster whose migration is in progress. The metadata decides; the
    /// settings count only while there is none, because they may be left over.
    static void requireNoMigration(BrokerConfig config, MetadataOutline outline) {
        if (outline.isMigrating()) {
            throw new StorageException(
                    "According to the metadata in "
                            + config.metadataLogDir()
                            + ", "
                            + ZkMigration.UNFINISHED
                            + ". If that happened while this node was down, run Kafka on it once more");
        }
        if (outline.features().isEmpty() && ZooKeeperSettings.enablesMigration(config)) {
            throw new StorageException(
                    "According to "
                            + ZooKeeperSettings.MIGRATION_ENABLE
                            + "=true, "
                            + ZkMigration.UNFINISHED
                            + ". If that is done, remove the setting");
        }
    }
}
