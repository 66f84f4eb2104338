package dev.odradek.broker.console.usage;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectoryView;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the usage of this broker from memory. Must not be called on an event loop.
record LocalUsage(ConsoleNode node) {
    NodeState state(@Nullable NodeState previous) {
        List<NodeState.Directory> directories =
                node.replication().logs().describe(Set.of()).stream()
                        .map(each ->
                                new NodeState.Directory(
                                        each.path().toString(),
                                        each.failure() != null,
                                        each.totalBytes(),
                                        each.usableBytes()))
                        .toList();
        UsageReport report = node.replication().usage().report(Scope.NODE);
        return NodeState.of(directories, report, previous, node.clock().monotonicMs());
    }

    BrokerReplicas replicas(@Nullable BrokerReplicas previous) {
        UsageReport report = node.replication().usage().report(Scope.TOPICS);
        var replicas = new BrokerReplicas(report.topics(), node.clock().monotonicMs());
        for (LogDirectoryView directory : node.replication().logs().describe()) {
            String path = directory.path().toString();
            for (PartitionLog log : directory.logs()) {
                replicas.addReplica(path, log.topicPartition(), log.sizeBytes());
                Partition partition = node.partitions().get(log.topicPartition());
                if (partition != null && partition.isLeader()) {
                    replicas.addLeader(
                            log.topicPartition(), log.logStartOffset(), log.highWatermark());
                }
            }
            directory
                    .futures()
                    .forEach(each -> replicas.addToDirectory(path, each.log().sizeBytes()));
        }
        return replicas.since(previous);
    }
}
