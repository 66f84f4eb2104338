package dev.odradek.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;
import org.apache.kafka.coordinator.group.streams.assignor.AssignmentConfigsImpl;
import org.apache.kafka.coordinator.group.streams.assignor.GroupSpecImpl;
import org.apache.kafka.coordinator.group.streams.assignor.MemberMetadataAndStateImpl;
import org.junit.jupiter.api.Test;

/// Changes random applications step by step and compares each assignment with that of Kafka's
/// assignor. [Seeds] describes the options.
class StickyTaskAssignorAgreesWithKafkaTest {
    private static final int STEPS = 4;

    /// A strong reference, because the level of an unreferenced logger is lost. Kafka's assignor
    /// logs every standby that it cannot place.
    private static final Logger LOG = Logger.getLogger("org.apache.kafka");

    static {
        LOG.setLevel(Level.SEVERE);
    }

    @Test
    void assignmentMatchesKafka() {
        Seeds.forEach(
                400,
                seed -> {
                    var group = new RandomGroup(new Random(seed));
                    for (int step = 0; step < STEPS; step++) {
                        group.change();
                        var expected =
                                new org.apache.kafka.coordinator.group.streams.assignor
                                                .StickyTaskAssignor()
                                        .assign(group.spec(), group);
                        Map<String, TaskSet> assigned =
                                StickyTaskAssignor.assign(
                                        new AssignmentSpec(
                                                group.ourMembers(),
                                                group.subtopologies,
                                                group.standbyReplicas,
                                                List.of()));
                        var theirs = new HashMap<String, TaskSet>();
                        expected.members().forEach((id, tasks) -> theirs.put(id, fromKafka(tasks)));
                        assertThat(assigned).as("step %d, %s", step, group).isEqualTo(theirs);
                        group.assigned = assigned;
                    }
                });
    }

    private static TaskSet fromKafka(MemberAssignment assignment) {
        return new TaskSet(
                fromKafka(assignment.activeTasks()),
                fromKafka(assignment.standbyTasks()),
                Set.of());
    }

    private static Set<TaskId> fromKafka(Map<String, Set<Integer>> tasks) {
        var all = new HashSet<TaskId>();
        tasks.forEach((id, partitions) -> partitions.forEach(p -> all.add(new TaskId(id, p))));
        return all;
    }

    static Map<String, Set<Integer>> toKafka(Set<TaskId> tasks) {
        var all = new HashMap<String, Set<Integer>>();
        StreamsRecords.bySubtopology(tasks)
                .forEach((id, partitions) -> all.put(id, new HashSet<>(partitions)));
        return all;
    }

    /// A group in which threads and processes join and leave, topics gain partitions, and the
    /// number of standby replicas changes.
    private static final class RandomGroup implements TopologyDescriber {
        private final Random random;
        private final Map<String, SubtopologyTasks> subtopologies = new TreeMap<>();
        private final Map<String, String> processes = new HashMap<>();
        private Map<String, TaskSet> assigned = Map.of();
        private final Map<String, Map<TaskId, Long>> offsets = new HashMap<>();
        private int standbyReplicas;

        RandomGroup(Random random) {
            this.random = random;
            int count = 1 + random.nextInt(4);
            for (int i = 0; i < count; i++) {
                subtopologies.put(
                        Integer.toString(i),
                        new SubtopologyTasks(1 + random.nextInt(20), random.nextBoolean()));
            }
            standbyReplicas = random.nextInt(3);
        }

        void change() {
            if (random.nextInt(4) == 0) {
                subtopologies.replaceAll((_, work) ->
                        new SubtopologyTasks(
                                work.taskCount() + random.nextInt(4), work.isStateful()));
            }
            if (random.nextInt(8) == 0) {
                standbyReplicas = random.nextInt(3);
            }
            processes.keySet().removeIf(_ -> random.nextInt(4) == 0);
            int joining = processes.isEmpty() ? 1 + random.nextInt(9) : random.nextInt(4);
            for (int i = 0; i < joining; i++) {
                processes.put(Long.toHexString(random.nextLong()), "process-" + random.nextInt(6));
            }
            processes.keySet().forEach(this::reportOffsets);
        }

        /// Reports some of the member's standbys, and state on disk of other or unknown tasks.
        private void reportOffsets(String memberId) {
            var tasks = new HashSet<>(assigned.getOrDefault(memberId, TaskSet.NONE).standby());
            tasks.removeIf(_ -> random.nextInt(3) == 0);
            for (int left = random.nextInt(3) * 10; left > 0; left--) {
                tasks.add(new TaskId(Integer.toString(random.nextInt(4)), random.nextInt(12)));
            }
            var reported = new HashMap<TaskId, Long>();
            tasks.forEach(task -> reported.put(task, random.nextLong(-2, 4)));
            offsets.put(memberId, reported);
        }

        private Map<TaskId, Long> offsetsOf(String memberId) {
            return offsets.getOrDefault(memberId, Map.of());
        }

        Map<String, AssignmentSpec.Member> ourMembers() {
            var members = new HashMap<String, AssignmentSpec.Member>();
            processes.forEach((id, process) ->
                    members.put(
                            id,
                            new AssignmentSpec.Member(
                                    null,
                                    null,
                                    process,
                                    Map.of(),
                                    assigned.getOrDefault(id, TaskSet.NONE),
                                    new TaskOffsets(offsetsOf(id), Map.of()))));
            return members;
        }

        GroupSpecImpl spec() {
            var members = new HashMap<String, MemberMetadataAndStateImpl>();
            processes.forEach((id, process) -> {
                TaskSet before = assigned.getOrDefault(id, TaskSet.NONE);
                var kafkaOffsets = new HashMap<String, Map<Integer, Long>>();
                offsetsOf(id)
                        .forEach((task, offset) ->
                                kafkaOffsets
                                        .computeIfAbsent(task.subtopologyId(), _ -> new HashMap<>())
                                        .put(task.partition(), offset));
                members.put(
                        id,
                        new MemberMetadataAndStateImpl(
                                Optional.empty(),
                                Optional.empty(),
                                process,
                                Map.of(),
                                toKafka(before.active()),
                                toKafka(before.standby()),
                                toKafka(before.warmup()),
                                kafkaOffsets,
                                Map.of()));
            });
            return new GroupSpecImpl(
                    members, new AssignmentConfigsImpl(standbyReplicas, List.of()));
        }

        @Override
        public List<String> subtopologies() {
            return List.copyOf(subtopologies.keySet());
        }

        @Override
        public int maxNumInputPartitions(String id) {
            return Objects.requireNonNull(subtopologies.get(id)).taskCount();
        }

        @Override
        public boolean isStateful(String id) {
            return Objects.requireNonNull(subtopologies.get(id)).isStateful();
        }

        @Override
        public String toString() {
            return "subtopologies "
                    + subtopologies
                    + ", processes "
                    + processes
                    + ", standbys "
                    + standbyReplicas
                    + ", assigned "
                    + assigned
                    + ", offsets "
                    + offsets;
        }
    }
}
