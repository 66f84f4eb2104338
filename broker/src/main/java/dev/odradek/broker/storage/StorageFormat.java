package dev.odradek.broker.storage;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the directories of a node. Source: Kafka Formatter.
///
/// In each directory, `meta.properties` is written last, so a directory that a crash left
/// incomplete counts as unformatted and is formatted again. The metadata directory comes first, so
/// a format that is completed with `--ignore-formatted` keeps the features and users of the first
/// attempt.
public final class StorageFormat {
    private final Disk disk;
    private final Clock clock;
    private final PrintStream out;

    /// @param out receives one line for each directory
    public StorageFormat(Disk disk, Clock clock, PrintStream out) {
        this.disk = disk;
        this.clock = clock;
        this.out = out;
    }

    /// The parameters of a format operation.
    ///
    /// @param clusterId the cluster ID
    /// @param voters the initial voters; null if they are static or discovered later
    /// @param ignoreFormatted whether to skip formatted directories instead of failing
    record Plan(
            BrokerConfig config,
            String clusterId,
            FeatureLevels features,
            List<UserScramCredentialRecord> credentials,
            @Nullable VoterSet voters,
            boolean ignoreFormatted) {
        Plan {
            credentials = List.copyOf(credentials);
        }
    }

    /// Formats a node as the only voter of a cluster with a new ID. Does nothing if any of its
    /// directories is formatted or unusable.
    ///
    /// @throws StorageException with a one-line message, if formatting fails
    public void quickStart(BrokerConfig config) throws IOException {
        NodeDirectories found = NodeDirectories.load(disk, NodeDirectories.of(config));
        if (isNew(found)) {
            formatNewCluster(config, DirectoryIds.random().toString());
        }
    }

    /// Formats a node of a new cluster. The voters are those in its settings, or only this node if
    /// the settings name none.
    ///
    /// @throws StorageException with a one-line message, if formatting fails
    public void formatNewCluster(BrokerConfig config, String clusterId) throws IOException {
        boolean alone = config.voters().isEmpty();
        run(
                new Plan(
                        config,
                        clusterId,
                        FeatureLevels.of(null, Map.of(), alone, false),
                        List.of(),
                        alone ? InitialVoters.standalone(config) : null,
                        false));
    }

    /// Formats a node of a cluster whose voters are in its settings. Does nothing if any of its
    /// directories is formatted or unusable.
    ///
    /// @throws StorageException with a one-line message, if formatting fails or a directory belongs
    ///   to another cluster
    public void forCluster(BrokerConfig config, String clusterId) throws IOException {
        NodeDirectories found = NodeDirectories.load(disk, NodeDirectories.of(config));
        found.requireOneOwner(clusterId, config.nodeId());
        if (!isNew(found)) {
            return;
        }
        boolean dynamicVoters = config.voters().isEmpty();
        if (dynamicVoters && config.isController()) {
            throw new StorageException(
                    "Cannot format "
                            + found.empty().getFirst()
                            + ", because controller.quorum.voters does not name the initial"
                            + " voters: set it, or format with kafka-storage.sh");
        }
        boolean unstable = config.get(NodeSettings.UNSTABLE_FEATURE_VERSIONS_ENABLE);
        run(
                new Plan(
                        config,
                        clusterId,
                        FeatureLevels.of(null, Map.of(), dynamicVoters, unstable),
                        List.of(),
                        null,
                        false));
    }

    private boolean isNew(NodeDirectories found) throws IOException {
        if (!found.formatted().isEmpty() || !found.failed().isEmpty()) {
            return false;
        }
        for (Path directory : found.empty()) {
            requireEmpty(directory);
        }
        return true;
    }

    /// Rejects a directory that contains data but no `meta.properties`, because that file must have
    /// been lost. The leftovers of an interrupted format are allowed.
    private void requireEmpty(Path directory) throws IOException {
        if (!disk.exists(directory)) {
            return;
        }
        for (String name : disk.list(directory)) {
            boolean isFormatLeftover =
                    name.startsWith(BootstrapFile.NAME)
                            || name.startsWith(MetaProperties.FILE_NAME)
                            || name.equals(NodeDirectories.METADATA_PARTITION);
            if (!isFormatLeftover && !name.equals("lost+found")) {
                throw new StorageException(
                        directory
                                + " is not empty (it contains "
                                + name
                                + ") and has no "
                                + MetaProperties.FILE_NAME
                                + ": move the directory away to start a new cluster, or restore"
                                + " that file");
            }
        }
    }

    /// @throws StorageException with a one-line message, if the directories cannot be formatted as
    ///   planned
    void run(Plan plan) throws IOException {
        if (!plan.credentials().isEmpty()
                && !plan.features().metadataVersion().isScramSupported()) {
            throw new StorageException(
                    "SCRAM is only supported in metadata.version "
                            + MetadataVersion.V3_5_IV2
                            + " or later.");
        }
        NodeDirectories found = NodeDirectories.load(disk, NodeDirectories.of(plan.config()));
        found.requireOneOwner(plan.clusterId(), plan.config().nodeId());
        if (!found.formatted().isEmpty() && !plan.ignoreFormatted()) {
            throw new StorageException(
                    "Log directory "
                            + found.formatted().keySet().iterator().next()
                            + " is already formatted. Use --ignore-formatted to ignore this"
                            + " directory and format the others.");
        }
        found.failed()
                .keySet()
                .forEach(directory ->
                        out.println(
                                "I/O error trying to read log directory "
                                        + directory
                                        + ". Ignoring..."));
        if (found.empty().isEmpty()) {
            if (found.formatted().isEmpty()) {
                throw new StorageException("No available log directories to format.");
            }
            out.println("All of the log directories are already formatted.");
            return;
        }
        List<VersionedRecord> records = records(plan);
        out.println("Bootstrap metadata: " + describe(plan));
        Path metadata = plan.config().metadataLogDir();
        List<Path> directories = new ArrayList<>(found.empty());
        if (directories.remove(metadata)) {
            requireUsersKept(plan, metadata);
            directories.addFirst(metadata);
        }
        for (Path directory : directories) {
            format(plan, directory, records);
        }
    }

    /// Rejects a format without users after an interrupted one that had some. Otherwise an
    /// automatic format, or the command that a failed start suggests, would create a cluster that
    /// nobody can authenticate to.
    private void requireUsersKept(Plan plan, Path metadata) throws IOException {
        if (plan.config().isController()
                && plan.credentials().isEmpty()
                && new InitialMetadata(disk, metadata).hasUsersOfInterruptedFormat()) {
            throw new StorageException(
                    metadata
                            + " has no "
                            + MetaProperties.FILE_NAME
                            + ", but has the SCRAM users of an interrupted format: repeat kafka-storage.sh format with its"
                            + " --add-scram options, or empty the directory to format without users");
        }
    }

    private void format(Plan plan, Path directory, List<VersionedRecord> records)
            throws IOException {
        boolean isMetadata = directory.equals(plan.config().metadataLogDir());
        VoterSet voters = isMetadata ? plan.voters() : null;
        VoterNode self = voters == null ? null : voters.get(plan.config().nodeId());
        out.println(
                "Formatting "
                        + kind(isMetadata, voters, self)
                        + " "
                        + directory
                        + " with metadata.version "
                        + plan.features().metadataVersion()
                        + ".");
        try {
            disk.createDirectories(directory);
            if (isMetadata && plan.config().isController()) {
                new InitialMetadata(disk, directory)
                        .write(plan.features(), records, voters, clock.wallMs());
            }
            Uuid id = self == null ? DirectoryIds.random() : self.key().directoryId();
            MetaProperties.of(plan.clusterId(), plan.config().nodeId(), id).write(disk, directory);
        } catch (AccessDeniedException _) {
            throw new StorageException(
                    "Cannot format "
                            + directory
                            + ": permission denied; grant write access to the user that runs"
                            + " this node");
        } catch (IOException e) {
            throw new StorageException("Cannot format " + directory + ": " + e);
        }
    }

    private static String kind(
            boolean isMetadata, @Nullable VoterSet voters, @Nullable VoterNode self) {
        if (!isMetadata) {
            return "data directory";
        }
        if (voters == null) {
            return "metadata directory";
        }
        return self == null ? "dynamic metadata directory" : "dynamic metadata voter directory";
    }

    /// Returns the bootstrap records. Disabled features get no record, and neither does
    /// `kraft.version`, which is stored in control records.
    private static List<VersionedRecord> records(Plan plan) {
        List<VersionedRecord> records = new ArrayList<>();
        records.add(
                feature(MetadataVersion.FEATURE_NAME, plan.features().metadataVersion().level()));
        recordedLevels(plan).forEach((name, level) -> records.add(feature(name, level)));
        plan.credentials().forEach(credential -> records.add(VersionedRecord.of(credential, 0)));
        return records;
    }

    private static Map<String, Short> recordedLevels(Plan plan) {
        Map<String, Short> levels = new TreeMap<>(plan.features().levels());
        levels.remove(MetadataVersion.FEATURE_NAME);
        levels.remove(Feature.KRAFT_VERSION.featureName());
        levels.values().removeIf(level -> level == 0);
        return levels;
    }

    private static VersionedRecord feature(String name, short level) {
        return VersionedRecord.of(new FeatureLevelRecord().name(name).featureLevel(level), 0);
    }

    private static String describe(Plan plan) {
        MetadataVersion version = plan.features().metadataVersion();
        String features =
                recordedLevels(plan).entrySet().stream()
                        .map(entry -> ", " + entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining());
        String credentials =
                plan.credentials().stream()
                        .map(credential -> ", SCRAM credential of " + credential.name())
                        .collect(Collectors.joining());
        return MetadataVersion.FEATURE_NAME
                + "="
                + version.level()
                + " ("
                + version
                + ")"
                + features
                + credentials;
    }
}
