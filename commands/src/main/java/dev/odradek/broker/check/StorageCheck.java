package dev.odradek.broker.check;

import dev.odradek.base.disk.DryRunDisk;
import dev.odradek.broker.Installation;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LockFile;
import dev.odradek.log.node.LogDirectoryException;
import dev.odradek.metadata.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the node's directories in ways that a [Rehearsal] cannot: all of them at once, against
/// the locks of other processes, and against what the cluster will require of the node.
final class StorageCheck {
    private final BrokerConfig config;
    private final HostProcesses host;
    private final Findings findings;

    StorageCheck(BrokerConfig config, HostProcesses host, Findings findings) {
        this.config = config;
        this.host = host;
        this.findings = findings;
    }

    NodeDirectories checkDirectories(Path properties) {
        NodeDirectories directories =
                NodeDirectories.check(
                        new DryRunDisk(_ -> false, _ -> false),
                        config,
                        Installation.formatCommand(properties),
                        problem -> findings.problem(Area.STORAGE, problem));
        directories.formatted().keySet().forEach(this::checkOwner);
        return directories;
    }

    private void checkOwner(Path directory) {
        String user = System.getProperty("user.name");
        try {
            String owner = Files.getOwner(directory.resolve(MetaProperties.FILE_NAME)).getName();
            if (user.equals("root") && !owner.equals(user)) {
                findings.unchecked(
                        Area.STORAGE,
                        "The permissions of user %s, who owns the data; run the check and the node as that user"
                                .formatted(owner));
            }
        } catch (IOException e) {
            findings.unchecked(Area.STORAGE, "The owner of " + directory + ": " + e);
        }
    }

    void checkLocks() {
        var disk = new DryRunDisk(_ -> true, _ -> true);
        for (Path directory :
                config.isBroker() ? NodeDirectories.of(config) : List.of(config.metadataLogDir())) {
            switch (host.lockHolder(directory)) {
                case HostProcesses.Holder.None _, HostProcesses.Holder.ThisNode _ -> {}
                case HostProcesses.Holder.Unknown _ ->
                        findings.unchecked(
                                Area.STORAGE,
                                "Whether the process that locks "
                                        + directory
                                        + " is the node to be replaced");
                case HostProcesses.Holder.Other(String process) -> {
                    String setting =
                            config.logDirs().contains(directory) ? "log.dirs" : "metadata.log.dir";
                    try {
                        var _ = LockFile.acquire(disk, directory, setting);
                    } catch (LogDirectoryException e) {
                        findings.problem(
                                Area.STORAGE, e.getMessage() + " (held by " + process + ")");
                    }
                }
            }
        }
    }

    /// Replays the node's copy of the metadata log, as the node does once it has joined the quorum.
    ///
    /// @return null if that fails
    @Nullable ClusterImage checkMetadata(Rehearsal rehearsal) {
        findings.unchecked(Area.STORAGE, "The records in the partitions' logs");
        try {
            ClusterImage image = rehearsal.readMetadata(config);
            // The controller compares the feature levels only when a broker registers.
            if (config.isBroker()) {
                ClusterCheck.checkFeatures(config, image.features().finalizedLevels(), findings);
            }
            return image;
        } catch (IOException | RuntimeException e) {
            findings.problem(Area.STORAGE, e);
            return null;
        }
    }
}
