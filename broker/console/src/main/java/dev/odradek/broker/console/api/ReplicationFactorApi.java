package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.postWithPreview;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.broker.console.cluster.ClusterCounts;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.broker.console.usage.TopicUsage;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The console operation that changes the replication factor of a topic, by reassigning its
/// partitions. Repeating it changes only the partitions that are left.
public record ReplicationFactorApi(
        ConsoleNode node,
        ConsolePermissions permissions,
        Topics topics,
        ClusterUsage usage,
        NodeRequests requests) {
    private static final int TIMEOUT_MS = 10_000;

    /// A controller limits the number of records that one request may write.
    private static final int PARTITIONS_PER_REQUEST = 1_000;

    private record Change(TopicPartition id, PartitionRegistration from, List<Integer> to) {
        boolean adds(int broker) {
            return to.contains(broker) && !from.replicas().contains(broker);
        }

        boolean removes(int broker) {
            return from.replicas().contains(broker) && !to.contains(broker);
        }
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                postWithPreview(
                        "topics/replication-factor",
                        this::run,
                        to(DESCRIBE, TOPIC),
                        to(ALTER, CLUSTER)));
    }

    private JsonObject run(ConsoleUser user, Input input) {
        TopicImage topic = topics.find(user, input.text("name"));
        permissions.requireOnCluster(user, ALTER);
        int factor = (int) input.number("replicationFactor", 1, node.image().brokers().size());
        List<Change> changes = plan(user, topic, factor);
        JsonObject result =
                new JsonObject()
                        .with("name", topic.name())
                        .with("replicationFactor", factor)
                        .with("partitions", changes.size());
        if (input.flag("preview")) {
            return result.with("minIsr", node.minIsr(topic.name()))
                    .with("brokers", byBroker(changes));
        }
        start(user, topic, changes);
        return result;
    }

    private List<Change> plan(ConsoleUser user, TopicImage topic, int factor) {
        var resizer =
                new ReplicaResizer(
                        brokers(user),
                        topic.partitions().values().stream()
                                .map(PartitionRegistration::targetReplicas)
                                .toList());
        ClusterHealth health = usage.brokerHealth();
        var changes = new ArrayList<Change>();
        for (var each : topic.partitions().entrySet()) {
            var id = new TopicPartition(topic.name(), each.getKey());
            PartitionRegistration state = each.getValue();
            if (state.targetReplicas().size() == factor) {
                continue;
            }
            if (state.isReassigning()) {
                throw ConsoleException.of(
                        ErrorCode.REASSIGNMENT_IN_PROGRESS,
                        id + " is being reassigned; wait for that, or cancel it");
            }
            if (!state.hasLeader()) {
                throw Offsets.noLeader(topic, id.partition(), state);
            }
            changes.add(
                    new Change(
                            id,
                            state,
                            factor > state.replicas().size()
                                    ? grow(resizer, id, state, factor)
                                    : shrink(resizer, id, state, factor, health)));
        }
        return changes;
    }

    private List<ReplicaResizer.Broker> brokers(ConsoleUser user) {
        ClusterImage image = node.image();
        ClusterCounts.Counts counts = topics.counts(user, image, true);
        List<Integer> drained =
                node.context().live().current().get(OwnBalancerSettings.DRAIN).stream()
                        .map(id -> Integer.valueOf(id.trim()))
                        .toList();
        return image.brokers().values().stream()
                .map(each ->
                        new ReplicaResizer.Broker(
                                each.id(),
                                Objects.requireNonNullElse(each.rack(), ""),
                                each.isActive()
                                        && each.hasUncordonedDirectory()
                                        && !drained.contains(each.id()),
                                counts.replicas(each.id())))
                .toList();
    }

    private static List<Integer> grow(
            ReplicaResizer resizer, TopicPartition id, PartitionRegistration state, int factor) {
        List<Integer> replicas = resizer.grow(state.replicas(), factor);
        if (replicas.size() < factor) {
            throw invalid(
                    "%s cannot have %d replicas: too many brokers are down, drained or cordoned"
                            .formatted(id, factor));
        }
        return replicas;
    }

    private List<Integer> shrink(
            ReplicaResizer resizer,
            TopicPartition id,
            PartitionRegistration state,
            int factor,
            ClusterHealth health) {
        int minIsr = node.minIsr(id.topic());
        if (factor < minIsr) {
            throw invalid(
                    "%s has min.insync.replicas=%d; lower that setting first"
                            .formatted(id.topic(), minIsr));
        }
        List<Integer> sound =
                state.isr().stream()
                        .filter(broker -> !health.integrity(id, List.of(broker)).isSuspect())
                        .toList();
        if (sound.size() < factor) {
            throw invalid(
                    "%s has too few replicas to keep %d: some are out of sync, damaged or not responding"
                            .formatted(id, factor));
        }
        return resizer.shrink(state.replicas(), factor, state.leader(), sound);
    }

    private static ConsoleException invalid(String message) {
        return ConsoleException.of(ErrorCode.INVALID_REPLICATION_FACTOR, message);
    }

    private List<JsonObject> byBroker(List<Change> changes) {
        TopicUsage sizes = usage.topics();
        var ids = new TreeSet<Integer>();
        for (Change each : changes) {
            ids.addAll(each.from().replicas());
            ids.addAll(each.to());
        }
        var rows = new ArrayList<JsonObject>();
        for (int id : ids) {
            List<Change> added = changes.stream().filter(each -> each.adds(id)).toList();
            BrokerRegistration broker = node.image().broker(id);
            rows.add(
                    new JsonObject()
                            .with("broker", id)
                            .with("rack", broker == null ? null : broker.rack())
                            .with("added", added.size())
                            .with(
                                    "removed",
                                    changes.stream().filter(each -> each.removes(id)).count())
                            .with("bytes", bytesToCopy(added, sizes)));
        }
        return rows;
    }

    /// Returns null if a leader has not reported its size.
    private static @Nullable Long bytesToCopy(List<Change> changes, TopicUsage sizes) {
        long sum = 0;
        for (Change each : changes) {
            Long size = sizes.size(each.from().leader(), each.id());
            if (size == null) {
                return null;
            }
            sum += size;
        }
        return sum;
    }

    private void start(ConsoleUser user, TopicImage topic, List<Change> changes) {
        for (List<Change> batch :
                changes.stream().gather(Gatherers.windowFixed(PARTITIONS_PER_REQUEST)).toList()) {
            var named = new ReassignableTopic().name(topic.name());
            for (Change each : batch) {
                named.partitions()
                        .add(
                                new ReassignablePartition()
                                        .partitionIndex(each.id().partition())
                                        .replicas(each.to()));
            }
            var request = new AlterPartitionReassignmentsRequest().timeoutMs(TIMEOUT_MS);
            request.topics().add(named);
            var response = requests.call(user, Apis.ALTER_PARTITION_REASSIGNMENTS, request);
            ConsoleException.check(response.errorCode(), response.errorMessage());
            for (var result : response.responses().getFirst().partitions()) {
                ErrorCode error = ErrorCode.of(result.errorCode());
                if (error != ErrorCode.NONE) {
                    throw ConsoleException.of(
                            error,
                            "Partition %d was not reassigned, but others may have been: %s"
                                    .formatted(
                                            result.partitionIndex(),
                                            Objects.requireNonNullElse(
                                                    result.errorMessage(), error.message())));
                }
            }
        }
    }
}
