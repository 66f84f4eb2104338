package dev.odradek.broker.console;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.metrics.lag.ConsumerLags;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.broker.metrics.text.ClientText;
import dev.odradek.broker.metrics.text.ClusterText;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.repair.DirectoryStatus;
import dev.odradek.broker.repair.RepairPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.telemetry.ClientMetrics;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The console and the metrics that a broker adds to its HTTP port. The console's pages and threads
/// are created on first use, because most brokers never serve the console.
final class BrokerConsole implements AutoCloseable {
    private static final int WORKERS = 4;
    private static final int SCHEMA_DOWNLOADS = 2;
    private static final int USAGE_WORKERS = 2;
    private static final int QUEUE_CAPACITY = 1_000;
    private static final int END_OFFSETS_TIMEOUT_MS = 2_000;

    private final NodeContext node;
    private final ReplicationPart replication;
    private final RepairPart repair;
    private final CoordinatorsPart coordinators;
    private final ClientMetrics clientMetrics;
    private final @Nullable LocalRegistry registry;
    private final PeerChannels controllers;
    private final ConsumerLags lags;
    private volatile @Nullable Opened opened;

    /// @param requests the task queue on which the console's calls to request handlers start, so
    ///   that those calls do not delay Kafka clients
    private record Opened(
            ConsolePages pages,
            WorkerPool workers,
            WorkerPool schemaDownloads,
            WorkerPool usageWorkers,
            TaskQueue requests) {}

    BrokerConsole(
            NodeContext node,
            ReplicationPart replication,
            RepairPart repair,
            CoordinatorsPart coordinators,
            ClientMetrics clientMetrics,
            @Nullable LocalRegistry registry,
            PeerChannels controllers) {
        this.node = node;
        this.replication = replication;
        this.repair = repair;
        this.coordinators = coordinators;
        this.clientMetrics = clientMetrics;
        this.registry = registry;
        this.controllers = controllers;
        this.lags = new ConsumerLags(node, replication.partitions());
    }

    /// The node's metrics together with those of topics, groups and clients.
    MetricsText text(Metrics metrics) {
        var cluster =
                new ClusterText(
                        node.nodeId(),
                        node::image,
                        replication.partitions(),
                        coordinators.groups(),
                        LagSurveys.of(lags, node.config()));
        return new MetricsText(metrics, cluster, new ClientText(clientMetrics::forEach));
    }

    /// Returns the offline log directories; safe to call from any thread.
    List<Path> offlineDirectories() {
        LogDirectories logs = replication.logs();
        return logs.paths().stream().filter(logs::isOffline).toList();
    }

    /// Waits briefly for each disk.
    List<Path> fullDirectories() {
        return replication.logs().full();
    }

    /// Whether a replica of this broker is unavailable because of an offline log directory. The
    /// directory in the metadata does not show this, because it is also unknown to the broker while
    /// a replaced disk fills up again. Safe to call from any thread.
    boolean isOffline(TopicPartition replica) {
        return replication.logs().offlineCount() > 0
                && replication.partitions().get(replica) == null;
    }

    /// Safe to call from any thread.
    List<DirectoryStatus> integrity() {
        return repair.status();
    }

    /// Safe to call from any thread.
    boolean isRemoteStorageFailing() {
        return replication.remote().status().failure() != null;
    }

    /// Returns the console's pages, creating them on first use. Called on the event loop of the
    /// HTTP port.
    ConsolePages pages(Access access, HttpHost host) {
        Opened current = opened;
        if (current == null) {
            current = open(access, host);
            opened = current;
        }
        return current.pages();
    }

    private Opened open(Access access, HttpHost host) {
        WorkerPool workers = node.tasks().pool("console", WORKERS);
        WorkerPool schemaDownloads = node.tasks().pool("schema-registry", SCHEMA_DOWNLOADS);
        WorkerPool usageWorkers = node.tasks().pool("console-usage", USAGE_WORKERS);
        TaskQueue requests = node.tasks().queue("console-requests", QUEUE_CAPACITY);
        ConsolePages pages =
                ConsoleOperations.pages(
                        new ConsoleNode(
                                node,
                                replication,
                                repair,
                                endOffsets(),
                                lags,
                                clientMetrics,
                                registry,
                                controllers),
                        access.on(requests),
                        new ConsoleOperations.Dependencies(
                                workers,
                                schemaDownloads,
                                usageWorkers,
                                host::everySecond,
                                new OwnHosts(node)));
        return new Opened(pages, workers, schemaDownloads, usageWorkers, requests);
    }

    private EndOffsets endOffsets() {
        return coordinators.endOffsets(END_OFFSETS_TIMEOUT_MS);
    }

    @Override
    public void close() {
        Opened current = opened;
        if (current != null) {
            current.workers().close(WorkerPool.CLOSE_TIMEOUT_MS);
            current.schemaDownloads().close(WorkerPool.CLOSE_TIMEOUT_MS);
            current.usageWorkers().close(WorkerPool.CLOSE_TIMEOUT_MS);
            current.requests().close();
        }
        lags.close();
    }
}
