package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The validation of a StreamsGroupHeartbeat that needs no coordinator state.
///
/// Source of checks, order and messages: Kafka 4.4.0 GroupCoordinatorService.
final class HeartbeatChecks {
    private static final int UNCHANGED = -1;

    /// Limits the cost of resolving the dependencies between subtopologies, which takes repeated
    /// passes over all of them.
    private static final int MAX_SUBTOPOLOGIES = 2_000;

    private HeartbeatChecks() {}

    /// @return the error, or null if the request is valid
    static @Nullable HeartbeatError check(StreamsGroupHeartbeatRequest request) {
        String validationError = unsupported(request);
        validationError = validationError == null ? validationError(request) : validationError;
        if (validationError != null) {
            return new HeartbeatError(ErrorCode.INVALID_REQUEST, validationError);
        }
        String badTopology =
                request.topology() == null ? null : validationError(request.topology());
        return badTopology == null
                ? null
                : new HeartbeatError(ErrorCode.STREAMS_INVALID_TOPOLOGY, badTopology);
    }

    private static @Nullable String unsupported(StreamsGroupHeartbeatRequest request) {
        if (request.topology() != null) {
            for (Subtopology subtopology : request.topology().subtopologies()) {
                if (!subtopology.sourceTopicRegex().isEmpty()) {
                    return "Regular expressions for source topics are not supported yet.";
                }
            }
        }
        return null;
    }

    private static @Nullable String validationError(StreamsGroupHeartbeatRequest request) {
        boolean joins = request.memberEpoch() == MemberEpochs.JOINING;
        if (request.memberId().isBlank()) {
            return "MemberId can't be empty.";
        } else if (request.groupId().isBlank()) {
            return "GroupId can't be empty.";
        } else if (request.instanceId() != null && request.instanceId().isBlank()) {
            return "InstanceId can't be empty.";
        } else if (request.rackId() != null && request.rackId().isBlank()) {
            return "RackId can't be empty.";
        } else if (joins && request.rebalanceTimeoutMs() == UNCHANGED) {
            return "RebalanceTimeoutMs must be provided in first request.";
        } else if (joins && !isGivenAndEmpty(request.activeTasks())) {
            return "ActiveTasks must be empty when (re-)joining.";
        } else if (joins && !isGivenAndEmpty(request.standbyTasks())) {
            return "StandbyTasks must be empty when (re-)joining.";
        } else if (joins && !isGivenAndEmpty(request.warmupTasks())) {
            return "WarmupTasks must be empty when (re-)joining.";
        } else if (joins && request.topology() == null) {
            return "Topology must be non-null when (re-)joining.";
        } else if (request.memberEpoch() == MemberEpochs.LEAVING_TEMPORARILY
                && request.instanceId() == null) {
            return "InstanceId can't be null.";
        } else if (request.memberEpoch() < MemberEpochs.LEAVING_TEMPORARILY) {
            return "MemberEpoch is "
                    + request.memberEpoch()
                    + ", but must be greater than or equal to -2.";
        }
        boolean hasAll =
                request.activeTasks() != null
                        && request.standbyTasks() != null
                        && request.warmupTasks() != null;
        boolean hasAny =
                request.activeTasks() != null
                        || request.standbyTasks() != null
                        || request.warmupTasks() != null;
        if (hasAny && !hasAll) {
            return "If one task-type is non-null, all must be non-null.";
        }
        return joins || request.topology() == null
                ? null
                : "Topology can only be provided when (re-)joining.";
    }

    private static boolean isGivenAndEmpty(
            @Nullable List<StreamsGroupHeartbeatRequest.TaskIds> tasks) {
        return tasks != null && tasks.isEmpty();
    }

    private static @Nullable String validationError(
            StreamsGroupHeartbeatRequest.Topology topology) {
        int count = topology.subtopologies().size();
        if (count > MAX_SUBTOPOLOGIES) {
            return "The topology has "
                    + count
                    + " subtopologies, and must not have more than "
                    + MAX_SUBTOPOLOGIES
                    + ".";
        }
        for (Subtopology subtopology : topology.subtopologies()) {
            for (TopicInfo topic : subtopology.stateChangelogTopics()) {
                if (topic.partitions() != 0) {
                    return "Changelog topic "
                            + topic.name()
                            + " must have an undefined partition count, but it is set to "
                            + topic.partitions()
                            + ".";
                }
            }
            for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
                if (topic.partitions() < 0) {
                    return "Repartition topic "
                            + topic.name()
                            + " must not have "
                            + topic.partitions()
                            + " partitions.";
                }
            }
        }
        return topology.epoch() < 0 ? "Topology epoch must be non-negative." : null;
    }
}
