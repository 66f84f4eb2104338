package dev.odradek.broker.replica;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.fetch.CustomReplicaSelector;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.PurgatoryMetrics;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.log.node.LogDirectories;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the appends and reads of requests on this broker's partitions, and owns the workers for
/// request work that must not run on an event loop.
public final class PartitionIoPart implements NodePart {
    private static final Logger log = LoggerFactory.getLogger(PartitionIoPart.class);

    /// Kafka's `min.incremental.fetch.session.eviction.ms`, which is not configurable.
    private static final long SESSION_EVICTION_MS = 120_000;

    /// Upper bound on the wait time that a fetch can request.
    private static final long FETCH_WAIT_MS_MAX = 5 * 60_000;

    private final BrokerMeters meters;
    private final boolean hasTieredStorage;
    private final LogDirectories logs;
    private final WorkerPool anyDirectoryWorkers;
    private final WorkerPool requestWorkers;
    private final BatchAppender appender;
    private final FetchService.Limits fetchLimits;
    private final FetchService fetches;
    private final @Nullable CustomReplicaSelector customSelector;

    /// @param selectors creates the plug-in of `replica.selector.class` from its class name
    public PartitionIoPart(
            NodeContext node,
            ReplicationPart replicas,
            Function<String, ReplicaSelectorPlugin> selectors) {
        BrokerConfig config = node.config();
        LiveConfig live = node.live();
        IntSupplier threads = node.threads(ThreadCounts::blockingHandlerWork);
        this.meters = replicas.meters();
        this.hasTieredStorage = replicas.replication().context().remote().lookups().isEnabled();
        this.logs = replicas.logs();
        this.anyDirectoryWorkers =
                node.tasks().pool("directory-request-" + logs.paths().size(), threads);
        this.requestWorkers = node.tasks().pool("request-worker", threads);
        this.appender =
                new BatchAppender(
                        node.clock(),
                        PooledByteBufAllocator.DEFAULT,
                        () -> live.current().get(OwnSettings.PRODUCE_RECORDS_CHECKED));
        this.fetchLimits =
                new FetchService.Limits(
                        config.get(NetworkSettings.FETCH_MAX_BYTES),
                        FETCH_WAIT_MS_MAX,
                        config.get(OwnSettings.REPLICA_PIPELINE_MAX_BYTES) > 0);
        Replication replication = replicas.replication();
        this.fetches =
                new FetchService(
                        replicas.lookup(),
                        replication.selector(
                                config.get(ReplicationSettings.REPLICA_SELECTOR_CLASS)),
                        replication.leaderThrottle(),
                        new FetchSessions(
                                config.get(
                                        NetworkSettings.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS),
                                SESSION_EVICTION_MS,
                                node.environment().random()),
                        node.coldReads(),
                        node.clock(),
                        fetchLimits);
        this.customSelector = customSelector(node, selectors, threads);
    }

    private static @Nullable CustomReplicaSelector customSelector(
            NodeContext node,
            Function<String, ReplicaSelectorPlugin> selectors,
            IntSupplier threads) {
        String className = node.config().get(ReplicationSettings.REPLICA_SELECTOR_CLASS);
        if (className == null
                || className.isEmpty()
                || className.equals(RackAwareReplicaSelector.KAFKA_CLASS_NAME)) {
            return null;
        }
        try {
            return new CustomReplicaSelector(
                    selectors.apply(className), node.nodeId(), node::image, node.tasks(), threads);
        } catch (InvalidSettingException e) {
            // Earlier releases started with any class name, so this is not a reason to refuse to
            // start.
            log.warn(
                    "Consumers read from leaders, because the replica selector cannot be used: {}",
                    e.line());
            return null;
        }
    }

    /// Returns null unless `replica.selector.class` names a usable custom class.
    public @Nullable CustomReplicaSelector customSelector() {
        return customSelector;
    }

    public BatchAppender appender() {
        return appender;
    }

    public FetchService fetches() {
        return fetches;
    }

    public FetchService.Limits fetchLimits() {
        return fetchLimits;
    }

    /// Workers for requests that visit several log directories in one call.
    public WorkerPool anyDirectoryWorkers() {
        return anyDirectoryWorkers;
    }

    /// Workers for slow requests that need no disk.
    public WorkerPool requestWorkers() {
        return requestWorkers;
    }

    @Override
    public void addMetrics(Metrics metrics) {
        TrafficMetrics.addConversions(metrics, meters);
        PurgatoryMetrics.add(metrics, meters, fetches);
        if (hasTieredStorage) {
            PurgatoryMetrics.addTiered(metrics, meters, fetches);
        }
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step(
                "the per-directory request workers",
                () -> {
                    anyDirectoryWorkers.close(WorkerPool.CLOSE_TIMEOUT_MS);
                    logs.closeRequestWorkers();
                });
        shutdown.step("the request workers", requestWorkers::close);
        if (customSelector != null) {
            customSelector.close();
        }
    }
}
