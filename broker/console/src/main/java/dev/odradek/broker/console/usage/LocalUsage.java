package dev.odradek.broker.console.usage;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.load.LogPoll.Offsets;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.metadata.TopicsImage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Reads the usage of this broker from memory. No method blocks.
///
/// @param workers scan the logs, which takes a fraction of a second with 100,000 partitions
record LocalUsage(ConsoleNode node, Executor workers) {
    CompletableFuture<NodeState> state(@Nullable NodeState previous) {
        return report(Scope.NODE).thenApplyAsync(report -> state(report, previous), workers);
    }

    CompletableFuture<BrokerReplicas> replicas(@Nullable BrokerReplicas previous) {
        TopicsImage topics = node.image().topics();
        return report(Scope.TOPICS)
                .thenApplyAsync(report -> replicas(report, topics).since(previous), workers);
    }

    CompletableFuture<OldClientReport> oldClients() {
        return CompletableFuture.completedFuture(node.context().dispatcher())
                .thenApplyAsync(RequestDispatcher::oldClients, workers);
    }

    private CompletableFuture<UsageReport> report(Scope scope) {
        return CompletableFuture.completedFuture(scope)
                .thenApplyAsync(node.replication().usage()::report, workers);
    }

    private NodeState state(UsageReport report, @Nullable NodeState previous) {
        List<NodeState.Directory> directories =
                node.replication().logs().describe(Set.of()).stream()
                        .map(each ->
                                new NodeState.Directory(
                                        each.path().toString(),
                                        each.failure() != null,
                                        each.volume().totalBytes(),
                                        each.volume().usableBytes()))
                        .toList();
        return NodeState.of(
                directories,
                report,
                node.replication().usage().nodeReport(),
                previous,
                node.clock().monotonicMs());
    }

    private BrokerReplicas replicas(UsageReport report, TopicsImage topics) {
        var replicas =
                new BrokerReplicas(report.topics(), topics::topic, node.clock().monotonicMs());
        for (LogDirectoryView directory : node.replication().logs().describe()) {
            String path = directory.path().toString();
            for (PartitionLog log : directory.logs()) {
                replicas.addReplica(path, log.topicPartition(), log.sizeBytes());
                Partition partition = node.partitions().get(log.topicPartition());
                if (partition != null && partition.isLeader()) {
                    replicas.addLeader(
                            log.topicPartition(),
                            new Offsets(log.logStartOffset(), log.highWatermark()));
                }
            }
            directory
                    .futures()
                    .forEach(each -> replicas.addToDirectory(path, each.log().sizeBytes()));
        }
        return replicas;
    }
}
