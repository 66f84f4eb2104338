package dev.odradek.controller.partition;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsResponse;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages and lists partition reassignments. Source: Kafka 4.3.1 ReplicationControlManager,
/// PartitionReassignmentReplicas, PartitionReassignmentRevert.
public final class ReassignmentControl {
    /// Starts, changes or cancels reassignments. Each partition succeeds or fails independently.
    public Decision<AlterPartitionReassignmentsResponse> alter(
            ClusterView view, AlterPartitionReassignmentsRequest request) {
        var response =
                new AlterPartitionReassignmentsResponse()
                        .errorMessage(null)
                        .allowReplicationFactorChange(request.allowReplicationFactorChange());
        var records = new ArrayList<VersionedRecord>();
        for (var topic : request.topics()) {
            var topicResult =
                    new AlterPartitionReassignmentsResponse.ReassignableTopicResponse()
                            .name(topic.name());
            for (var partition : topic.partitions()) {
                ApiError error =
                        alter(
                                view,
                                topic.name(),
                                partition.partitionIndex(),
                                partition.replicas(),
                                request.allowReplicationFactorChange(),
                                records);
                topicResult
                        .partitions()
                        .add(
                                new AlterPartitionReassignmentsResponse
                                                .ReassignablePartitionResponse()
                                        .partitionIndex(partition.partitionIndex())
                                        .errorCode(error.code().code())
                                        .errorMessage(error.message()));
            }
            response.responses().add(topicResult);
        }
        return Decision.atomic(records, response);
    }

    private static ApiError alter(
            ClusterView view,
            String topicName,
            int id,
            @Nullable List<Integer> target,
            boolean mayChangeFactor,
            List<VersionedRecord> records) {
        TopicImage topic = view.image().topics().topic(topicName);
        if (topic == null) {
            return new ApiError(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "Unable to find a topic named " + topicName + ".");
        }
        PartitionRegistration partition = topic.partition(id);
        if (partition == null) {
            return new ApiError(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "Unable to find partition " + topicName + ":" + id + ".");
        }
        return target == null
                ? cancel(view, topic, id, partition, records)
                : change(view, topic, id, partition, target, mayChangeFactor, records);
    }

    private static ApiError change(
            ClusterView view,
            TopicImage topic,
            int id,
            PartitionRegistration partition,
            List<Integer> target,
            boolean mayChangeFactor,
            List<VersionedRecord> records) {
        ApiError error = ReplicaAssignments.check(view.image(), target, -1);
        if (error.isFailure()) {
            return error;
        }
        if (!mayChangeFactor) {
            var now = new HashSet<>(partition.replicas());
            now.addAll(partition.addingReplicas());
            now.removeAll(partition.removingReplicas());
            if (now.size() != target.size()) {
                return new ApiError(
                        ErrorCode.INVALID_REPLICATION_FACTOR,
                        "The replication factor is changed from "
                                + now.size()
                                + " to "
                                + target.size());
            }
        }
        var removing = minus(partition.replicas(), target);
        var replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        // If a reassignment is already in progress, a later cancellation must still restore the
        // original replicas (KIP-455), so the adding replicas are computed relative to the original
        // ones. Kafka's controller loses track of the original replicas in this case, and the
        // reassignment may never complete there.
        var original = minus(partition.replicas(), partition.addingReplicas());
        var adding = minus(replicas, original);
        view.change(topic, id, partition)
                .replicas(replicas, removing, adding)
                .record()
                .ifPresent(records::add);
        ControllerMoment.REASSIGNMENT_BEGUN.reach();
        return ApiError.NONE;
    }

    /// Returns the change that starts a reassignment to `target` for the balancer, which has
    /// validated it.
    ///
    /// Unlike an operator's request, it removes at once the replicas that an earlier reassignment
    /// was still copying and `target` omits. Their disk may be full, and Kafka's controller would
    /// never complete a reassignment that both adds and removes a broker. For the same reason, an
    /// omitted replica that has caught up is no longer listed as being added.
    public static PartitionChange redirect(
            ClusterView view,
            TopicImage topic,
            int id,
            PartitionRegistration partition,
            List<Integer> target) {
        var omitted = minus(partition.addingReplicas(), target);
        var abandoned = minus(minus(omitted, partition.isr()), partition.elr());
        var removing = minus(minus(partition.replicas(), target), abandoned);
        var replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        var adding = minus(target, minus(partition.replicas(), partition.addingReplicas()));
        return view.change(topic, id, partition).replicas(replicas, removing, adding);
    }

    private static List<Integer> minus(List<Integer> all, Collection<Integer> some) {
        return all.stream().filter(b -> !some.contains(b)).distinct().sorted().toList();
    }

    private static List<Integer> plus(List<Integer> first, List<Integer> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static ApiError cancel(
            ClusterView view,
            TopicImage topic,
            int id,
            PartitionRegistration partition,
            List<VersionedRecord> records) {
        if (!partition.isReassigning()) {
            return ApiError.of(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
        }
        var adding = partition.addingReplicas();
        var replicas = partition.replicas().stream().filter(b -> !adding.contains(b)).toList();
        var isr = partition.isr().stream().filter(b -> !adding.contains(b)).toList();
        boolean uncleanAllowed = view.isUncleanElectionEnabled(topic);
        if (isr.isEmpty()) {
            if (replicas.isEmpty()) {
                return new ApiError(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "Invalid replica assignment: addingReplicas contains all replicas.");
            }
            if (!uncleanAllowed) {
                return new ApiError(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "Unable to revert partition assignment for "
                                + topic.name()
                                + ":"
                                + id
                                + " because it would require an unclean leader election.");
            }
        }
        ControllerMoment.REASSIGNMENT_CANCELED.reach();
        if (adding.contains(partition.leader())) {
            // Only the leader has every record, so it is removed as by any other reassignment: once
            // an original replica is in sync, and has taken over.
            var leader = List.of(partition.leader());
            view.change(topic, id, partition)
                    .isr(plus(isr, leader))
                    .replicas(plus(replicas, leader), leader, leader)
                    .record()
                    .ifPresent(records::add);
            return ApiError.NONE;
        }
        // An original replica in the ELR has all committed records, which the first one may lack.
        if (isr.isEmpty() && partition.elr().stream().noneMatch(replicas::contains)) {
            isr = List.of(replicas.getFirst());
        }
        var change =
                view.change(topic, id, partition).isr(isr).replicas(replicas, List.of(), List.of());
        if (uncleanAllowed) {
            change.election(PartitionChange.Election.UNCLEAN);
        }
        change.record().ifPresent(records::add);
        return ApiError.NONE;
    }

    /// Lists the ongoing reassignments of the requested topics, or of all topics.
    public static ListPartitionReassignmentsResponse list(
            ClusterImage image, ListPartitionReassignmentsRequest request) {
        var response = new ListPartitionReassignmentsResponse().errorMessage(null);
        var target = request.topics();
        if (target == null) {
            for (String name : image.topics().reassigning()) {
                TopicImage topic = Objects.requireNonNull(image.topics().topic(name));
                list(response, topic, topic.partitions().keySet());
            }
        } else {
            for (var requested : target) {
                TopicImage topic = image.topics().topic(requested.name());
                if (topic != null) {
                    list(response, topic, requested.partitionIndexes());
                }
            }
        }
        return response;
    }

    private static void list(
            ListPartitionReassignmentsResponse response,
            TopicImage topic,
            Collection<Integer> partitionIds) {
        var ongoing =
                new ListPartitionReassignmentsResponse.OngoingTopicReassignment()
                        .name(topic.name());
        for (int id : partitionIds) {
            PartitionRegistration partition = topic.partition(id);
            if (partition != null && partition.isReassigning()) {
                ongoing.partitions()
                        .add(
                                new ListPartitionReassignmentsResponse
                                                .OngoingPartitionReassignment()
                                        .partitionIndex(id)
                                        .replicas(new ArrayList<>(partition.replicas()))
                                        .addingReplicas(new ArrayList<>(partition.addingReplicas()))
                                        .removingReplicas(
                                                new ArrayList<>(partition.removingReplicas())));
            }
        }
        if (!ongoing.partitions().isEmpty()) {
            response.topics().add(ongoing);
        }
    }
}
