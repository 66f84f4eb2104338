package dev.odradek.groups.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.apache.kafka.coordinator.group.modern.Assignment;
import org.apache.kafka.coordinator.group.modern.GroupSpecImpl;
import org.apache.kafka.coordinator.group.modern.MemberSubscriptionAndAssignmentImpl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Changes random groups step by step and compares each assignment with that of Kafka's assignor.
/// [Seeds] describes the options.
class AssignorsAgreeWithKafkaTest {
    private static final int STEPS = 4;

    @Test
    void uniformAssignorMatchesKafka() {
        compare(
                new UniformAssignor(),
                new org.apache.kafka.coordinator.group.assignor.UniformAssignor());
    }

    @Test
    void rangeAssignorMatchesKafka() {
        compare(
                new RangeAssignor(),
                new org.apache.kafka.coordinator.group.assignor.RangeAssignor());
    }

    @Test
    void simpleAssignorMatchesKafka() {
        var kafkaAssignor = new org.apache.kafka.coordinator.group.assignor.SimpleAssignor();
        compare(
                SimpleAssignor.NAME,
                group -> SimpleAssignor.assign(group.ourSpec(), group.assignable),
                group -> kafkaAssignor.assign(group.shareSpec(), group.partitionCounts()));
    }

    private void compare(Assignor ours, ConsumerGroupPartitionAssignor kafkaAssignor) {
        compare(
                ours.name(),
                group -> ours.assign(group.ourSpec()),
                group -> kafkaAssignor.assign(group.spec(), group.partitionCounts()));
    }

    private void compare(
            String name,
            Function<RandomGroup, Map<String, Map<Uuid, Set<Integer>>>> ours,
            Function<RandomGroup, GroupAssignment> kafkaAssignor) {
        Seeds.forEach(
                400,
                seed -> {
                    var group = new RandomGroup(new Random(seed));
                    for (int step = 0; step < STEPS; step++) {
                        group.change();
                        var expected = kafkaAssignor.apply(group);
                        var assigned = ours.apply(group);
                        for (String memberId : group.members.keySet()) {
                            var member = expected.members().get(memberId);
                            assertThat(assigned.getOrDefault(memberId, Map.of()))
                                    .as("%s, step %d, %s", name, step, group)
                                    .isEqualTo(
                                            member == null
                                                    ? Map.of()
                                                    : fromKafka(member.partitions()));
                        }
                        group.assigned(assigned);
                    }
                });
    }

    private static Map<Uuid, Set<Integer>> fromKafka(
            Map<org.apache.kafka.common.Uuid, Set<Integer>> partitions) {
        var converted = new HashMap<Uuid, Set<Integer>>();
        partitions.forEach((id, set) ->
                converted.put(
                        new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                        new HashSet<>(set)));
        return converted;
    }

    private static org.apache.kafka.common.Uuid toKafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    /// A group in which members join, leave and change subscriptions, and whose topics gain
    /// partitions.
    private static final class RandomGroup {
        private record Member(
                @Nullable String instanceId, @Nullable String rackId, Set<Uuid> topicIds) {}

        private final Random random;
        private final boolean isHomogeneous;
        private final Map<Uuid, Integer> topics = new LinkedHashMap<>();
        private final Map<String, Member> members = new HashMap<>();
        private final Map<Uuid, Set<Integer>> assignable = new HashMap<>();
        private Map<String, Map<Uuid, Set<Integer>>> assigned = Map.of();
        private Set<Uuid> common = Set.of();
        private int instanceCount;

        RandomGroup(Random random) {
            this.random = random;
            isHomogeneous = random.nextBoolean();
            int count = 1 + random.nextInt(6);
            for (int i = 0; i < count; i++) {
                topics.put(new Uuid(random.nextLong(), random.nextLong()), 1 + random.nextInt(30));
            }
        }

        void change() {
            if (random.nextInt(3) == 0) {
                topics.replaceAll((_, count) -> count + random.nextInt(4));
            }
            changeAssignable();
            members.keySet().removeIf(_ -> random.nextInt(4) == 0);
            int joining = members.isEmpty() ? 1 + random.nextInt(9) : random.nextInt(4);
            for (int i = 0; i < joining; i++) {
                members.put(
                        Long.toHexString(random.nextLong()),
                        new Member(
                                random.nextInt(3) == 0 ? "instance-" + instanceCount++ : null,
                                random.nextInt(3) == 0 ? null : "rack-" + random.nextInt(3),
                                someTopics()));
            }
            if (common.isEmpty() || random.nextInt(4) == 0) {
                common = someTopics();
            }
            members.replaceAll((_, member) ->
                    new Member(
                            member.instanceId(),
                            member.rackId(),
                            isHomogeneous
                                    ? common
                                    : random.nextInt(6) == 0 ? someTopics() : member.topicIds()));
        }

        /// In a share group, partitions become assignable gradually.
        private void changeAssignable() {
            topics.forEach((topicId, count) -> {
                Set<Integer> partitions = assignable.computeIfAbsent(topicId, _ -> new HashSet<>());
                for (int partition = 0; partition < count; partition++) {
                    if (random.nextInt(8) > 0) {
                        partitions.add(partition);
                    }
                }
            });
        }

        private Set<Uuid> someTopics() {
            List<Uuid> all = new ArrayList<>(topics.keySet());
            Collections.shuffle(all, random);
            return new HashSet<>(all.subList(0, random.nextInt(all.size() + 1)));
        }

        void assigned(Map<String, Map<Uuid, Set<Integer>>> newAssigned) {
            assigned = newAssigned;
        }

        GroupSpec ourSpec() {
            var specs = new HashMap<String, MemberSpec>();
            members.forEach((id, member) ->
                    specs.put(
                            id,
                            new MemberSpec(
                                    member.instanceId(),
                                    member.topicIds(),
                                    assigned.getOrDefault(id, Map.of()))));
            return new GroupSpec(
                    specs, isHomogeneous, id -> topics.getOrDefault(id, -1), Racks.NONE);
        }

        GroupSpecImpl shareSpec() {
            var partitions = new HashMap<org.apache.kafka.common.Uuid, Set<Integer>>();
            assignable.forEach((topicId, all) -> partitions.put(toKafka(topicId), all));
            return spec(Optional.of(partitions));
        }

        GroupSpecImpl spec() {
            return spec(Optional.empty());
        }

        private GroupSpecImpl spec(
                Optional<Map<org.apache.kafka.common.Uuid, Set<Integer>>> assignablePartitions) {
            var specs = new HashMap<String, MemberSubscriptionAndAssignmentImpl>();
            var inverted = new HashMap<org.apache.kafka.common.Uuid, Map<Integer, String>>();
            members.forEach((id, member) -> {
                var topicIds = new HashSet<org.apache.kafka.common.Uuid>();
                member.topicIds().forEach(topicId -> topicIds.add(toKafka(topicId)));
                var partitions = new HashMap<org.apache.kafka.common.Uuid, Set<Integer>>();
                assigned.getOrDefault(id, Map.of())
                        .forEach((topicId, set) -> {
                            partitions.put(toKafka(topicId), set);
                            set.forEach(partition ->
                                    inverted.computeIfAbsent(toKafka(topicId), _ -> new HashMap<>())
                                            .put(partition, id));
                        });
                specs.put(
                        id,
                        new MemberSubscriptionAndAssignmentImpl(
                                Optional.ofNullable(member.rackId()),
                                Optional.ofNullable(member.instanceId()),
                                topicIds,
                                new Assignment(partitions)));
            });
            return new GroupSpecImpl(
                    specs,
                    isHomogeneous ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS,
                    inverted,
                    assignablePartitions);
        }

        SubscribedTopicDescriber partitionCounts() {
            return new SubscribedTopicDescriber() {
                @Override
                public int numPartitions(org.apache.kafka.common.Uuid id) {
                    return topics.getOrDefault(
                            new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                            -1);
                }

                @Override
                public Set<String> racksForPartition(
                        org.apache.kafka.common.Uuid topicId, int partition) {
                    return Set.of("rack-" + partition % 3);
                }
            };
        }

        @Override
        public String toString() {
            return "topics " + topics + ", members " + members + ", assigned " + assigned;
        }
    }
}
