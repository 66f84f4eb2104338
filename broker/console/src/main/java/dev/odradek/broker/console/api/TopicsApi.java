package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.CREATE;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.console.cluster.ClusterCounts;
import dev.odradek.broker.console.cluster.ClusterCounts.Counts;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.cluster.TopicsMemo;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.broker.console.usage.TopicUsage;
import dev.odradek.broker.console.usage.Usage;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteStatus;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.LeaderlessReason;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsRequest.CreatePartitionsTopic;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest.DeleteTopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Console operations for topics and their partitions. Reads come from this node's memory and from
/// [ClusterUsage], and changes go through the controller. `size` and `remote` describe the replicas
/// on this node, and `usage` those in the whole cluster.
public final class TopicsApi {
    private static final int TIMEOUT_MS = 10_000;

    /// The sort key of a partition that has a leader, a full ISR and no reported problem.
    private static final int HEALTHY = 3;

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final ClusterUsage clusterUsage;
    private final Offsets offsets;
    private final NodeRequests requests;

    /// The names of topics with offline or under-replicated partitions.
    private final TopicsMemo<Set<String>> unhealthyTopics =
            new TopicsMemo<>(TopicsApi::unhealthyTopics);

    private record Row(TopicPartition id, PartitionRegistration state) {
        int index() {
            return id.partition();
        }
    }

    public TopicsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            ClusterUsage clusterUsage,
            Offsets offsets,
            NodeRequests requests) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.clusterUsage = clusterUsage;
        this.offsets = offsets;
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("topics", this::list, to(DESCRIBE, TOPIC)),
                get("topic", this::show, to(DESCRIBE, TOPIC)),
                post("topics/create", this::create, TopicsApi::loggedSettings, to(CREATE, TOPIC)),
                post("topics/delete", this::delete, to(DESCRIBE, TOPIC), to(DELETE, TOPIC)),
                post(
                        "topics/partitions",
                        this::addPartitions,
                        to(DESCRIBE, TOPIC),
                        to(ALTER, TOPIC)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        boolean showsInternal = input.flag("internal");
        boolean onlyUnhealthy = input.flag("troubled");
        ClusterImage image = node.image();
        TopicUsage usage = clusterUsage.topics();
        ClusterHealth health = clusterUsage.brokerHealth();
        Set<String> reported = health.topics();
        Set<String> degraded =
                onlyUnhealthy || "state".equals(listing.sort())
                        ? unhealthyTopics.of(image.topics())
                        : Set.of();
        Predicate<TopicImage> unhealthy =
                topic ->
                        degraded.contains(topic.name())
                                || reported.contains(topic.name())
                                || health.isStoreFailing(topic);
        List<TopicImage> found =
                topics.all(
                        user,
                        image,
                        topic ->
                                (showsInternal || !node.isInternal(topic.name()))
                                        && listing.matches(topic.name())
                                        && (!onlyUnhealthy || unhealthy.test(topic)));
        return listing.page(
                        listing.sorted(found, topicOrders(image, usage, health, unhealthy)),
                        TopicImage::name,
                        topic ->
                                summary(image, topic)
                                        .with("integrity", health.integrity(topic).toJson())
                                        .with("hasProblems", reported.contains(topic.name()))
                                        .with("usage", usage.of(topic).toJson()))
                .with("problemGaps", health.gaps())
                .with("gaps", usage.gaps());
    }

    private SortKeys<TopicImage> topicOrders(
            ClusterImage image,
            TopicUsage usage,
            ClusterHealth health,
            Predicate<TopicImage> unhealthy) {
        return Usage.addSortKeys(new SortKeys<TopicImage>(), usage::of)
                .with("name", TopicImage::name)
                .with("state", topic -> unhealthy.test(topic) ? rank(topic, health) : HEALTHY)
                .with("partitions", topic -> topic.partitions().size())
                .with("replicationFactor", TopicsApi::replicationFactor)
                .with("cleanupPolicy", topic -> cleanupPolicy(image, topic.name()));
    }

    /// Ranks a topic by its least healthy partition.
    private static int rank(TopicImage topic, ClusterHealth health) {
        return rows(topic).stream().mapToInt(row -> rank(row, health)).min().orElse(HEALTHY);
    }

    /// Ranks offline partitions first, then those with a reported problem, and then
    /// under-replicated ones.
    private static int rank(Row row, ClusterHealth health) {
        if (!row.state().hasLeader()) {
            return 0;
        }
        if (health.hasProblem(row.id(), row.state().replicas())) {
            return 1;
        }
        return row.state().isUnderReplicated() ? 2 : HEALTHY;
    }

    private static List<Row> rows(TopicImage topic) {
        return topic.partitions().entrySet().stream()
                .map(each ->
                        new Row(new TopicPartition(topic.name(), each.getKey()), each.getValue()))
                .toList();
    }

    private static Set<String> unhealthyTopics(TopicsImage topics) {
        return topics.byName().values().stream()
                .filter(TopicsApi::isUnhealthy)
                .map(TopicImage::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static boolean isUnhealthy(TopicImage topic) {
        for (PartitionRegistration partition : topic.partitions().values()) {
            if (!partition.hasLeader() || partition.isUnderReplicated()) {
                return true;
            }
        }
        return false;
    }

    private JsonObject summary(ClusterImage image, TopicImage topic) {
        Counts counts = ClusterCounts.of(List.of(topic));
        List<Partition> replicas = localReplicas(topic);
        return new JsonObject()
                .with("name", topic.name())
                .with("internal", node.isInternal(topic.name()))
                .with("partitions", counts.partitions)
                .with("replicationFactor", replicationFactor(topic))
                .with("underReplicated", counts.underReplicated)
                .with("offline", counts.offline)
                .with("underMinIsr", counts.underMinIsr(node::minIsr))
                .with("reassigning", counts.reassigning)
                .with("size", replicas.isEmpty() ? null : sizeBytes(replicas))
                .with("remote", remoteUsage(replicas))
                .with("cleanupPolicy", cleanupPolicy(image, topic.name()));
    }

    private String cleanupPolicy(ClusterImage image, String topic) {
        String own =
                image.configs()
                        .value(ConfigResource.topic(topic), TopicSettings.CLEANUP_POLICY.name());
        return own == null
                ? String.join(
                        ",", node.context().live().current().get(LogSettings.LOG_CLEANUP_POLICY))
                : own;
    }

    private static int replicationFactor(TopicImage topic) {
        return topic.partitions().isEmpty()
                ? 0
                : topic.partitions().values().iterator().next().replicationFactor();
    }

    private List<Partition> localReplicas(TopicImage topic) {
        var replicas = new ArrayList<Partition>();
        for (int partition : topic.partitions().keySet()) {
            Partition local = node.partitions().get(new TopicPartition(topic.name(), partition));
            if (local != null) {
                replicas.add(local);
            }
        }
        return replicas;
    }

    private static long sizeBytes(List<Partition> replicas) {
        return replicas.stream().mapToLong(replica -> replica.log().sizeBytes()).sum();
    }

    /// Returns the total remote size and upload lag of the replicas, or null if none is tiered.
    private static @Nullable JsonObject remoteUsage(List<Partition> replicas) {
        List<RemoteStatus.Usage> usages =
                replicas.stream()
                        .map(replica -> replica.remote().status().usage(replica))
                        .filter(Objects::nonNull)
                        .toList();
        return usages.isEmpty()
                ? null
                : new JsonObject()
                        .with(
                                "size",
                                usages.stream().mapToLong(RemoteStatus.Usage::remoteBytes).sum())
                        .with("lag", usages.stream().mapToLong(RemoteStatus.Usage::lagBytes).sum());
    }

    /// With `brief`, no other broker is queried, so the usage and the offsets are omitted.
    private JsonObject show(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        String name = topic.name();
        TopicUsage usage = input.flag("brief") ? TopicUsage.UNKNOWN : clusterUsage.topics();
        ClusterHealth health =
                input.flag("brief") ? ClusterHealth.UNKNOWN : clusterUsage.brokerHealth();
        return new JsonObject()
                .with("name", name)
                .with("id", topic.id().toString())
                .with("internal", node.isInternal(name))
                .with(
                        "partitions",
                        partitions(topic, usage.withoutPredecessorOf(topic), health, input))
                .with("problems", health.problems(Set.of(name), false))
                .with("replicationFactor", replicationFactor(topic))
                .with("cleanupPolicy", cleanupPolicy(node.image(), name))
                .with("usage", usage.of(topic).toJson())
                .with("gaps", usage.gaps())
                .with("mirror", mirror(user, name))
                .with(
                        "may",
                        new JsonObject()
                                .with("delete", permissions.allows(user, DELETE, TOPIC, name))
                                .with("alter", permissions.allows(user, ALTER, TOPIC, name))
                                .with("read", permissions.allows(user, READ, TOPIC, name))
                                .with("write", permissions.allows(user, WRITE, TOPIC, name))
                                .with("seeSchemas", node.registry() != null)
                                .with(
                                        "seeConfigs",
                                        permissions.allows(user, DESCRIBE_CONFIGS, TOPIC, name))
                                .with(
                                        "alterConfigs",
                                        permissions.allows(user, ALTER_CONFIGS, TOPIC, name)));
    }

    /// Returns null unless the topic is a mirror, and the user may see its configs.
    private @Nullable JsonObject mirror(ConsoleUser user, String topic) {
        TopicMirror mirror = TopicMirror.of(node.image(), topic);
        return mirror == null || !permissions.allows(user, DESCRIBE_CONFIGS, TOPIC, topic)
                ? null
                : new JsonObject()
                        .with("stage", mirror.stage().toString())
                        .with("source", mirror.sourceClusterId())
                        .with(
                                "caughtUp",
                                mirror.caughtUpMs() == TopicMirror.NEVER
                                        ? null
                                        : mirror.caughtUpMs())
                        .with("haltReason", mirror.haltReason());
    }

    private JsonObject partitions(
            TopicImage topic, TopicUsage usage, ClusterHealth health, Input input) {
        Listing listing = Listing.of(input);
        int after = (int) input.number("after", 0, Integer.MAX_VALUE, -1);
        List<Row> rows = listing.sorted(rows(topic), partitionOrders(usage, health));
        Predicate<Row> isAfter = row -> row.index() > after;
        List<Integer> queried =
                listing.shownAfter(rows, isAfter).stream()
                        .filter(row ->
                                row.state().isr().contains(node.nodeId())
                                        || !usage.isUnreachable(row.state().leader()))
                        .map(Row::index)
                        .toList();
        Map<Integer, Offsets.Range> ranges =
                input.flag("brief") ? Map.of() : offsets.ranges(topic, queried);
        return listing.page(
                rows,
                row -> String.valueOf(row.index()),
                isAfter,
                row ->
                        partition(
                                row,
                                ranges.getOrDefault(row.index(), Offsets.UNKNOWN),
                                usage,
                                health));
    }

    private static SortKeys<Row> partitionOrders(TopicUsage usage, ClusterHealth health) {
        return Usage.addSortKeys(new SortKeys<Row>(), row -> usage.of(row.id(), row.state()))
                .with("id", Row::index)
                .with("state", row -> rank(row, health))
                .with("leader", row -> row.state().leader())
                .<Long>with("start", row -> usage.start(row.id(), row.state()))
                .<Long>with("end", row -> usage.end(row.id(), row.state()));
    }

    private JsonObject partition(
            Row row, Offsets.Range range, TopicUsage usage, ClusterHealth health) {
        PartitionRegistration state = row.state();
        Partition local = node.partitions().get(row.id());
        var sizes = new JsonObject();
        state.replicas()
                .forEach(broker -> sizes.put(broker.toString(), usage.size(broker, row.id())));
        return new JsonObject()
                .with("id", row.index())
                .with("leader", state.hasLeader() ? state.leader() : null)
                .with(
                        "offlineReason",
                        state.hasLeader()
                                ? null
                                : LeaderlessReason.of(node.image(), state).toString())
                .with("replicas", state.replicas())
                .with("isr", state.isr())
                .with("integrity", health.integrity(row.id(), state.replicas()).toJson())
                .with("problems", health.problems(row.id()))
                .with("reassigning", state.isReassigning())
                .with("underReplicated", state.isUnderReplicated())
                .with("underMinIsr", state.isUnderMinIsr(node.minIsr(row.id().topic())))
                .with("start", range.start() == null ? usage.start(row.id(), state) : range.start())
                .with("end", range.end())
                .with("size", local == null ? null : local.log().sizeBytes())
                .with("remote", local == null ? null : remoteUsage(List.of(local)))
                .with("usage", usage.of(row.id(), state).toJson())
                .with("replicaSizes", sizes);
    }

    private static Map<String, Object> loggedSettings(Input input) {
        return Map.of(
                "configs",
                AuditLog.settings(ConfigResource.Type.TOPIC, input.fields().get("configs")));
    }

    private JsonObject create(ConsoleUser user, Input input) {
        var topic =
                new CreatableTopic()
                        .name(input.text("name"))
                        .numPartitions(input.count("partitions", -1, Integer.MAX_VALUE, -1))
                        .replicationFactor(
                                (short) input.count("replicationFactor", -1, Short.MAX_VALUE, -1));
        input.settings("configs")
                .forEach((name, value) ->
                        topic.configs().add(new CreatableTopicConfig().name(name).value(value)));
        var request = new CreateTopicsRequest().timeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        var result = requests.call(user, Apis.CREATE_TOPICS, request).topics().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("name", topic.name());
    }

    private JsonObject delete(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        var request = new DeleteTopicsRequest().timeoutMs(TIMEOUT_MS);
        request.topics().add(new DeleteTopicState().name(topic.name()));
        var result = requests.call(user, Apis.DELETE_TOPICS, request).responses().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("name", topic.name());
    }

    private JsonObject addPartitions(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        int count = (int) input.number("count", 1, Integer.MAX_VALUE);
        var request = new CreatePartitionsRequest().timeoutMs(TIMEOUT_MS);
        request.topics()
                .add(new CreatePartitionsTopic().name(topic.name()).count(count).assignments(null));
        var result = requests.call(user, Apis.CREATE_PARTITIONS, request).results().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("name", topic.name()).with("count", count);
    }
}
