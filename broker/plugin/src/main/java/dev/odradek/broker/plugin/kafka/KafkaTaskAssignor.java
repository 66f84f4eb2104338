package dev.odradek.broker.plugin.kafka;

import dev.odradek.groups.streams.AssignmentSpec;
import dev.odradek.groups.streams.SubtopologyTasks;
import dev.odradek.groups.streams.TaskId;
import dev.odradek.groups.streams.TaskSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.assignor.AssignmentConfigs;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignmentMetadata;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignmentState;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignorException;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.jspecify.annotations.Nullable;

/// Assigns the tasks of streams groups with a custom assignor (KIP-1357). An assignment that the
/// members could not reach counts as a failure of the assignor.
final class KafkaTaskAssignor implements dev.odradek.groups.streams.TaskAssignor {
    private final Plugin<TaskAssignor> assignor;
    private final String name;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the assignor's `name()`
    ///   fails
    KafkaTaskAssignor(Plugin<TaskAssignor> assignor) {
        this.assignor = assignor;
        this.name = assignor.name(TaskAssignor::name);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public @Nullable Map<String, TaskSet> assign(AssignmentSpec spec) {
        try {
            var group = new GroupView(spec);
            var assignment = new HashMap<String, TaskSet>();
            assignor.call(instance -> instance.assign(group, group))
                    .members()
                    .forEach((memberId, tasks) ->
                            assignment.put(
                                    memberId,
                                    new TaskSet(
                                            fromKafka(tasks.activeTasks()),
                                            fromKafka(tasks.standbyTasks()),
                                            Set.of())));
            String validationError = spec.validationError(assignment);
            if (validationError != null) {
                throw new TaskAssignorException("The assignment is invalid: " + validationError);
            }
            return assignment;
        } catch (RuntimeException | LinkageError e) {
            assignor.logFailure(
                    "task assignment",
                    "the group keeps its last assignment, and the next heartbeat tries again",
                    e);
            return null;
        }
    }

    private static Set<TaskId> fromKafka(Map<String, Set<Integer>> tasks) {
        var all = new HashSet<TaskId>();
        tasks.forEach((id, partitions) ->
                partitions.forEach(partition -> all.add(new TaskId(id, partition))));
        return all;
    }

    private static Map<String, Set<Integer>> toKafka(Set<TaskId> tasks) {
        var all = new HashMap<String, Set<Integer>>();
        tasks.forEach(task ->
                all.computeIfAbsent(task.subtopologyId(), _ -> new HashSet<>())
                        .add(task.partition()));
        return all;
    }

    private static Map<String, Map<Integer, Long>> toKafka(Map<TaskId, Long> offsets) {
        var all = new HashMap<String, Map<Integer, Long>>();
        offsets.forEach((task, offset) ->
                all.computeIfAbsent(task.subtopologyId(), _ -> new HashMap<>())
                        .put(task.partition(), offset));
        return all;
    }

    /// A read-only view of the group and its topology.
    private static final class GroupView implements GroupSpec, TopologyDescriber {
        private final AssignmentSpec spec;
        private final Map<String, MemberView> members = new LinkedHashMap<>();

        GroupView(AssignmentSpec spec) {
            this.spec = spec;
            spec.members()
                    .forEach((memberId, member) -> members.put(memberId, MemberView.of(member)));
        }

        @Override
        public Collection<String> memberIds() {
            return Collections.unmodifiableSet(members.keySet());
        }

        @Override
        public MemberView memberMetadata(String memberId) {
            MemberView member = members.get(memberId);
            if (member == null) {
                throw new IllegalArgumentException("The group has no member " + memberId);
            }
            return member;
        }

        @Override
        public MemberAssignmentState memberAssignmentState(String memberId) {
            return memberMetadata(memberId);
        }

        @Override
        public AssignmentConfigs configs() {
            return new Configs(spec.standbyReplicas(), spec.rackAwareTags());
        }

        @Override
        public List<String> subtopologies() {
            return List.copyOf(spec.subtopologies().keySet());
        }

        @Override
        public int maxNumInputPartitions(String subtopologyId) {
            return subtopology(subtopologyId).taskCount();
        }

        @Override
        public boolean isStateful(String subtopologyId) {
            return subtopology(subtopologyId).isStateful();
        }

        private SubtopologyTasks subtopology(String id) {
            SubtopologyTasks subtopology = spec.subtopologies().get(id);
            if (subtopology == null) {
                throw new NoSuchElementException("The topology has no subtopology " + id);
            }
            return subtopology;
        }
    }

    private record Configs(int numStandbyReplicas, List<String> rackAwareAssignmentTags)
            implements AssignmentConfigs {}

    private record MemberView(
            Optional<String> instanceId,
            Optional<String> rackId,
            String processId,
            Map<String, String> clientTags,
            Map<String, Set<Integer>> activeTasks,
            Map<String, Set<Integer>> standbyTasks,
            Map<String, Set<Integer>> warmupTasks,
            Map<String, Map<Integer, Long>> taskOffsets,
            Map<String, Map<Integer, Long>> taskEndOffsets)
            implements MemberAssignmentMetadata, MemberAssignmentState {
        static MemberView of(AssignmentSpec.Member member) {
            return new MemberView(
                    Optional.ofNullable(member.instanceId()),
                    Optional.ofNullable(member.rackId()),
                    member.processId(),
                    member.clientTags(),
                    toKafka(member.assigned().active()),
                    toKafka(member.assigned().standby()),
                    toKafka(member.assigned().warmup()),
                    toKafka(member.offsets().offsets()),
                    toKafka(member.offsets().endOffsets()));
        }
    }
}
