package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.getAsync;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.CREATE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.console.cluster.ChangeWatcher;
import dev.odradek.broker.console.cluster.ClusterCounts.Counts;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Console operations that describe the current user and the state of the cluster.
public final class OverviewApi {
    /// The minimum time for which disk usage is cached. Computing it takes a fraction of a second
    /// with 100,000 partitions, so a result is also cached for at least [#DISKS_CACHE_FACTOR] times
    /// as long as it took to compute.
    private static final long DISKS_CACHE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int DISKS_CACHE_FACTOR = 100;

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final Groups groups;
    private final ChangeWatcher changes;
    private final WorkerPool workers;

    private record Disks(List<JsonObject> list, long untilNanos) {}

    private volatile @Nullable Disks disks;

    public OverviewApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            Groups groups,
            ChangeWatcher changes,
            WorkerPool workers) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.groups = groups;
        this.changes = changes;
        this.workers = workers;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("me", this::me), getAsync("overview", this::nextOverview, to(DESCRIBE, TOPIC)));
    }

    private JsonObject me(ConsoleUser user, Input input) {
        boolean describesCluster = permissions.allowsOnCluster(user, DESCRIBE);
        boolean seesConfigs = permissions.allowsOnCluster(user, DESCRIBE_CONFIGS);
        return new JsonObject()
                .with("user", user.name())
                .with("loginNeeded", false)
                .with("clusterId", node.context().clusterId())
                .with("nodeId", node.nodeId())
                .with("version", PeerChannels.SOFTWARE_VERSION)
                .with(
                        "may",
                        new JsonObject()
                                .with(
                                        "createTopics",
                                        permissions.allowsSome(user, CREATE, TOPIC)
                                                || permissions.allowsOnCluster(user, CREATE))
                                .with("alterCluster", permissions.allowsOnCluster(user, ALTER))
                                .with("describeCluster", describesCluster)
                                .with(
                                        "seeAcls",
                                        describesCluster && permissions.authorization().isEnabled())
                                .with("seeUsers", describesCluster)
                                .with("seeMoves", describesCluster)
                                .with("seeQuorum", describesCluster)
                                .with("seeQuotas", seesConfigs)
                                .with("seeConfigs", seesConfigs)
                                .with(
                                        "alterConfigs",
                                        permissions.allowsOnCluster(user, ALTER_CONFIGS)));
    }

    /// Returns the overview. If the request has `after`, which is the `changes` value of an earlier
    /// response, this is a long poll that first waits for a change.
    private CompletableFuture<JsonObject> nextOverview(ConsoleUser user, Input input) {
        return input.has("after")
                ? changes.after(input.number("after", 0, Long.MAX_VALUE))
                        .thenApplyAsync(_ -> overview(user), workers::execute)
                : CompletableFuture.completedFuture(overview(user));
    }

    private JsonObject overview(ConsoleUser user) {
        // Read the version before the data that it covers, so that no change is missed.
        long version = changes.version();
        ClusterImage image = node.image();
        boolean seesAll = permissions.allowsOnCluster(user, DESCRIBE);
        Counts counts = topics.counts(user, image, seesAll);
        int controllerId = node.context().controllerId();
        return new JsonObject()
                .with("changes", version)
                .with("controllerId", controllerId < 0 ? null : controllerId)
                .with("nodes", nodes(image, counts))
                .with("topics", counts.topics)
                .with("partitions", counts.partitions)
                .with("underReplicated", counts.underReplicated)
                .with("offline", counts.offline)
                .with("groups", groups.count(user))
                .with("self", seesAll ? self() : null)
                .with(
                        "remoteFailure",
                        seesAll ? node.replication().remote().status().failure() : null)
                .with("disks", seesAll ? disks() : List.of());
    }

    private List<JsonObject> nodes(ClusterImage image, Counts counts) {
        var ids = new TreeSet<>(image.brokers().keySet());
        ids.addAll(image.controllers().keySet());
        var nodes = new ArrayList<JsonObject>();
        for (int id : ids) {
            BrokerRegistration broker = image.broker(id);
            var controller = image.controllers().get(id);
            var roles = new ArrayList<String>();
            Endpoint address = null;
            if (broker != null) {
                roles.add("broker");
                address = address(broker);
            }
            if (controller != null) {
                roles.add("controller");
                if (address == null) {
                    address = controller.endpoints().values().stream().findFirst().orElse(null);
                }
            }
            nodes.add(
                    new JsonObject()
                            .with("id", id)
                            .with("host", address == null ? null : address.host())
                            .with("port", address == null ? null : address.port())
                            .with("rack", broker == null ? null : broker.rack())
                            .with("roles", roles)
                            // Null for a controller-only node, because brokers do not know whether
                            // a controller is alive.
                            .with("alive", broker == null ? null : !broker.fenced())
                            .with("leaders", counts.leaders(id))
                            .with("replicas", counts.replicas(id)));
        }
        return nodes;
    }

    /// Returns the broker's endpoint on the inter-broker listener, or else its first endpoint.
    private @Nullable Endpoint address(BrokerRegistration broker) {
        return broker.endpoint(node.context().interBrokerListener())
                .orElseGet(() -> broker.endpoints().values().stream().findFirst().orElse(null));
    }

    private JsonObject self() {
        Runtime runtime = Runtime.getRuntime();
        ProcessHandle.Info process = ProcessHandle.current().info();
        long nowMs = node.clock().wallMs();
        return new JsonObject()
                .with("bytesIn", node.meters().traffic(Traffic.BYTES_IN).count())
                .with("bytesOut", node.meters().traffic(Traffic.BYTES_OUT).count())
                .with("messagesIn", node.meters().traffic(Traffic.MESSAGES_IN).count())
                .with("requests", node.requestCount())
                .with("connections", node.connectionCount())
                .with("heapUsed", runtime.totalMemory() - runtime.freeMemory())
                .with(
                        "processCpuMs",
                        process.totalCpuDuration().map(Duration::toMillis).orElse(null))
                .with(
                        "uptimeMs",
                        process.startInstant()
                                .map(start -> nowMs - start.toEpochMilli())
                                .orElse(null));
    }

    private List<JsonObject> disks() {
        long startNanos = node.clock().nanoTime();
        Disks known = disks;
        if (known == null || startNanos - known.untilNanos() > 0) {
            List<JsonObject> list =
                    node.replication().logs().describe().stream().map(OverviewApi::disk).toList();
            long endNanos = node.clock().nanoTime();
            long cacheNanos =
                    Math.max(DISKS_CACHE_NANOS, DISKS_CACHE_FACTOR * (endNanos - startNanos));
            known = new Disks(list, endNanos + cacheNanos);
            disks = known;
        }
        return known.list();
    }

    private static JsonObject disk(LogDirectoryView directory) {
        return new JsonObject()
                .with("path", directory.path().toString())
                .with(
                        "usedByLogs",
                        directory.logs().stream().mapToLong(PartitionLog::sizeBytes).sum())
                .with("free", known(directory.usableBytes()))
                .with("total", known(directory.totalBytes()))
                .with("stalledMs", directory.stalledMs())
                .with("failure", directory.failure());
    }

    private static @Nullable Long known(long bytes) {
        return bytes < 0 ? null : (Long) bytes;
    }
}
