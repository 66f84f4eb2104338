package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.NodeSettings;
import java.util.Map;

/// Recognizes the properties of a node that still depends on ZooKeeper. Other `zookeeper.*`
/// settings, which a finished migration often leaves behind, are ignored as in Kafka 4.
public final class ZooKeeperSettings {
    /// The setting that makes a node of Kafka 3.x take part in a migration (KIP-866).
    public static final String MIGRATION_ENABLE = "zookeeper.metadata.migration.enable";

    private static final String CONNECT = "zookeeper.connect";

    private ZooKeeperSettings() {}

    /// Whether the node is configured to take part in a migration.
    public static boolean enablesMigration(BrokerConfig config) {
        return Boolean.parseBoolean(config.effective().getOrDefault(MIGRATION_ENABLE, "").strip());
    }

    /// @throws InvalidSettingException if these are the properties of a ZooKeeper-mode broker
    static void requireKraftMode(Map<String, String> properties) {
        if (properties.containsKey(CONNECT)
                && properties.getOrDefault(NodeSettings.PROCESS_ROLES.name(), "").isBlank()) {
            throw new InvalidSettingException(
                    CONNECT
                            + " is set and process.roles is not: this broker runs in ZooKeeper mode,"
                            + " which Odradek does not support. Complete the migration to KRaft with"
                            + " Apache Kafka 3.9 first");
        }
    }
}
