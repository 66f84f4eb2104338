package dev.odradek.broker.logging;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Maps the loggers of moved, renamed and split classes to their names in earlier releases, which
/// operators may use in logging configurations and in dynamic level changes.
public final class RenamedLoggers {
    private static final String PREFIX = "dev.odradek.";

    /// Each row has a released name, and then the classes that logged under it.
    private static final Map<String, String> RELEASED_NAMES =
            table(
                    renamed("base.disk.StallWatchdog", "base.disk.DiskProbe"),
                    renamed("broker.ConnectionQuotas", "broker.net.ConnectionQuotas"),
                    renamed("broker.ControllerClient", "broker.node.ControllerClient"),
                    renamed("broker.NodeConsole", "broker.console.HttpPort"),
                    renamed(
                            "broker.NodeListeners",
                            "broker.net.NodeListeners",
                            "broker.node.AdvertisedListeners"),
                    renamed("broker.Server", "broker.NodeCore"),
                    renamed("broker.SpaceReview", "broker.replica.local.LogDirectoryMonitor"),
                    renamed("broker.console.Console", "broker.console.ClusterReads"),
                    renamed(
                            "broker.console.registry.SchemaCompilers",
                            "broker.format.SchemaCompilers"),
                    renamed(
                            "broker.coordinator.ShareStateAsker",
                            "broker.coordinator.ShareStateClient"),
                    renamed(
                            "broker.coordinator.hanging.HangingTransactionMonitor",
                            "broker.coordinator.hanging.Resolution"),
                    renamed("broker.dispatch.WorkerAnswer", "broker.dispatch.WorkerResponses"),
                    renamed(
                            "broker.forward.QuotaController",
                            "broker.request.security.QuotaController"),
                    renamed(
                            "broker.metadata.ClusterChanges",
                            "broker.metadata.MetadataChangeLogger"),
                    renamed(
                            "broker.metadata.DirectoryAssignments",
                            "broker.replica.local.DirectoryAssignments"),
                    renamed(
                            "broker.metadata.DirectoryHandover",
                            "broker.replica.local.DirectoryHandover"),
                    renamed(
                            "broker.metadata.DirectoryMoves",
                            "broker.replica.local.DirectoryMoves"),
                    renamed("broker.metadata.GoneLogs", "broker.replica.local.MissingLogs"),
                    renamed(
                            "broker.metadata.PartitionCoordinatorLog",
                            "broker.coordinator.cluster.PartitionCoordinatorLog"),
                    renamed(
                            "broker.metadata.ReplicaApplier",
                            "broker.replica.local.ReplicaApplier"),
                    renamed(
                            "broker.metadata.TopicCreation",
                            "broker.coordinator.cluster.TopicCreation"),
                    renamed("broker.metrics.text.ClusterText", "broker.metrics.text.GroupScan"),
                    renamed("broker.net.HttpConnection", "broker.net.http.HttpConnection"),
                    renamed("broker.net.HttpReply", "broker.net.http.HttpResponder"),
                    renamed("broker.net.RequestFlow", "broker.net.ConnectionRecorder"),
                    renamed("broker.net.SocketConnection", "broker.net.outbound.SocketConnection"),
                    renamed("broker.net.SocketPeers", "broker.net.outbound.SocketPeers"),
                    renamed(
                            "broker.plugin.kafka.Metering",
                            "broker.plugin.kafka.PluginMetricsRegistry"),
                    renamed("broker.repair.Steps", "broker.repair.RepairSteps"),
                    renamed("broker.replica.ReplicaFetcher", "broker.replica.FetchCycle"),
                    renamed("broker.replica.Replication", "broker.replica.PartitionIoPart"),
                    renamed(
                            "broker.request.DeleteRecordsHandler",
                            "broker.request.log.DeleteRecordsHandler"),
                    renamed(
                            "broker.request.DeletionAnswer",
                            "broker.request.log.DelayedDeleteRecords"),
                    renamed("broker.request.LoggerChanges", "broker.request.config.LoggerChanges"),
                    renamed(
                            "broker.request.ProduceAnswer",
                            "broker.request.produce.DelayedProduce"),
                    renamed(
                            "broker.request.ProduceHandler",
                            "broker.request.produce.ProduceHandler"),
                    renamed(
                            "broker.request.TransactionVerifier",
                            "broker.request.produce.TransactionVerifier"),
                    renamed(
                            "broker.request.TransactionalProduce",
                            "broker.request.produce.TransactionalProduce"),
                    renamed(
                            "broker.request.WriteTxnMarkersHandler",
                            "broker.request.transaction.WriteTxnMarkersHandler"),
                    renamed(
                            "broker.security.sasl.IssuerKeys",
                            "broker.security.sasl.oauth.IssuerKeys"),
                    renamed(
                            "broker.security.sasl.KerberosLogin",
                            "broker.security.sasl.kerberos.KerberosLogin"),
                    renamed(
                            "broker.share.SharePartition",
                            "broker.share.StateLoader",
                            "broker.share.StateWriter"),
                    renamed("broker.share.SharedRead", "broker.share.SharePartitionRead"),
                    renamed(
                            "broker.tier.copy.CopyManager",
                            "broker.tier.copy.Copier",
                            "broker.tier.copy.DeletedPartition",
                            "broker.tier.copy.Deletions",
                            "broker.tier.copy.DisabledLeader",
                            "broker.tier.copy.Discrepancies",
                            "broker.tier.copy.EpochRecovery",
                            "broker.tier.copy.Expirer",
                            "broker.tier.copy.Leader",
                            "broker.tier.copy.LeaderLogStart",
                            "broker.tier.copy.OrphanedPartition",
                            "broker.tier.copy.PendingDeletions",
                            "broker.tier.copy.SegmentCopy",
                            "broker.tier.copy.TierQueue",
                            "broker.tier.copy.UnlistedRecords"),
                    renamed(
                            "broker.tier.topic.TopicCatalog",
                            "broker.tier.topic.CatalogState",
                            "broker.tier.topic.ListenerDiscovery",
                            "broker.tier.topic.SnapshotFile"),
                    renamed(
                            "controller.LeaderElections",
                            "broker.metadata.metrics.LeaderElections"),
                    renamed("controller.TokenControl", "controller.security.TokenControl"),
                    renamed("controller.balance.BalanceControl", "controller.balance.BalancerLog"),
                    renamed("log.node.DirectorySpace", "log.DirectorySpace"),
                    renamed(
                            "log.node.LogDirectories",
                            "log.node.LogShutdown",
                            "log.node.LogStartup"),
                    renamed("log.node.LogDirectory", "log.node.CheckpointFiles"),
                    renamed("log.node.LogTimers", "log.LogTimers"),
                    renamed("log.node.PartitionRenames", "log.node.StrayLogs"),
                    renamed(
                            "log.recover.LogRecovery",
                            "log.recover.OutdatedSegments",
                            "log.recover.RecoveredEpochs",
                            "log.recover.SegmentIndexer",
                            "log.recover.TailRemoval"),
                    renamed("log.segment.ReplayMark", "log.checkpoint.Marks"),
                    renamed("log.segment.Segment", "log.segment.BatchFile"));

    private RenamedLoggers() {}

    private record Row(String released, List<String> current) {}

    private static Row renamed(String released, String... current) {
        return new Row(released, List.of(current));
    }

    private static Map<String, String> table(Row... rows) {
        var names = new TreeMap<String, String>();
        for (Row row : rows) {
            for (String current : row.current()) {
                names.put(PREFIX + current, PREFIX + row.released());
            }
        }
        return Collections.unmodifiableMap(names);
    }

    /// Returns the released name of each renamed logger, by its current name.
    public static Map<String, String> all() {
        return RELEASED_NAMES;
    }

    /// Returns the name that a logger had in earlier releases, which is usually its own.
    static String releasedName(String logger) {
        return RELEASED_NAMES.getOrDefault(logger, logger);
    }

    /// Returns the renamed loggers that were `ancestor` or its descendants, and no longer are.
    static List<String> movedOutOf(String ancestor) {
        return RELEASED_NAMES.keySet().stream()
                .filter(each -> isWithin(releasedName(each), ancestor) && !isWithin(each, ancestor))
                .toList();
    }

    /// Returns the names whose configuration applies to a logger, the most specific first: its own,
    /// its [former names][#formerNames], and its ancestors except the root. The former names come
    /// before the ancestors, so that an existing configuration keeps its effect.
    static List<String> lineageOf(String logger) {
        return Stream.of(
                        withAncestors(logger).limit(1),
                        formerNames(logger),
                        withAncestors(logger).skip(1))
                .flatMap(names -> names)
                .toList();
    }

    /// Returns the released name of a renamed logger, and then the ancestors of only that name.
    static Stream<String> formerNames(String logger) {
        return withAncestors(releasedName(logger)).takeWhile(each -> !isWithin(logger, each));
    }

    private static Stream<String> withAncestors(String logger) {
        return Stream.iterate(logger, each -> !each.isEmpty(), KafkaLoggers::parentOf);
    }

    private static boolean isWithin(String logger, String ancestor) {
        return (logger + ".").startsWith(ancestor + ".");
    }
}
