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
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteStatus.Usage;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Console operations for topics and their partitions. Reads come from this node's memory, and
/// changes go through the controller.
public final class TopicsApi {
    private static final int TIMEOUT_MS = 10_000;

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final Offsets offsets;
    private final NodeRequests requests;

    /// The names of topics with offline or under-replicated partitions.
    private final TopicsMemo<Set<String>> unhealthyTopics =
            new TopicsMemo<>(TopicsApi::unhealthyTopics);

    public TopicsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            Offsets offsets,
            NodeRequests requests) {
        this.node = node;
        this.permissions = permissions;
        this.topics = topics;
        this.offsets = offsets;
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("topics", this::list, to(DESCRIBE, TOPIC)),
                get("topic", this::show, to(DESCRIBE, TOPIC)),
                post("topics/create", this::create, to(CREATE, TOPIC)),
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
        Set<String> wanted = onlyUnhealthy ? unhealthyTopics.of(image.topics()) : Set.of();
        List<TopicImage> found =
                topics.all(
                        user,
                        image,
                        topic ->
                                (showsInternal || !InternalTopics.isInternal(topic.name()))
                                        && listing.matches(topic.name())
                                        && (!onlyUnhealthy || wanted.contains(topic.name())));
        return listing.page(found, TopicImage::name, topic -> summary(image, topic));
    }

    private static Set<String> unhealthyTopics(TopicsImage topics) {
        return topics.byName().values().stream()
                .filter(TopicsApi::isUnhealthy)
                .map(TopicImage::name)
                .collect(Collectors.toUnmodifiableSet());
    }

    private static boolean isUnhealthy(TopicImage topic) {
        for (PartitionRegistration partition : topic.partitions().values()) {
            if (!partition.hasLeader() || ClusterCounts.isUnderReplicated(partition)) {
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
                .with("internal", InternalTopics.isInternal(topic.name()))
                .with("partitions", counts.partitions)
                .with("replicationFactor", replicationFactor(topic))
                .with("underReplicated", counts.underReplicated)
                .with("offline", counts.offline)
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
                : topic.partitions().values().iterator().next().replicas().size();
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
        List<Usage> usages =
                replicas.stream()
                        .map(replica -> replica.remote().status().usage(replica))
                        .filter(Objects::nonNull)
                        .toList();
        return usages.isEmpty()
                ? null
                : new JsonObject()
                        .with("size", usages.stream().mapToLong(Usage::remoteBytes).sum())
                        .with("lag", usages.stream().mapToLong(Usage::lagBytes).sum());
    }

    private JsonObject show(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        String name = topic.name();
        Listing listing = Listing.of(input);
        int after = (int) input.number("after", 0, Integer.MAX_VALUE, -1);
        List<Integer> shown =
                topic.partitions().keySet().stream()
                        .filter(each -> each > after)
                        .limit(listing.limit())
                        .toList();
        Map<Integer, Offsets.Range> ranges = offsets.ranges(topic, shown);
        JsonObject partitions =
                listing.page(
                        new ArrayList<>(topic.partitions().entrySet()),
                        each -> String.valueOf(each.getKey()),
                        each -> each.getKey() > after,
                        each ->
                                partition(
                                        new TopicPartition(name, each.getKey()),
                                        each.getValue(),
                                        ranges.getOrDefault(each.getKey(), Offsets.UNKNOWN)));
        return new JsonObject()
                .with("name", name)
                .with("id", topic.id().toString())
                .with("internal", InternalTopics.isInternal(name))
                .with("partitions", partitions)
                .with(
                        "may",
                        new JsonObject()
                                .with("delete", permissions.allows(user, DELETE, TOPIC, name))
                                .with("alter", permissions.allows(user, ALTER, TOPIC, name))
                                .with("read", permissions.allows(user, READ, TOPIC, name))
                                .with("write", permissions.allows(user, WRITE, TOPIC, name))
                                .with(
                                        "seeConfigs",
                                        permissions.allows(user, DESCRIBE_CONFIGS, TOPIC, name))
                                .with(
                                        "alterConfigs",
                                        permissions.allows(user, ALTER_CONFIGS, TOPIC, name)));
    }

    private JsonObject partition(
            TopicPartition id, PartitionRegistration partition, Offsets.Range range) {
        Partition local = node.partitions().get(id);
        return new JsonObject()
                .with("id", id.partition())
                .with("leader", partition.hasLeader() ? partition.leader() : null)
                .with("replicas", partition.replicas())
                .with("isr", partition.isr())
                .with("start", range.start())
                .with("end", range.end())
                .with("size", local == null ? null : local.log().sizeBytes())
                .with("remote", local == null ? null : remoteUsage(List.of(local)));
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
