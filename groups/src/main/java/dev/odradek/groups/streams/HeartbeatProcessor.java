package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsHash;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.streams.ConfiguredTopology.Problem;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Processes one heartbeat of a joining or existing member. The outcome is a response and records
/// that take effect after the operation.
///
/// ```
/// member -> topology -> its topics -> group epoch -> target assignment -> member's tasks
/// ```
///
/// Source: Kafka 4.4.0 GroupMetadataManager.streamsGroupHeartbeat.
final class HeartbeatProcessor {
    private static final int JOINING = 0;
    private static final int UNCHANGED = -1;
    private static final int NOT_READY = -1;
    private static final int MISSING_TAGS_SINCE = 1;

    /// The member's target tasks and the group epoch for which they were computed.
    private record Target(int epoch, TaskSet tasks) {}

    private final StreamsGroupHeartbeatRequest request;
    private final StreamsGroup group;
    private final int apiVersion;
    private final StreamsMember before;

    /// The ID under which the group knows the member; see [MemberUpdate].
    private final String previousId;

    private final StreamsSettings.PerGroup settings;
    private final TopicsView topics;
    private final InitialDelays delays;
    private final List<CoordinatorRecord> records = new ArrayList<>();
    private final List<Status> statuses = new ArrayList<>();
    private final StreamsGroupHeartbeatResponse response = new StreamsGroupHeartbeatResponse();
    private StreamsMember member;

    /// Whether the group epoch must be bumped.
    private boolean needsEpochBump;

    /// @param group the member's group; [StreamsGroupStore#newDetachedGroup] if the group is new
    /// @param known the member that sent the heartbeat or, if a static member returns, its
    ///   predecessor; null for a new member
    /// @param topics the topic metadata for this operation
    HeartbeatProcessor(
            ClientContext client,
            StreamsGroupHeartbeatRequest request,
            StreamsGroup group,
            @Nullable StreamsMember known,
            StreamsSettings.PerGroup settings,
            TopicsView topics,
            InitialDelays delays) {
        this.request = request;
        this.group = group;
        this.settings = settings;
        this.topics = topics;
        this.delays = delays;
        apiVersion = client.apiVersion();
        previousId = known == null ? request.memberId() : known.memberId();
        if (known == null) {
            before = StreamsMember.unknown(request.memberId());
        } else if (known.hasLeftTemporarily() && request.instanceId() != null) {
            before = known.successor(request.memberId());
            records.addAll(StreamsRecords.replacement(group, previousId, before));
        } else {
            before = known;
        }
        member = before.with(profile(before.profile(), client, request));
    }

    /// Merges the fields that the request sets into the member's previous profile. A join without
    /// an endpoint removes the previous one.
    private static StreamsMemberProfile profile(
            StreamsMemberProfile before, ClientContext client, StreamsGroupHeartbeatRequest q) {
        StreamsMemberProfile.Endpoint endpoint =
                q.memberEpoch() == JOINING ? null : before.endpoint();
        if (q.userEndpoint() != null) {
            endpoint =
                    new StreamsMemberProfile.Endpoint(
                            q.userEndpoint().host(), q.userEndpoint().port());
        }
        Map<String, String> tags = before.clientTags();
        if (q.clientTags() != null) {
            tags = new HashMap<>();
            for (var tag : q.clientTags()) {
                tags.put(tag.key(), tag.value());
            }
        }
        return new StreamsMemberProfile(
                q.instanceId() == null ? before.instanceId() : q.instanceId(),
                q.rackId() == null ? before.rackId() : q.rackId(),
                client.clientId(),
                client.clientHost(),
                q.rebalanceTimeoutMs() == UNCHANGED
                        ? before.rebalanceTimeoutMs()
                        : q.rebalanceTimeoutMs(),
                q.topology() == null ? before.topologyEpoch() : q.topology().epoch(),
                q.processId() == null ? before.processId() : q.processId(),
                endpoint,
                tags);
    }

    /// Returns the tasks that the member reports as owned, or null if not reported.
    static @Nullable TaskSet owned(StreamsGroupHeartbeatRequest q) {
        return q.activeTasks() == null || q.standbyTasks() == null || q.warmupTasks() == null
                ? null
                : new TaskSet(
                        tasks(q.activeTasks()), tasks(q.standbyTasks()), tasks(q.warmupTasks()));
    }

    private static Set<TaskId> tasks(List<TaskIds> all) {
        var tasks = new HashSet<TaskId>();
        all.forEach(each ->
                each.partitions().forEach(p -> tasks.add(new TaskId(each.subtopologyId(), p))));
        return tasks;
    }

    /// Processes the heartbeat. The changes are not visible until the caller appends [#records].
    ///
    /// @param result receives timer changes
    /// @return the error, or null on success
    @Nullable HeartbeatError process(CoordinatorResult result) {
        String groupId = group.groupId();
        if (!member.equals(before)) {
            records.add(StreamsRecords.profile(groupId, member));
            // A static member that restarts on another host must not cause a rebalance.
            needsEpochBump =
                    request.instanceId() == null
                            || !member.profile().isAssignedLike(before.profile());
        }
        Topology topology = group.topology();
        StreamsGroupTopologyValue sent =
                request.topology() == null ? null : StreamsRecords.topology(request.topology());
        if (topology == null && sent != null) {
            topology = Topology.of(sent);
            records.add(StreamsRecords.topology(groupId, sent));
        } else if (topology == null) {
            return new HeartbeatError(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "The group has no stored topology. The member must rejoin with its"
                            + " topology.");
        } else if (sent != null
                && sent.epoch() >= topology.epoch()
                && !Topology.of(sent).equals(topology)) {
            return new HeartbeatError(
                    ErrorCode.INVALID_REQUEST, "Topology updates are not supported yet.");
        }
        if (group.topology() != null && member.profile().topologyEpoch() < topology.epoch()) {
            addStatus(
                    StatusCode.STALE_TOPOLOGY,
                    "The member's topology epoch "
                            + member.profile().topologyEpoch()
                            + " is behind the group's topology epoch "
                            + topology.epoch()
                            + ".");
        }

        long metadataHash = configure(topology);
        ConfiguredTopology configured = Objects.requireNonNull(group.configured());
        HeartbeatError rejection = check(configured);
        if (rejection != null) {
            return rejection;
        }
        if (request.taskOffsets() != null || request.taskEndOffsets() != null) {
            group.taskOffsets(
                    member.memberId(),
                    group.taskOffsets(member.memberId()).with(request, topology));
        }
        int epoch =
                maybeBumpEpoch(metadataHash, configured.isReady() ? topology.epoch() : NOT_READY);
        reconcile(assign(epoch, configured, result), result);
        respond(topology, configured.problem());
        checkClientTags();
        return null;
    }

    /// Resolves the topology again if its topics changed.
    ///
    /// @return the hash of the topology's topics
    private long configure(Topology topology) {
        long knownHash = group.epochs().metadataHash();
        boolean isConfigured = group.topology() != null && group.configured() != null;
        if (isConfigured && group.isChecked(topics.contentVersion())) {
            return knownHash;
        }
        long hash = TopicsHash.of(topology.requiredTopics(), topics);
        if (!isConfigured || hash != knownHash) {
            group.configured(TopologySetup.configure(topology, topics));
        }
        needsEpochBump |= hash != knownHash;
        group.markChecked(topics.contentVersion(), hash);
        return hash;
    }

    private @Nullable HeartbeatError check(ConfiguredTopology configured) {
        Problem problem = configured.problem();
        if (problem != null && problem.status() == null) {
            return new HeartbeatError(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem.detail());
        }
        var errors = new ArrayList<@Nullable String>();
        if (configured.isReady()) {
            errors.add(validationError(request.activeTasks(), configured.subtopologies()));
            errors.add(validationError(request.standbyTasks(), configured.subtopologies()));
            errors.add(validationError(request.warmupTasks(), configured.subtopologies()));
        }
        errors.add(TaskOffsets.validationError(request.taskOffsets()));
        errors.add(TaskOffsets.validationError(request.taskEndOffsets()));
        for (String error : errors) {
            if (error != null) {
                return new HeartbeatError(ErrorCode.INVALID_REQUEST, error);
            }
        }
        return null;
    }

    private static @Nullable String validationError(
            @Nullable List<TaskIds> tasks, Map<String, SubtopologyTasks> subtopologies) {
        for (TaskIds each : tasks == null ? List.<TaskIds>of() : tasks) {
            SubtopologyTasks subtopology = subtopologies.get(each.subtopologyId());
            if (subtopology == null) {
                return "Subtopology " + each.subtopologyId() + " does not exist in the topology.";
            }
            for (int partition : each.partitions()) {
                if (partition < 0 || partition >= subtopology.taskCount()) {
                    return "Task "
                            + partition
                            + " for subtopology "
                            + each.subtopologyId()
                            + " is invalid. Number of tasks for this subtopology: "
                            + subtopology.taskCount();
                }
            }
        }
        return null;
    }

    /// @return the group epoch, after a bump if one was needed
    private int maybeBumpEpoch(long metadataHash, int validatedTopology) {
        StreamsGroup.Epochs epochs = group.epochs();
        Map<String, String> configs = TargetTasks.configs(settings);
        needsEpochBump |=
                validatedTopology != epochs.validatedTopology()
                        || !configs.equals(epochs.assignmentConfigs());
        if (!needsEpochBump) {
            return epochs.group();
        }
        StreamsGroup.Epochs bumped =
                epochs.withGroupEpoch(epochs.group() + 1, metadataHash, validatedTopology, configs);
        records.add(StreamsRecords.group(group.groupId(), bumped));
        return bumped.group();
    }

    private Target assign(int epoch, ConfiguredTopology configured, CoordinatorResult result) {
        StreamsGroup.Epochs epochs = group.epochs();
        if (group.isEmpty()) {
            delays.begin(group.groupId(), settings.initialDelayMs(), result);
        }
        if (delays.isWaiting(group.groupId())) {
            addStatus(
                    StatusCode.ASSIGNMENT_DELAYED,
                    "Assignment delayed due to the configured initial rebalance delay.");
            return new Target(epochs.assignment(), TaskSet.NONE);
        }
        if (epochs.assignment() >= epoch) {
            return lastTarget();
        }
        if (!TargetTasks.hasIntervalElapsed(
                group, settings.assignmentIntervalMs(), result.nowMs())) {
            addStatus(
                    StatusCode.ASSIGNMENT_DELAYED,
                    "Assignment delayed due to the configured assignment interval.");
            return lastTarget();
        }
        Map<String, TaskSet> assigned =
                new TargetTasks(group, settings.assignor(), TargetTasks.configs(settings))
                        .assign(update(), configured, epoch, result.nowMs(), records);
        if (assigned == null) {
            // An error would stop the application. The next heartbeat calls the assignor again.
            addStatus(
                    StatusCode.ASSIGNMENT_DELAYED,
                    "Assignment delayed because the task assignor "
                            + settings.assignor().name()
                            + " failed. See the log of the group coordinator.");
            return lastTarget();
        }
        return new Target(epoch, assigned.getOrDefault(member.memberId(), TaskSet.NONE));
    }

    private Target lastTarget() {
        return new Target(
                group.epochs().assignment(),
                Objects.requireNonNullElse(group.target(previousId), TaskSet.NONE));
    }

    private void reconcile(Target target, CoordinatorResult result) {
        if (member.current().isReconciledTo(target.epoch())) {
            return;
        }
        CurrentTasks next =
                new TaskReconciliation(
                                group.owners(),
                                member,
                                target.epoch(),
                                target.tasks(),
                                owned(request))
                        .next();
        if (!next.equals(member.current())) {
            member = member.with(next);
            records.add(StreamsRecords.current(group.groupId(), member));
            MemberTimers.awaitRevocation(group, member, result);
        }
    }

    private void respond(Topology topology, @Nullable Problem problem) {
        if (request.shutdownApplication()) {
            group.requestShutdown(member.memberId());
        }
        AssignedTasks assigned = member.current().assigned();
        response.memberId(member.memberId())
                .memberEpoch(member.epoch())
                .heartbeatIntervalMs(settings.heartbeatIntervalMs())
                .taskOffsetIntervalMs(settings.taskOffsetIntervalMs())
                .acceptableRecoveryLag(settings.acceptableRecoveryLag())
                .status(statuses);
        boolean hasNewTasks = !assigned.equals(before.current().assigned());
        StreamsMemberProfile.Endpoint endpoint = member.profile().endpoint();
        if (!Objects.equals(endpoint, before.profile().endpoint())
                || (hasNewTasks && endpoint != null)) {
            group.bumpEndpointsEpoch();
        }
        if (request.memberEpoch() == JOINING || hasNewTasks || mayHaveMissedTasks()) {
            response.activeTasks(taskIds(assigned.active().keySet()))
                    .standbyTasks(taskIds(assigned.standby()))
                    .warmupTasks(taskIds(assigned.warmup()));
        }
        if (group.endpointsEpoch() != request.endpointInformationEpoch()) {
            response.partitionsByUserEndpoint(
                    UserEndpoints.of(update().membersOf(group), topology, topics));
        }
        if (problem != null && problem.status() != null) {
            addStatus(problem.status(), problem.detail());
        }
        if (group.shutdownRequester() != null) {
            addStatus(
                    StatusCode.SHUTDOWN_APPLICATION,
                    "Streams group member "
                            + group.shutdownRequester()
                            + " encountered a fatal error and requested a shutdown for the entire"
                            + " application.");
        }
    }

    /// Whether the member reports other tasks than its assignment, and the response with that
    /// assignment may have been lost. Its tasks would then never run unless they are sent again.
    private boolean mayHaveMissedTasks() {
        CurrentTasks current = member.current();
        TaskSet owned = owned(request);
        if (owned == null || owned.equals(current.assigned().tasks())) {
            return false;
        }
        // If the assignment came with a new epoch, a member that uses this epoch has received it.
        boolean isReceived =
                current.previousEpoch() != current.epoch()
                        && request.memberEpoch() == current.epoch();
        return !isReceived || !owned.isSubsetOf(current.assigned());
    }

    private void checkClientTags() {
        List<String> missing =
                settings.rackAwareTags().stream()
                        .filter(tag -> !member.profile().clientTags().containsKey(tag))
                        .toList();
        if (!missing.isEmpty() && apiVersion >= MISSING_TAGS_SINCE) {
            addStatus(
                    StatusCode.MISSING_CLIENT_TAGS,
                    "Missing required client tags for rack-aware standby assignment: "
                            + missing
                            + ". Configure them via 'client.tag.<tagKey>' in your Streams config.");
        }
    }

    private MemberUpdate update() {
        return new MemberUpdate(member, previousId);
    }

    private void addStatus(StatusCode status, String detail) {
        statuses.add(status.with(detail));
    }

    private static List<StreamsGroupHeartbeatResponse.TaskIds> taskIds(Collection<TaskId> tasks) {
        var all = new ArrayList<StreamsGroupHeartbeatResponse.TaskIds>();
        StreamsRecords.bySubtopology(tasks)
                .forEach((id, partitions) ->
                        all.add(
                                new StreamsGroupHeartbeatResponse.TaskIds()
                                        .subtopologyId(id)
                                        .partitions(partitions)));
        return all;
    }

    /// Returns the records to append.
    List<CoordinatorRecord> records() {
        return records;
    }

    /// Returns the epoch of the topology that the member runs.
    int topologyEpoch() {
        return member.profile().topologyEpoch();
    }

    /// Returns whether the group epoch was bumped.
    boolean isRebalance() {
        return needsEpochBump;
    }

    StreamsGroupHeartbeatResponse response() {
        return response;
    }
}
