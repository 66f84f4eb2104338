package dev.odradek.broker.storage;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.net.IpAddresses;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The `meta.properties` of a node's directories. Source: Kafka MetaPropertiesEnsemble,
/// KafkaRaftServer.
///
/// @param formatted the properties of each formatted directory
/// @param empty the directories without `meta.properties`, in their original order
/// @param failed the directories whose file cannot be read, with the reason for each
public record NodeDirectories(
        Map<Path, MetaProperties> formatted, List<Path> empty, Map<Path, String> failed) {
    static final String METADATA_PARTITION = "__cluster_metadata-0";

    public NodeDirectories {
        formatted = new TreeMap<>(formatted);
        empty = List.copyOf(empty);
        failed = new TreeMap<>(failed);
    }

    /// Returns the directories of a node: its log directories and its metadata directory.
    public static List<Path> of(BrokerConfig config) {
        var directories = new TreeSet<>(config.logDirs());
        directories.add(config.metadataLogDir());
        return List.copyOf(directories);
    }

    /// Reads the `meta.properties` of each directory.
    public static NodeDirectories load(Disk disk, List<Path> directories) {
        Map<Path, MetaProperties> formatted = new TreeMap<>();
        List<Path> empty = new ArrayList<>();
        Map<Path, String> failed = new TreeMap<>();
        for (Path directory : directories) {
            try {
                MetaProperties properties = MetaProperties.read(disk, directory);
                if (properties != null) {
                    formatted.put(directory, properties);
                } else {
                    // An inaccessible file appears to be missing. Listing the directory reveals the
                    // permission error.
                    disk.list(directory);
                    empty.add(directory);
                }
            } catch (NoSuchFileException _) {
                empty.add(directory);
            } catch (NotDirectoryException _) {
                failed.put(directory, "it is not a directory; correct log.dirs");
            } catch (AccessDeniedException e) {
                failed.put(
                        directory,
                        "permission denied on "
                                + e.getFile()
                                + "; grant read and write access to the user that runs this"
                                + " node");
            } catch (CorruptCheckpointException e) {
                failed.put(directory, e.getMessage());
            } catch (IOException e) {
                failed.put(directory, "failed to read " + directory + ": " + e);
            }
        }
        return new NodeDirectories(formatted, empty, failed);
    }

    /// Returns the cluster ID of the first formatted directory that has one, or null if none does.
    public @Nullable String clusterId() {
        for (MetaProperties properties : formatted.values()) {
            if (properties.clusterId() != null) {
                return properties.clusterId();
            }
        }
        return null;
    }

    /// Returns the [#clusterId()], which is never null for an instance from [#open].
    public String requireClusterId() {
        String id = clusterId();
        if (id == null) {
            throw new StorageException("No directory has a cluster ID");
        }
        return id;
    }

    /// Returns the directory ID of a usable directory, which is never null for an instance from
    /// [#open].
    public Uuid requireId(Path directory) {
        MetaProperties properties = formatted.get(directory);
        if (properties == null || properties.directoryId() == null) {
            throw new StorageException("Directory " + directory + " has no directory ID");
        }
        return properties.directoryId();
    }

    /// Checks that all directories belong to this node and to one cluster.
    ///
    /// @param clusterId the expected cluster ID; null if the directories only have to agree with
    ///   each other
    /// @throws StorageException with a one-line message that names the file, the values and the fix
    void requireOneOwner(@Nullable String clusterId, int nodeId) {
        checkOwner(clusterId, nodeId, NodeDirectories::reject);
    }

    private static void reject(String problem) {
        throw new StorageException(problem);
    }

    private void checkOwner(@Nullable String clusterId, int nodeId, Consumer<String> problems) {
        String expected = clusterId == null ? clusterId() : clusterId;
        Map<Uuid, Path> owners = new HashMap<>();
        formatted.forEach((directory, properties) -> {
            Path file = directory.resolve(MetaProperties.FILE_NAME);
            if (properties.clusterId() != null && !properties.clusterId().equals(expected)) {
                problems.accept(
                        "Invalid cluster.id: "
                                + file
                                + " has cluster.id="
                                + properties.clusterId()
                                + ", expected "
                                + expected
                                + ": mount the correct directory, or remove this one from"
                                + " log.dirs");
            }
            if (properties.nodeId() >= 0 && properties.nodeId() != nodeId) {
                problems.accept(
                        file
                                + " has node.id="
                                + properties.nodeId()
                                + ", but the configuration has node.id="
                                + nodeId
                                + ": set node.id="
                                + properties.nodeId()
                                + ", or use another directory");
            }
            checkUniqueId(directory, properties, owners, problems);
        });
    }

    private static void checkUniqueId(
            Path directory,
            MetaProperties properties,
            Map<Uuid, Path> owners,
            Consumer<String> problems) {
        Uuid id = properties.directoryId();
        if (id == null) {
            return;
        }
        if (DirectoryId.isReserved(id)) {
            problems.accept(
                    directory.resolve(MetaProperties.FILE_NAME)
                            + " has the reserved directory.id="
                            + id);
        }
        Path other = owners.putIfAbsent(id, directory);
        if (other != null) {
            problems.accept(
                    directory
                            + " and "
                            + other
                            + " have the same directory.id="
                            + id
                            + ": one is a copy of the other; remove the copy from log.dirs");
        }
    }

    /// Checks the directories of a starting node, and assigns an ID to those that an old release
    /// formatted without one.
    ///
    /// An unreadable directory is returned as failed, for the caller to take offline, unless it is
    /// the metadata directory.
    ///
    /// @param formatCommand the command that formats this node's directories, without the cluster
    ///   ID
    /// @return the properties of every usable directory, including directory IDs
    /// @throws StorageException with a one-line message, if the node must not start
    public static NodeDirectories open(Disk disk, BrokerConfig config, String formatCommand)
            throws IOException {
        NodeDirectories found = check(disk, config, formatCommand, NodeDirectories::reject);
        Map<Path, MetaProperties> complete = new TreeMap<>();
        for (Map.Entry<Path, MetaProperties> entry : found.formatted.entrySet()) {
            complete.put(entry.getKey(), withId(disk, entry.getKey(), entry.getValue()));
        }
        return new NodeDirectories(complete, List.of(), found.failed);
    }

    /// Performs the checks of [#open], without writing.
    ///
    /// @param problems receives a one-line message for each reason why the node must not start
    public static NodeDirectories check(
            Disk disk, BrokerConfig config, String formatCommand, Consumer<String> problems) {
        NodeDirectories found = load(disk, of(config));
        Path metadata = config.metadataLogDir();
        String failure = found.failed.get(metadata);
        if (failure != null) {
            problems.accept("The metadata directory " + metadata + " cannot be used: " + failure);
        }
        ZooKeeperChecks.requireKraftDirectories(disk, config, found.formatted);
        if (!found.empty.isEmpty()) {
            problems.accept(found.notFormattedMessage(config, formatCommand));
        }
        MetaProperties metadataProperties = found.formatted.get(metadata);
        found.checkOwner(
                metadataProperties == null ? null : metadataProperties.clusterId(),
                config.nodeId(),
                problems);
        found.formatted.forEach((directory, properties) -> {
            if (!directory.equals(metadata) && disk.exists(directory.resolve(METADATA_PARTITION))) {
                problems.accept(
                        directory.resolve(METADATA_PARTITION)
                                + " is not in the metadata directory "
                                + metadata
                                + ": set metadata.log.dir="
                                + directory);
            }
            if (properties.clusterId() == null || properties.nodeId() < 0) {
                problems.accept(
                        directory.resolve(MetaProperties.FILE_NAME)
                                + " lacks cluster.id or node.id: it belongs to a cluster that ran"
                                + " with ZooKeeper");
            }
        });
        return found;
    }

    private static MetaProperties withId(Disk disk, Path directory, MetaProperties properties)
            throws IOException {
        if (properties.directoryId() != null) {
            return properties;
        }
        var complete =
                new MetaProperties(
                        properties.version(),
                        properties.clusterId(),
                        properties.nodeId(),
                        DirectoryIds.random());
        complete.write(disk, directory);
        return complete;
    }

    /// Returns the error message for an unformatted directory, including the command that formats
    /// it. If other nodes are configured, the command contains neither `--standalone` nor a new
    /// cluster ID, because the node would then form a cluster of its own.
    private String notFormattedMessage(BrokerConfig config, String formatCommand) {
        String clusterId = clusterId();
        boolean isNewSingleNode =
                clusterId == null
                        && config.isController()
                        && config.voters().size() <= 1
                        && config.bootstrapControllers().size() <= 1
                        && config.bootstrapControllers().stream()
                                .allMatch(address -> mayBeOwn(address, config));
        var command = new StringBuilder(formatCommand);
        if (config.isController() && config.voters().isEmpty()) {
            command.append(isNewSingleNode ? " --standalone" : " --no-initial-controllers");
        }
        if (!formatted.isEmpty()) {
            command.append(" --ignore-formatted");
        }
        command.append(" -t ")
                .append(
                        isNewSingleNode
                                ? DirectoryIds.random()
                                : Objects.requireNonNullElse(clusterId, "<cluster ID>"));
        return "Log directory "
                + empty.getFirst()
                + " is not formatted: no "
                + MetaProperties.FILE_NAME
                + " found. If a volume is missing there, mount it"
                + (clusterId != null || isNewSingleNode ? "; otherwise" : newClusterAdvice(config))
                + " run: "
                + command;
    }

    private static String newClusterAdvice(BrokerConfig config) {
        return ". For a new cluster, follow docs/operating/cluster.md: all nodes need the same ID from kafka-storage.sh random-uuid"
                + (config.voters().isEmpty()
                        ? ", and the controllers the same --initial-controllers (a single one: --standalone)"
                        : "")
                + ". To join an existing cluster,";
    }

    /// A controller that names another one must not be advised to form a quorum of its own.
    private static boolean mayBeOwn(HostPort address, BrokerConfig config) {
        boolean isLoopback = IpAddresses.isLoopback(address.host());
        return config.listeners().advertisedController().stream()
                .anyMatch(own ->
                        own.port() == address.port()
                                && (isLoopback
                                        || (own.host() instanceof String host
                                                && IpAddresses.isSameHost(address.host(), host))));
    }
}
