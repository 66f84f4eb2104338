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
import dev.odradek.broker.console.cluster.GroupListing;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.broker.console.usage.NodeUsage;
import dev.odradek.broker.console.usage.TopicUsage;
import dev.odradek.broker.node.ClusterProblems;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.repair.DirectoryStatus;
import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.broker.replica.usage.UsageReport;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.log.DiskVolume;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectoryView;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
    private final ClusterUsage usage;
    private final ChangeWatcher changes;
    private final WorkerPool workers;

    private record Disks(List<JsonObject> list, long untilNanos) {}

    private volatile @Nullable Disks disks;

    public OverviewApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            Groups groups,
            ClusterUsage usage,
            ChangeWatcher changes,
            WorkerPool workers) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.groups = groups;
        this.usage = usage;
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
                .with("commit", node.context().commit())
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
                                .with("seeSchemas", node.registry() != null)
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
    /// response, this is a long poll that first waits for a change. With `brief`, no other broker
    /// is queried for its usage.
    private CompletableFuture<JsonObject> nextOverview(ConsoleUser user, Input input) {
        boolean isBrief = input.flag("brief");
        return input.has("after")
                ? changes.after(input.number("after", 0, Long.MAX_VALUE))
                        .thenApplyAsync(_ -> overview(user, isBrief), workers::execute)
                : CompletableFuture.completedFuture(overview(user, isBrief));
    }

    private JsonObject overview(ConsoleUser user, boolean isBrief) {
        // Read the version before the data that it covers, so that no change is missed.
        long version = changes.version();
        ClusterImage image = node.image();
        boolean seesAll = permissions.allowsOnCluster(user, DESCRIBE);
        Predicate<String> seesListener =
                name -> seesAll || name.equals(user.connection().listener());
        Counts counts = topics.counts(user, image, seesAll);
        int controllerId = node.controllerId();
        NodeUsage nodeUsage = seesAll && !isBrief ? usage.nodes() : null;
        TopicUsage topicUsage =
                nodeUsage != null
                        ? nodeUsage.topics()
                        : isBrief ? TopicUsage.UNKNOWN : usage.topics();
        ClusterHealth health =
                isBrief
                        ? ClusterHealth.UNKNOWN
                        : seesAll ? usage.nodeHealth() : usage.brokerHealth();
        GroupListing listing = groups.recent(user);
        JsonObject overview =
                new JsonObject()
                        .with("changes", version)
                        .with("controllerId", controllerId < 0 ? null : controllerId)
                        .with(
                                "nodes",
                                nodes(
                                        image,
                                        counts,
                                        topicUsage,
                                        nodeUsage,
                                        seesAll ? health : ClusterHealth.UNKNOWN,
                                        seesListener))
                        .with("topics", counts.topics)
                        .with("partitions", counts.partitions)
                        .with("underReplicated", counts.underReplicated)
                        .with("offline", counts.offline)
                        .with("underMinIsr", counts.underMinIsr(node::minIsr))
                        .with("reassigning", counts.reassigning)
                        .with("groups", listing.items().size())
                        .with("groupsPartial", listing.isPartial())
                        .with("self", seesAll ? self() : null)
                        .with(
                                "remoteFailure",
                                seesAll ? node.replication().remote().status().failure() : null)
                        .with("disks", seesAll ? disks() : List.of())
                        .with(
                                "listeners",
                                ClientAddresses.of(
                                        image, node.context().interBrokerListener(), seesListener));
        if (!isBrief) {
            // The totals cover the same topics as the counts.
            var counted =
                    seesAll ? image.topics().byName().values() : topics.all(user, image, _ -> true);
            overview.with("usage", topicUsage.of(counted).toJson())
                    .with(
                            "problems",
                            health.problems(topics.describable(user, health.topics()), seesAll))
                    .with(
                            "offlineReasons",
                            counts.offline == 0
                                    ? List.of()
                                    : ClusterProblems.offline(
                                            image, topics.all(user, image, _ -> true)))
                    .with("haltedMirrors", haltedMirrors(user, image))
                    .with("problemGaps", health.gaps())
                    .with("gaps", nodeUsage == null ? topicUsage.gaps() : nodeUsage.gaps())
                    .with(
                            "history",
                            nodeUsage == null
                                    ? null
                                    : nodeUsage.history(node.clock().monotonicMs()));
        }
        return overview;
    }

    /// The stage is part of a config, so it needs the permission to describe configs.
    private List<String> haltedMirrors(ConsoleUser user, ClusterImage image) {
        Predicate<TopicImage> isHalted =
                topic ->
                        TopicMirror.of(image, topic.name()) instanceof TopicMirror mirror
                                && mirror.stage() == TopicMirror.Stage.HALTED;
        return topics.all(user, image, isHalted).stream()
                .map(TopicImage::name)
                .filter(name -> permissions.allows(user, DESCRIBE_CONFIGS, TOPIC, name))
                .toList();
    }

    private List<JsonObject> nodes(
            ClusterImage image,
            Counts counts,
            TopicUsage responses,
            @Nullable NodeUsage usage,
            ClusterHealth health,
            Predicate<String> seesListener) {
        var ids = new TreeSet<>(image.brokers().keySet());
        ids.addAll(image.controllers().keySet());
        // Controllers do not register below metadata.version 3.7.
        ids.addAll(health.nodeIds());
        var nodes = new ArrayList<JsonObject>();
        for (int id : ids) {
            BrokerRegistration broker = image.broker(id);
            var controller = image.controllers().get(id);
            var roles = new ArrayList<String>();
            Endpoint address = null;
            if (broker != null) {
                roles.add("broker");
                address = address(broker.endpoints().values(), seesListener);
            }
            if (controller != null || broker == null) {
                roles.add("controller");
                if (address == null && controller != null) {
                    address = address(controller.endpoints().values(), seesListener);
                }
            }
            nodes.add(
                    new JsonObject()
                            .with("id", id)
                            .with("host", address == null ? null : address.host())
                            .with("port", address == null ? null : address.port())
                            .with("rack", broker == null ? null : broker.rack())
                            .with("roles", roles)
                            .with("alive", isAlive(id, broker, responses, health))
                            .with(
                                    "unreachable",
                                    broker == null
                                            ? health.isUnreachable(id)
                                            : responses.isUnreachable(id))
                            .with("software", health.software(id, image))
                            .with("metadataDisk", health.metadataDisk(id))
                            .with("leaders", counts.leaders(id))
                            .with("replicas", counts.replicas(id))
                            .with("usage", usage == null ? null : usage.of(id)));
        }
        return nodes;
    }

    /// Returns an endpoint that the user may see, preferring that of the inter-broker listener.
    private @Nullable Endpoint address(
            Collection<Endpoint> endpoints, Predicate<String> seesListener) {
        String interBroker = node.context().interBrokerListener();
        return endpoints.stream()
                .filter(each -> seesListener.test(each.listener()))
                .min(Comparator.comparing(each -> !each.listener().equals(interBroker)))
                .orElse(null);
    }

    /// Returns null if it is unknown. The metadata does not show whether a standby controller runs,
    /// and shows a broker's failure only once the active controller has fenced it.
    private @Nullable Boolean isAlive(
            int id,
            @Nullable BrokerRegistration broker,
            TopicUsage responses,
            ClusterHealth health) {
        if (broker == null) {
            return (id == node.controllerId() || health.hasResponded(id)) ? true : null;
        }
        if (broker.fenced()) {
            return false;
        }
        boolean isConfirmed =
                node.hasLostController()
                        ? responses.hasResponded(id)
                        : !responses.isUnreachable(id);
        return isConfirmed ? true : null;
    }

    private JsonObject self() {
        UsageReport report = node.replication().usage().report(Scope.NODE);
        Sample counters = report.history().samples().getLast();
        return new JsonObject()
                .with("bytesIn", counters.bytesIn())
                .with("bytesOut", counters.bytesOut())
                .with("messagesIn", counters.recordsIn())
                .with("requests", counters.requests())
                .with("connections", report.connections())
                .with("heapUsed", report.heapUsedBytes())
                .with("processCpuMs", known(report.cpuMs()))
                .with("uptimeMs", known(report.uptimeMs()));
    }

    private List<JsonObject> disks() {
        long startNanos = node.clock().nanoTime();
        Disks known = disks;
        if (known == null || startNanos - known.untilNanos() > 0) {
            List<JsonObject> list =
                    node.replication().logs().describe().stream().map(this::disk).toList();
            long endNanos = node.clock().nanoTime();
            long cacheNanos =
                    Math.max(DISKS_CACHE_NANOS, DISKS_CACHE_FACTOR * (endNanos - startNanos));
            known = new Disks(list, endNanos + cacheNanos);
            disks = known;
        }
        return known.list();
    }

    private JsonObject disk(LogDirectoryView directory) {
        Optional<DirectoryStatus> integrity =
                node.repair().status().stream()
                        .filter(each -> each.path().equals(directory.path()))
                        .findAny();
        DiskVolume volume = directory.volume();
        return new JsonObject()
                .with("path", directory.path().toString())
                .with("usedByLogs", directory.failure() == null ? logBytes(directory) : null)
                .with("free", known(volume.usableBytes()))
                .with("total", known(volume.capacityBytes()))
                .with("stalledMs", directory.stalledMs())
                .with("damagedLogs", integrity.map(DirectoryStatus::damagedLogs).orElse(null))
                .with(
                        "lastScrubAgeMs",
                        known(integrity.map(DirectoryStatus::lastScrubAgeMs).orElse(-1L)))
                .with("failure", directory.failure());
    }

    private static long logBytes(LogDirectoryView directory) {
        return directory.logs().stream().mapToLong(PartitionLog::sizeBytes).sum()
                + directory.futures().stream().mapToLong(each -> each.log().sizeBytes()).sum();
    }

    private static @Nullable Long known(long value) {
        return value < 0 ? null : (Long) value;
    }
}
