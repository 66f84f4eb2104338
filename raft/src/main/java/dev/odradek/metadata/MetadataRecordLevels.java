package dev.odradek.metadata;

import static dev.odradek.metadata.MetadataVersion.MINIMUM;
import static dev.odradek.metadata.MetadataVersion.V3_4_IV0;
import static dev.odradek.metadata.MetadataVersion.V3_5_IV2;
import static dev.odradek.metadata.MetadataVersion.V3_6_IV1;
import static dev.odradek.metadata.MetadataVersion.V3_6_IV2;
import static dev.odradek.metadata.MetadataVersion.V3_7_IV0;
import static dev.odradek.metadata.MetadataVersion.V3_7_IV2;
import static dev.odradek.metadata.MetadataVersion.V4_0_IV1;
import static dev.odradek.metadata.MetadataVersion.V4_3_IV0;
import static dev.odradek.metadata.MetadataVersion.V4_4_IV1;
import static dev.odradek.metadata.MetadataVersion.V4_4_IV2;

import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.AbortTransactionRecord;
import dev.odradek.wire.metadata.AccessControlEntryRecord;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.ClearElrRecord;
import dev.odradek.wire.metadata.ClientQuotaRecord;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.FenceBrokerRecord;
import dev.odradek.wire.metadata.NoOpRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.ProducerIdsRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.RegisterControllerRecord;
import dev.odradek.wire.metadata.RemoveAccessControlEntryRecord;
import dev.odradek.wire.metadata.RemoveDelegationTokenRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.RemoveUserScramCredentialRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.metadata.UnfenceBrokerRecord;
import dev.odradek.wire.metadata.UnregisterBrokerRecord;
import dev.odradek.wire.metadata.UnregisterControllerRecord;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import dev.odradek.wire.metadata.ZkMigrationStateRecord;
import java.util.List;

/// The `metadata.version` from which each record may be written. A node that cannot read a
/// committed record stops, and so does every restart of it, so the controller checks each batch
/// before it appends it. Snapshots are not checked: they hold what the log held, in the record
/// versions of the current level, and must keep a network ACL that an earlier release stored.
public final class MetadataRecordLevels {
    private MetadataRecordLevels() {}

    /// Checks that every node that can run at the cluster's level can read a batch. If the batch
    /// sets `metadata.version`, the new level applies to all of it.
    ///
    /// @param current the level before the batch
    /// @throws IllegalStateException if a record needs a higher level
    public static void check(List<VersionedRecord> batch, MetadataVersion current) {
        Short changed = Feature.levelsIn(batch).get(MetadataVersion.FEATURE_NAME);
        MetadataVersion level =
                changed == null ? current : MetadataVersion.ofLevel(changed).orElse(current);
        for (VersionedRecord record : batch) {
            MetadataVersion required = requiredBy(record);
            if (!level.isAtLeast(required)) {
                throw new IllegalStateException(
                        "Version %d of %s requires metadata.version %s, but the cluster is at %s"
                                .formatted(
                                        record.version(),
                                        record.message().getClass().getSimpleName(),
                                        required,
                                        level));
            }
        }
    }

    /// Returns the lowest level at which the record may be written.
    ///
    /// @throws IllegalStateException if the type or version has no entry yet
    static MetadataVersion requiredBy(VersionedRecord record) {
        // Older nodes compare the host as text, so they would ignore a DENY entry for a network.
        if (record.message() instanceof AccessControlEntryRecord acl && acl.host().contains("/")) {
            return V4_4_IV1;
        }
        List<MetadataVersion> levels = levelsByVersion(record.message().apiKey());
        if (record.version() >= levels.size()) {
            throw new IllegalStateException(
                    "No metadata.version is known for version %d of %s"
                            .formatted(
                                    record.version(), record.message().getClass().getSimpleName()));
        }
        return levels.get(record.version());
    }

    private static List<MetadataVersion> levelsByVersion(short type) {
        return switch (type) {
            case RegisterBrokerRecord.API_KEY ->
                    List.of(MINIMUM, MINIMUM, V3_4_IV0, V3_7_IV2, V4_3_IV0);
            case BrokerRegistrationChangeRecord.API_KEY ->
                    List.of(MINIMUM, MINIMUM, V3_7_IV2, V4_3_IV0);
            case PartitionRecord.API_KEY, PartitionChangeRecord.API_KEY ->
                    List.of(MINIMUM, V3_7_IV2, V4_0_IV1);
            case AccessControlEntryRecord.API_KEY,
                    ClientQuotaRecord.API_KEY,
                    ConfigRecord.API_KEY,
                    FeatureLevelRecord.API_KEY,
                    FenceBrokerRecord.API_KEY,
                    NoOpRecord.API_KEY,
                    ProducerIdsRecord.API_KEY,
                    RemoveAccessControlEntryRecord.API_KEY,
                    RemoveTopicRecord.API_KEY,
                    TopicRecord.API_KEY,
                    UnfenceBrokerRecord.API_KEY,
                    UnregisterBrokerRecord.API_KEY ->
                    List.of(MINIMUM);
            case ZkMigrationStateRecord.API_KEY -> List.of(V3_4_IV0);
            case UserScramCredentialRecord.API_KEY, RemoveUserScramCredentialRecord.API_KEY ->
                    List.of(V3_5_IV2);
            case BeginTransactionRecord.API_KEY,
                    EndTransactionRecord.API_KEY,
                    AbortTransactionRecord.API_KEY ->
                    List.of(V3_6_IV1);
            case DelegationTokenRecord.API_KEY, RemoveDelegationTokenRecord.API_KEY ->
                    List.of(V3_6_IV2);
            case RegisterControllerRecord.API_KEY -> List.of(V3_7_IV0);
            case ClearElrRecord.API_KEY -> List.of(V4_0_IV1);
            case UnregisterControllerRecord.API_KEY -> List.of(V4_4_IV2);
            default -> List.of();
        };
    }
}
