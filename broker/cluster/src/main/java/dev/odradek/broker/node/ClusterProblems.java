package dev.odradek.broker.node;

import dev.odradek.broker.metadata.MetadataChangeLogger;
import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.LeaderlessReason;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicMirror;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;

/// Finds the problems that the console derives from the metadata and the disks, for a client that
/// has only a [NodeReport].
public final class ClusterProblems {
    private static final int REASONS_MAX = 20;

    private ClusterProblems() {}

    /// Waits briefly for each disk.
    public static void addTo(NodeReport.Builder report, NodeContext node, LogDirectories logs) {
        report.markClusterChecked();
        ClusterImage image = node.image();
        if (ControllerContact.isLost(node)) {
            report.add(NodeProblem.of(Kind.NODE_DISCONNECTED, ""));
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.fenced()) {
                report.add(NodeProblem.of(Kind.NODE_DOWN, "broker " + broker.id() + " is fenced"));
            }
        }
        addPartitions(report, node, image);
        logs.describe().forEach(directory -> addDisk(report, directory));
    }

    private static void addPartitions(
            NodeReport.Builder report, NodeContext node, ClusterImage image) {
        Collection<TopicImage> topics = image.topics().byName().values();
        offline(image, topics)
                .forEach(line -> report.add(NodeProblem.of(Kind.PARTITION_OFFLINE, line)));
        var names = new TreeMap<Kind, List<String>>();
        for (TopicImage topic : topics) {
            int minIsr = node.minIsr(topic.name());
            topic.partitions()
                    .forEach((index, partition) -> {
                        boolean isUnderMinIsr = partition.isUnderMinIsr(minIsr);
                        if (isUnderMinIsr || partition.isUnderReplicated()) {
                            names.computeIfAbsent(
                                            isUnderMinIsr ? Kind.UNDER_MIN_ISR : Kind.OUT_OF_SYNC,
                                            _ -> new ArrayList<>())
                                    .add(topic.name() + "-" + index);
                        }
                    });
            if (TopicMirror.of(image, topic.name()) instanceof TopicMirror mirror
                    && mirror.stage() == TopicMirror.Stage.HALTED) {
                names.computeIfAbsent(Kind.MIRROR_HALTED, _ -> new ArrayList<>()).add(topic.name());
            }
        }
        names.forEach((kind, all) ->
                report.add(NodeProblem.of(kind, MetadataChangeLogger.abbreviate(all))));
    }

    /// Returns a line for each reason why partitions of these topics have no leader.
    public static List<String> offline(ClusterImage image, Collection<TopicImage> topics) {
        var byReason = new LinkedHashMap<LeaderlessReason, List<String>>();
        for (TopicImage topic : topics) {
            topic.partitions()
                    .forEach((index, partition) -> {
                        if (!partition.hasLeader()) {
                            byReason.computeIfAbsent(
                                            LeaderlessReason.of(image, partition),
                                            _ -> new ArrayList<>())
                                    .add(topic.name() + "-" + index);
                        }
                    });
        }
        return byReason.entrySet().stream()
                .limit(REASONS_MAX)
                .map(each ->
                        MetadataChangeLogger.abbreviate(each.getValue()) + ": " + each.getKey())
                .toList();
    }

    private static void addDisk(NodeReport.Builder report, LogDirectoryView directory) {
        String path = directory.path().toString();
        if (directory.failure() != null) {
            report.add(NodeProblem.of(Kind.DISK_OFFLINE, path + ": " + directory.failure()));
        } else if (directory.stalledMs() > 0) {
            report.add(NodeProblem.of(Kind.DISK_STALLED, path));
        } else if (directory.volume().isNearlyFull()) {
            report.add(
                    NodeProblem.of(
                            Kind.DISK_FULL, path + " has " + directory.volume().describeFree()));
        }
    }
}
