package dev.odradek.controller;

import dev.odradek.controller.config.ConfigControl;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import dev.odradek.metadata.ZkMigration;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.AbortTransactionRecord;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The records that a controller writes first when it becomes active. Source: Kafka 4.3.1
/// ActivationRecordsGenerator.
final class Activation {
    private Activation() {}

    /// @param bootstrap the records written by formatting; if empty, the defaults of a new cluster
    ///   at the latest production version apply
    /// @param transactionOpen whether the log ends inside a metadata transaction
    /// @throws IllegalStateException if the log is empty and `bootstrap` sets a feature level that
    ///   is not `supported`, or if a migration from ZooKeeper is in progress
    static List<VersionedRecord> records(
            ClusterView view,
            List<VersionedRecord> bootstrap,
            Map<String, VersionRange> supported,
            boolean transactionOpen) {
        if (ZkMigration.isInProgress(view.image())) {
            throw new IllegalStateException("Cannot lead this cluster: " + ZkMigration.UNFINISHED);
        }
        var records = new ArrayList<VersionedRecord>();
        if (transactionOpen) {
            records.add(
                    VersionedRecord.of(
                            new AbortTransactionRecord().reason("Controller failover"), 0));
        }
        if (view.image().features().metadataVersion().isPresent()) {
            return records;
        }
        Map<String, Short> levels = Feature.levelsIn(bootstrap);
        Optional<String> unsupported = Feature.firstUnsupported(levels, supported);
        if (unsupported.isPresent()) {
            throw new IllegalStateException(
                    "Cannot initialize the metadata log: this controller was formatted with "
                            + unsupported.get()
                            + "; format it with an older --release-version");
        }
        var version =
                MetadataVersion.ofLevel(level(levels, MetadataVersion.FEATURE_NAME))
                        .orElse(MetadataVersion.LATEST_PRODUCTION);
        if (version.isMetadataTransactionSupported()) {
            records.add(
                    VersionedRecord.of(new BeginTransactionRecord().name("Bootstrap records"), 0));
        }
        if (level(levels, MetadataVersion.FEATURE_NAME) == 0) {
            records.add(feature(MetadataVersion.FEATURE_NAME, version.level()));
        }
        records.addAll(bootstrap);
        if (level(levels, Feature.ELIGIBLE_LEADER_REPLICAS_VERSION.featureName()) > 0) {
            records.add(
                    ConfigControl.record(
                            ConfigResource.ALL_BROKERS,
                            ConfigControl.MIN_ISR,
                            Integer.toString(view.configs().staticMinInsyncReplicas())));
        }
        if (version.isMetadataTransactionSupported()) {
            records.add(VersionedRecord.of(new EndTransactionRecord(), 0));
        }
        return records;
    }

    private static short level(Map<String, Short> levels, String feature) {
        return levels.getOrDefault(feature, (short) 0);
    }

    private static VersionedRecord feature(String name, short level) {
        return VersionedRecord.of(new FeatureLevelRecord().name(name).featureLevel(level), 0);
    }
}
