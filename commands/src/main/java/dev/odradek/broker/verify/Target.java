package dev.odradek.broker.verify;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LockFile;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A log directory to verify.
///
/// @param partition the name of the only partition directory to verify, or null for all
record Target(Path logDirectory, @Nullable String partition) {
    /// @param arguments properties files, log directories and partition directories
    /// @throws InvalidSettingException if an argument is none of these, or its node is running
    static List<Target> of(List<String> arguments) {
        List<Target> targets =
                arguments.stream()
                        .map(each -> LocalPath.of(each, "path").toAbsolutePath().normalize())
                        .flatMap(path ->
                                Files.isRegularFile(path)
                                        ? ofNode(path)
                                        : Stream.of(ofDirectory(path)))
                        .distinct()
                        .toList();
        targets.forEach(Target::checkStopped);
        return targets;
    }

    private static Stream<Target> ofNode(Path properties) {
        try (var plugins = new Plugins()) {
            BrokerConfig config =
                    BrokerConfig.ofTool(
                            ServerProperties.read(
                                    properties, List.of(), System.getenv(), plugins::valueSource));
            return Stream.concat(
                            config.isBroker() ? config.logDirs().stream() : Stream.empty(),
                            Stream.of(config.metadataLogDir()))
                    .map(each -> new Target(each.toAbsolutePath().normalize(), null));
        }
    }

    private static Target ofDirectory(Path directory) {
        List<String> names;
        try (Stream<Path> files = Files.list(directory)) {
            names = files.map(each -> String.valueOf(each.getFileName())).toList();
        } catch (IOException e) {
            throw new InvalidSettingException(
                    e instanceof NoSuchFileException
                            ? directory + " does not exist"
                            : "Failed to list " + directory + ": " + e);
        }
        String name = String.valueOf(directory.getFileName());
        if (PartitionDirectoryName.parse(name) instanceof PartitionDirectoryName parsed
                && parsed.purpose() == PartitionDirectoryName.Purpose.CURRENT
                && names.stream().anyMatch(each -> SegmentFiles.parse(each) != null)) {
            return new Target(Objects.requireNonNull(directory.getParent()), name);
        }
        if (!names.contains(MetaProperties.FILE_NAME)) {
            throw new InvalidSettingException(
                    directory
                            + " has neither meta.properties nor the segments of a partition in use. Give a directory of log.dirs, or server.properties");
        }
        return new Target(directory, null);
    }

    boolean includes(String partitionDirectory) {
        return partition == null || partition.equals(partitionDirectory);
    }

    /// The files of a running node change, and would look damaged.
    private void checkStopped() {
        if (isLocked()) {
            throw new InvalidSettingException(
                    logDirectory
                            + " is in use. Stop its node first, or verify a snapshot of the directory. A running Odradek node scrubs its logs itself");
        }
    }

    private boolean isLocked() {
        try (FileChannel lock = FileChannel.open(logDirectory.resolve(LockFile.NAME))) {
            return lock.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException _) {
            return true;
        } catch (IOException _) {
            // No node has locked a missing file. An unreadable directory shows in the report.
            return false;
        }
    }
}
