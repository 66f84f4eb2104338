package dev.odradek.metadata;

/// Recognizes an unfinished migration from ZooKeeper (KIP-866). Until it is finalized, the active
/// controller must copy every change to ZooKeeper and direct the ZooKeeper-mode brokers, which only
/// Kafka 3.x can do.
public final class ZkMigration {
    /// The reason to reject such a cluster, and what to do.
    public static final String UNFINISHED =
            "the migration from ZooKeeper is still in progress, and Odradek cannot take part in it."
                    + " Finalize it with Apache Kafka 3.x first: restart all brokers in KRaft mode,"
                    + " and then all controllers without zookeeper.metadata.migration.enable";

    // The values of ZkMigrationStateRecord.
    private static final byte MIGRATION = 1;
    private static final byte PRE_MIGRATION = 2;

    private ZkMigration() {}

    public static boolean isInProgress(ClusterImage image) {
        return isInProgress(
                image.zkMigrationState(), image.features().metadataVersionOrMinimum().level());
    }

    /// Kafka 4 ignores the state, so a cluster can be upgraded without its final record. At a level
    /// of Kafka 4, no node can be using ZooKeeper, whatever the state says.
    ///
    /// @param state the value of the last ZkMigrationStateRecord
    /// @param metadataVersion the finalized level of `metadata.version`
    public static boolean isInProgress(byte state, short metadataVersion) {
        return (state == MIGRATION || state == PRE_MIGRATION)
                && metadataVersion < MetadataVersion.V4_0_IV0.level();
    }
}
