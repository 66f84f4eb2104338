package dev.odradek.broker.storage;

import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.ZkMigration;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.StoredRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.metadata.ZkMigrationStateRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// The feature levels, the state of a migration from ZooKeeper, and the topics with tiered storage
/// enabled, in a node's local copy of the metadata log. Much cheaper to build than a metadata
/// image, because most records are skipped after their header.
final class MetadataOutline implements RecordSerde.Filter {
    private final Map<String, Short> features = new LinkedHashMap<>();
    private final Set<String> tieredTopics = new HashSet<>();
    private final Map<Uuid, String> topicNames = new HashMap<>();
    private final Set<Integer> parsedSchemas = new HashSet<>();
    private byte zkMigrationState;

    private MetadataOutline() {}

    /// @throws dev.odradek.raft.store.MetadataFileException if a file is corrupt, or contains a
    ///   record of an unknown type or version
    static MetadataOutline read(MetadataStore store) throws IOException {
        var outline = new MetadataOutline();
        StoredRecords.forEach(store, outline, outline::replay);
        return outline;
    }

    /// Finalized levels by feature name; empty if the log has not been initialized.
    Map<String, Short> features() {
        return features;
    }

    /// Topics with `remote.storage.enable=true`.
    Set<String> tieredTopics() {
        return tieredTopics;
    }

    /// Whether a migration from ZooKeeper was in progress at the end of the log.
    boolean isMigrating() {
        return ZkMigration.isInProgress(
                zkMigrationState, features.getOrDefault(MetadataVersion.FEATURE_NAME, (short) 0));
    }

    @Override
    public boolean accepts(short type, short version) {
        return switch (type) {
            case FeatureLevelRecord.API_KEY,
                    ConfigRecord.API_KEY,
                    TopicRecord.API_KEY,
                    RemoveTopicRecord.API_KEY,
                    ZkMigrationStateRecord.API_KEY ->
                    true;
            // Parse only the first record of each other type and version, to verify that this
            // release can read that schema.
            default -> parsedSchemas.add(type << Short.SIZE | version);
        };
    }

    private void replay(VersionedRecord record) {
        switch (record.message()) {
            case FeatureLevelRecord r -> features.put(r.name(), r.featureLevel());
            case ZkMigrationStateRecord r -> zkMigrationState = r.zkMigrationState();
            case TopicRecord r -> topicNames.put(r.topicId(), r.name());
            case RemoveTopicRecord r -> tieredTopics.remove(topicNames.remove(r.topicId()));
            case ConfigRecord r when isTieringSwitch(r) -> {
                String value = r.value();
                if (value != null && Boolean.parseBoolean(value.trim())) {
                    tieredTopics.add(r.resourceName());
                } else {
                    tieredTopics.remove(r.resourceName());
                }
            }
            default -> {}
        }
    }

    private static boolean isTieringSwitch(ConfigRecord record) {
        return record.name().equals(TopicSettings.REMOTE_STORAGE_ENABLE.name())
                && ConfigResource.Type.of(record.resourceType()) == ConfigResource.Type.TOPIC;
    }
}
