package dev.odradek.broker.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.raft.store.BootstrapFile;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Verifies the files of a log directory itself, and finds its logs.
final class DirectoryVerifier {
    private final Disk disk;
    private final Path directory;
    private final VerifyFindings findings;
    private final Map<OffsetCheckpoint, Map<TopicPartition, Long>> checkpoints =
            new EnumMap<>(OffsetCheckpoint.class);
    private final Map<TopicPartition, LogSummary> summaries;
    private final boolean isClean;
    private final boolean hasPageCache;

    DirectoryVerifier(Disk disk, Path directory, VerifyFindings findings) {
        this.disk = disk;
        this.directory = directory;
        this.findings = findings;
        this.isClean = CleanShutdownMarker.exists(disk, directory);
        this.hasPageCache =
                Boolean.TRUE.equals(
                        findings.read(
                                directory,
                                Kind.NOTE,
                                () -> PageCacheMark.isValid(disk, directory)));
        findings.read(
                directory.resolve(MetaProperties.FILE_NAME),
                Kind.DAMAGE,
                () -> MetaProperties.read(disk, directory));
        findings.read(
                directory.resolve(BootstrapFile.NAME),
                Kind.DAMAGE,
                () -> BootstrapFile.read(disk, directory));
        for (OffsetCheckpoint each : OffsetCheckpoint.values()) {
            var offsets =
                    findings.read(
                            directory.resolve(each.fileName()),
                            Kind.DAMAGE,
                            () -> each.readWithJournal(disk, directory));
            checkpoints.put(each, Objects.requireNonNullElse(offsets, Map.of()));
        }
        this.summaries =
                Objects.requireNonNullElse(
                        findings.read(
                                directory, Kind.NOTE, () -> LogManifest.read(disk, directory)),
                        Map.of());
    }

    /// Returns the logs that are in use, and reports those that are missing.
    ///
    /// @param isSelected accepts the names of the partition directories to verify
    /// @param siblings the log directories of the node, between which operators move partitions
    List<LogVerifier> logs(Predicate<String> isSelected, List<Path> siblings) {
        List<String> names = findings.read(directory, Kind.DAMAGE, () -> disk.list(directory));
        if (names == null) {
            return List.of();
        }
        var missing = new TreeMap<>(checkpoint(OffsetCheckpoint.RECOVERY_POINT));
        var logs = new ArrayList<LogVerifier>();
        for (String name : names) {
            Path path = directory.resolve(name);
            if (PartitionDirectoryName.parse(name) instanceof PartitionDirectoryName parsed
                    && disk.isDirectory(path)) {
                missing.remove(parsed.partition());
                if (parsed.purpose() == Purpose.CURRENT && isSelected.test(name)) {
                    logs.add(verifierOf(path, parsed.partition()));
                }
            }
        }
        missing.forEach((partition, offset) -> {
            String name = PartitionDirectoryName.name(partition);
            if (offset > 0
                    && isSelected.test(name)
                    && siblings.stream().noneMatch(each -> disk.isDirectory(each.resolve(name)))) {
                findings.of(partition)
                        .add(
                                isClean ? Kind.DAMAGE : Kind.NOTE,
                                directory.resolve(name),
                                "is missing, although a checkpoint lists it with offset " + offset);
            }
        });
        return logs;
    }

    private LogVerifier verifierOf(Path path, TopicPartition partition) {
        VerifyFindings own = findings.of(partition);
        RecordedState state =
                MetadataFiles.isMetadataLog(partition)
                        ? new MetadataFiles(disk, path, own).verify()
                        : new RecordedState(
                                isClean,
                                hasPageCache,
                                checkpoint(OffsetCheckpoint.RECOVERY_POINT)
                                        .getOrDefault(partition, 0L),
                                checkpoint(OffsetCheckpoint.LOG_START).getOrDefault(partition, 0L),
                                checkpoint(OffsetCheckpoint.CLEANER).containsKey(partition),
                                summaries.get(partition));
        return new LogVerifier(disk, path, state, own);
    }

    private Map<TopicPartition, Long> checkpoint(OffsetCheckpoint kind) {
        return Objects.requireNonNull(checkpoints.get(kind));
    }
}
