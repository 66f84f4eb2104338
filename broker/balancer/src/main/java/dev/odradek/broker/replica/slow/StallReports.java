package dev.odradek.broker.replica.slow;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.balance.report.SlownessReport.StalledDirectory;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Describes the stalled log directories for the controller, without touching a disk.
@OwnedBy("the lifecycle queue")
final class StallReports {
    private final NodeContext node;
    private final LogDirectories logs;
    private final Partitions partitions;
    private List<PartitionId> unreported = List.of();

    StallReports(NodeContext node, LogDirectories logs, Partitions partitions) {
        this.node = node;
        this.logs = logs;
        this.partitions = partitions;
    }

    /// Returns the stalled log directories that are still online.
    List<StalledDirectory> directories() {
        var stalled = new ArrayList<StalledDirectory>();
        for (DiskActivity each : node.stalls().directories()) {
            Path path = each.directory();
            long stalledMs = each.stalledMs();
            if (stalledMs > 0 && !logs.isOffline(path)) {
                stalled.add(
                        new StalledDirectory(
                                path.toString(),
                                Objects.requireNonNullElse(logs.directoryId(path), Uuid.ZERO),
                                Math.clamp(stalledMs, 0, Integer.MAX_VALUE)));
            }
        }
        return stalled;
    }

    /// Returns the next part of the list of partitions that this broker leads in `directories`, or
    /// none if the controller can find them by their directory IDs. The list then starts again,
    /// because a report can be lost.
    List<PartitionId> nextLeaders(List<StalledDirectory> directories) {
        if (directories.isEmpty()
                || node.image()
                        .features()
                        .metadataVersionOrMinimum()
                        .isDirectoryAssignmentSupported()) {
            unreported = List.of();
            return List.of();
        }
        if (unreported.isEmpty()) {
            unreported = leadersIn(directories);
        }
        List<PartitionId> next =
                unreported.subList(0, Math.min(unreported.size(), SlownessReport.LEADERS_MAX));
        unreported = unreported.subList(next.size(), unreported.size());
        return next;
    }

    private List<PartitionId> leadersIn(List<StalledDirectory> directories) {
        Set<String> paths =
                directories.stream().map(StalledDirectory::path).collect(Collectors.toSet());
        return partitions.all().stream()
                .filter(Partition::isLeader)
                .filter(each -> paths.contains(each.log().io().path().toString()))
                .map(each -> new PartitionId(each.topicId(), each.topicPartition().partition()))
                .toList();
    }
}
