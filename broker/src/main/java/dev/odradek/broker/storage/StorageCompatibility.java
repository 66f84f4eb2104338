package dev.odradek.broker.storage;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.log.node.TieredLog;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.raft.store.MetadataStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rejects directories that this release cannot serve. Runs before the node joins the quorum or
/// loads a log, and writes nothing, so that Apache Kafka can still use the directories. A rejected
/// startup thus needs no cleanup, at the cost of an extra pass over the metadata log.
public final class StorageCompatibility {
    private static final Logger log = LoggerFactory.getLogger(StorageCompatibility.class);

    private StorageCompatibility() {}

    /// Checks that this release supports the node's metadata and logs.
    ///
    /// @param soleVoter whether this node is the only voter. If it is not, its copy of the metadata
    ///   may be outdated, so the feature levels are left to the controller to check at
    ///   registration.
    /// @throws StorageException if the node must not start
    /// @throws dev.odradek.raft.store.MetadataFileException if the metadata log cannot be read
    public static void check(BrokerConfig config, MetadataStore store, boolean soleVoter)
            throws IOException {
        MetadataOutline outline = MetadataOutline.read(store);
        ZooKeeperChecks.requireNoMigration(config, outline);
        Map<String, VersionRange> supported =
                Feature.supported(config.get(NodeSettings.UNSTABLE_FEATURE_VERSIONS_ENABLE));
        Short level = outline.features().get(MetadataVersion.FEATURE_NAME);
        if (level == null) {
            if (soleVoter) {
                checkFormat(store.disk(), config.metadataLogDir(), supported);
            }
        } else if (MetadataVersion.ofLevel(level).isEmpty()) {
            checkFeatures(store, Map.of(MetadataVersion.FEATURE_NAME, level), supported);
        } else if (soleVoter && config.isBroker()) {
            checkFeatures(store, outline.features(), supported);
        }
        if (config.isBroker()
                && !config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
            requireLocalLogs(store.disk(), config, outline);
        }
    }

    private static void checkFormat(Disk disk, Path directory, Map<String, VersionRange> supported)
            throws IOException {
        Map<String, Short> levels = Feature.levelsIn(BootstrapFile.initialRecords(disk, directory));
        Optional<String> unsupported = Feature.firstUnsupported(levels, supported);
        if (unsupported.isPresent()) {
            throw new StorageException(
                    directory
                            + " was formatted with "
                            + unsupported.get()
                            + " and has no metadata yet: start the Apache Kafka release that"
                            + " formatted it, or empty it and format it with this release");
        }
    }

    private static void checkFeatures(
            MetadataStore store, Map<String, Short> levels, Map<String, VersionRange> supported) {
        Optional<String> unsupported = Feature.firstUnsupported(levels, supported);
        if (unsupported.isPresent()) {
            throw new StorageException(
                    "The cluster in "
                            + store.directory()
                            + " uses "
                            + unsupported.get()
                            + ": start an Apache Kafka release that supports this level. If"
                            + " kafka-features.sh can then change it to a supported one, try again");
        }
    }

    private static void requireLocalLogs(Disk disk, BrokerConfig config, MetadataOutline outline) {
        Predicate<String> tiered;
        if (!outline.tieredTopics().isEmpty()) {
            tiered = outline.tieredTopics()::contains;
        } else if (outline.features().isEmpty() && hasUsedTiering(disk, config)) {
            // The metadata directory is new, so the topic configs are not known yet. Assume that
            // any topic may use tiered storage.
            tiered = _ -> true;
        } else {
            return;
        }
        for (Path directory : config.logDirs()) {
            try {
                TieredLog found = TieredLog.find(disk, directory, tiered);
                if (found != null) {
                    throw tieringRequired(found);
                }
            } catch (IOException e) {
                // Log loading will take the directory offline.
                log.warn(
                        "Failed to search {} for logs that use tiered storage, skipping this"
                                + " check: {}",
                        directory,
                        e.toString());
            }
        }
    }

    private static boolean hasUsedTiering(Disk disk, BrokerConfig config) {
        return config.logDirs().stream()
                .anyMatch(directory ->
                        disk.exists(directory.resolve(TieredLog.INDEX_CACHE))
                                || disk.exists(directory.resolve(TieredLog.CATALOG_SNAPSHOT)));
    }

    private static StorageException tieringRequired(TieredLog found) {
        return new StorageException(
                found.directory()
                        + " has offsets "
                        + found.startOffset()
                        + " to "
                        + (found.localStartOffset() - 1)
                        + " only in remote storage, and would lose them without tiered storage: set"
                        + " remote.log.storage.system.enable=true and the settings of the store on this"
                        + " broker");
    }
}
