package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.balance.StuckMoves.Cause;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.ReplicaSizes;
import dev.odradek.broker.console.cluster.ReplicaSizes.Replica;
import dev.odradek.broker.console.cluster.TopicsMemo;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.wire.DescribeQuorumMessages;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Console operations for partition reassignments and the metadata quorum.
public final class ClusterApi {
    private static final int TIMEOUT_MS = 10_000;
    private static final SortKeys<Reassignment> COLUMNS =
            new SortKeys<Reassignment>()
                    .with("topic", Reassignment::topic)
                    .with("partition", Reassignment::partition);

    private final ConsoleNode node;
    private final ConsolePermissions permissions;
    private final NodeRequests requests;
    private final TopicsMemo<List<Reassignment>> reassigning =
            new TopicsMemo<>(ClusterApi::reassigning);

    private record Reassignment(String topic, int partition, PartitionRegistration registration) {
        Replica on(int broker) {
            return new Replica(broker, topic, partition);
        }
    }

    public ClusterApi(ConsoleNode node, ConsolePermissions permissions, NodeRequests requests) {
        this.node = node;
        this.permissions = permissions;
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("moves", this::reassignments, to(DESCRIBE, CLUSTER)),
                post("moves/start", this::start, to(ALTER, CLUSTER)),
                post("moves/cancel", this::cancel, to(ALTER, CLUSTER)),
                get("quorum", this::quorum, to(DESCRIBE, CLUSTER)));
    }

    private JsonObject reassignments(ConsoleUser user, Input input) {
        permissions.requireOnCluster(user, DESCRIBE);
        Listing listing = Listing.of(input);
        List<Reassignment> found =
                listing.sorted(
                        reassigning.of(node.image().topics()).stream()
                                .filter(move -> listing.matches(move.topic()))
                                .toList(),
                        COLUMNS);
        var replicas = new ArrayList<Replica>();
        for (Reassignment move : listing.shownByIndex(found)) {
            move.registration().replicas().forEach(broker -> replicas.add(move.on(broker)));
        }
        ReplicaSizes sizes = ReplicaSizes.query(requests, node.clock(), user, replicas);
        return listing.pageByIndex(found, move -> item(move, sizes));
    }

    /// Returns the JSON item of a reassignment. `size` is the replica's size in bytes on the
    /// leader, and `copied` is its size on each broker that is being added.
    private JsonObject item(Reassignment move, ReplicaSizes sizes) {
        PartitionRegistration registration = move.registration();
        var copied = new JsonObject();
        for (int broker : registration.addingReplicas()) {
            copied.put(Integer.toString(broker), sizes.bytes(move.on(broker)));
        }
        return new JsonObject()
                .with("topic", move.topic())
                .with("partition", move.partition())
                .with("replicas", registration.replicas())
                .with("isr", registration.isr())
                .with("adding", registration.addingReplicas())
                .with("removing", registration.removingReplicas())
                .with("size", sizes.bytes(move.on(registration.leader())))
                .with("copied", copied)
                .with("obstacle", obstacle(registration));
    }

    /// Returns the reason why a reassignment cannot complete, or null if the metadata shows none.
    private @Nullable String obstacle(PartitionRegistration partition) {
        for (int id : partition.awaitedReplicas()) {
            Cause cause = Cause.of(partition, node.image().broker(id));
            if (cause == Cause.NO_LEADER) {
                return "The partition has no leader to copy from.";
            }
            if (cause == Cause.TARGET_FENCED) {
                return "Broker %d is down.".formatted(id);
            }
        }
        return null;
    }

    private static List<Reassignment> reassigning(TopicsImage topics) {
        var found = new ArrayList<Reassignment>();
        for (String name : topics.reassigning()) {
            TopicImage topic = Objects.requireNonNull(topics.topic(name));
            topic.partitions()
                    .forEach((partition, registration) -> {
                        if (registration.isReassigning()) {
                            found.add(new Reassignment(topic.name(), partition, registration));
                        }
                    });
        }
        return found;
    }

    private JsonObject start(ConsoleUser user, Input input) {
        List<Integer> replicas = input.numbers("replicas");
        if (replicas.isEmpty()) {
            throw ConsoleException.badRequest(
                    "replicas must list the brokers to assign the partition to");
        }
        return move(user, input, replicas);
    }

    private JsonObject cancel(ConsoleUser user, Input input) {
        return move(user, input, null);
    }

    private JsonObject move(ConsoleUser user, Input input, @Nullable List<Integer> replicas) {
        var topic = new ReassignableTopic().name(input.text("topic"));
        int partition = (int) input.number("partition", 0, Integer.MAX_VALUE);
        topic.partitions()
                .add(new ReassignablePartition().partitionIndex(partition).replicas(replicas));
        var request = new AlterPartitionReassignmentsRequest().timeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        var response = requests.call(user, Apis.ALTER_PARTITION_REASSIGNMENTS, request);
        ConsoleException.check(response.errorCode(), response.errorMessage());
        var result = response.responses().getFirst().partitions().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("topic", topic.name()).with("partition", partition);
    }

    private JsonObject quorum(ConsoleUser user, Input input) {
        return node.hasLostController() ? lastKnownQuorum(user) : describeQuorum(user);
    }

    /// Lists the voters without their positions, which only a leader knows.
    private JsonObject lastKnownQuorum(ConsoleUser user) {
        permissions.requireOnCluster(user, DESCRIBE);
        MetadataQuorum quorum = node.context().metadata().quorum();
        return new JsonObject()
                .with("leaderId", -1)
                .with("epoch", quorum.leader().epoch())
                .with("highWatermark", null)
                .with(
                        "voters",
                        quorum.voters().ids().stream()
                                .map(id -> new JsonObject().with("id", id))
                                .toList())
                .with("observers", List.of());
    }

    private JsonObject describeQuorum(ConsoleUser user) {
        var response = requests.call(user, Apis.DESCRIBE_QUORUM, DescribeQuorumMessages.request());
        ConsoleException.check(response.errorCode(), response.errorMessage());
        var quorum = response.topics().getFirst().partitions().getFirst();
        ConsoleException.check(quorum.errorCode(), quorum.errorMessage());
        long end =
                quorum.currentVoters().stream()
                        .filter(voter -> voter.replicaId() == quorum.leaderId())
                        .mapToLong(DescribeQuorumResponse.ReplicaState::logEndOffset)
                        .findFirst()
                        .orElse(quorum.highWatermark());
        return new JsonObject()
                .with("leaderId", quorum.leaderId())
                .with("epoch", quorum.leaderEpoch())
                .with("highWatermark", quorum.highWatermark())
                .with("voters", replicas(quorum.currentVoters(), end))
                .with("observers", replicas(quorum.observers(), end));
    }

    private static List<JsonObject> replicas(
            List<DescribeQuorumResponse.ReplicaState> replicas, long end) {
        return replicas.stream()
                .map(each ->
                        new JsonObject()
                                .with("id", each.replicaId())
                                .with("logEndOffset", nullIfNegative(each.logEndOffset()))
                                .with(
                                        "lag",
                                        each.logEndOffset() < 0
                                                ? null
                                                : Math.max(0, end - each.logEndOffset()))
                                .with("lastCaughtUp", nullIfNegative(each.lastCaughtUpTimestamp())))
                .toList();
    }

    private static @Nullable Long nullIfNegative(long value) {
        return value < 0 ? null : (Long) value;
    }
}
