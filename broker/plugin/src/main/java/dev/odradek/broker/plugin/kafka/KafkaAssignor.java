package dev.odradek.broker.plugin.kafka;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.MemberSpec;
import dev.odradek.groups.assignor.ShareAssignor;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.MemberSubscription;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;
import org.apache.kafka.coordinator.group.api.assignor.SubscriptionType;
import org.jspecify.annotations.Nullable;

/// Assigns the partitions of consumer or share groups with a custom assignor. If the assignor
/// fails, members keep their current assignment until the group changes again. Kafka returns an
/// error to the members instead.
final class KafkaAssignor implements Assignor, ShareAssignor {
    private final Plugin<? extends PartitionAssignor> assignor;
    private final String name;

    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the assignor's `name()`
    ///   fails
    KafkaAssignor(Plugin<? extends PartitionAssignor> assignor) {
        this.assignor = assignor;
        this.name = assignor.name(PartitionAssignor::name);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Map<String, Map<dev.odradek.wire.codec.Uuid, Set<Integer>>> assign(GroupSpec group) {
        return assignOrKeep(group, null);
    }

    @Override
    public Map<String, Map<dev.odradek.wire.codec.Uuid, Set<Integer>>> assign(
            GroupSpec group, Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assignable) {
        return assignOrKeep(group, assignable);
    }

    /// @param assignable null if all partitions may be assigned
    private Map<String, Map<dev.odradek.wire.codec.Uuid, Set<Integer>>> assignOrKeep(
            GroupSpec group, @Nullable Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assignable) {
        var assignments = new HashMap<String, Map<dev.odradek.wire.codec.Uuid, Set<Integer>>>();
        try {
            GroupAssignment assigned =
                    assignor.call(instance ->
                            instance.assign(Group.of(group, assignable), Topics.of(group)));
            assigned.members()
                    .forEach((memberId, member) ->
                            assignments.put(memberId, fromKafka(member.partitions())));
            if (assignable != null) {
                assignments.forEach((memberId, partitions) ->
                        checkAssignable(memberId, partitions, assignable));
            }
        } catch (RuntimeException | LinkageError e) {
            assignor.logFailure(
                    "partition assignment",
                    "its members keep their current assignment until the group changes again",
                    e);
            assignments.clear();
            group.members().forEach((id, member) -> assignments.put(id, member.assigned()));
        }
        return assignments;
    }

    /// Rejects partitions without share state, from which a member could never fetch.
    private static void checkAssignable(
            String memberId,
            Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assigned,
            Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assignable) {
        assigned.forEach((topicId, partitions) -> {
            if (!assignable.getOrDefault(topicId, Set.of()).containsAll(partitions)) {
                throw new IllegalStateException(
                        "It assigned partitions %s of topic %s to member %s, but isPartitionAssignable() is not true for all of them"
                                .formatted(partitions, topicId, memberId));
            }
        });
    }

    private static Map<dev.odradek.wire.codec.Uuid, Set<Integer>> fromKafka(
            Map<Uuid, Set<Integer>> partitions) {
        return partitions.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                each -> KafkaUuids.fromKafka(each.getKey()),
                                each -> Set.copyOf(each.getValue())));
    }

    /// @param ids the IDs of the subscribed topics, all of which exist
    private record Topics(GroupSpec group, Set<dev.odradek.wire.codec.Uuid> ids)
            implements SubscribedTopicDescriber {
        static Topics of(GroupSpec group) {
            Set<dev.odradek.wire.codec.Uuid> ids = new HashSet<>();
            group.members().values().forEach(member -> ids.addAll(member.topicIds()));
            return new Topics(group, ids);
        }

        @Override
        public int numPartitions(Uuid topicId) {
            return ids.contains(KafkaUuids.fromKafka(topicId))
                    ? group.partitionCount().applyAsInt(KafkaUuids.fromKafka(topicId))
                    : -1;
        }

        @Override
        public Set<String> racksForPartition(Uuid topicId, int partition) {
            return ids.contains(KafkaUuids.fromKafka(topicId))
                    ? new HashSet<>(
                            group.racks().ofReplicas(KafkaUuids.fromKafka(topicId), partition))
                    : Set.of();
        }
    }

    /// @param assigned the partitions currently assigned to any member, by topic
    /// @param assignable null if all partitions may be assigned
    private record Group(
            GroupSpec group,
            Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assigned,
            @Nullable Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assignable)
            implements org.apache.kafka.coordinator.group.api.assignor.GroupSpec {
        static Group of(
                GroupSpec group,
                @Nullable Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assignable) {
            Map<dev.odradek.wire.codec.Uuid, Set<Integer>> assigned = new HashMap<>();
            for (MemberSpec member : group.members().values()) {
                member.assigned()
                        .forEach((id, partitions) ->
                                assigned.computeIfAbsent(id, _ -> new HashSet<>())
                                        .addAll(partitions));
            }
            return new Group(group, assigned, assignable);
        }

        @Override
        public Collection<String> memberIds() {
            return group.members().keySet();
        }

        @Override
        public SubscriptionType subscriptionType() {
            return group.isHomogeneous()
                    ? SubscriptionType.HOMOGENEOUS
                    : SubscriptionType.HETEROGENEOUS;
        }

        @Override
        public boolean isPartitionAssigned(Uuid topicId, int partition) {
            return assigned.getOrDefault(KafkaUuids.fromKafka(topicId), Set.of())
                    .contains(partition);
        }

        @Override
        public boolean isPartitionAssignable(Uuid topicId, int partition) {
            return assignable == null
                    || assignable
                            .getOrDefault(KafkaUuids.fromKafka(topicId), Set.of())
                            .contains(partition);
        }

        @Override
        public MemberSubscription memberSubscription(String memberId) {
            MemberSpec member = group.members().get(memberId);
            if (member == null) {
                throw new IllegalArgumentException("The group has no member " + memberId);
            }
            return new Member(member, Optional.ofNullable(group.racks().ofMember(memberId)));
        }

        @Override
        public MemberAssignment memberAssignment(String memberId) {
            MemberSpec member = group.members().get(memberId);
            Map<Uuid, Set<Integer>> partitions = new HashMap<>();
            if (member != null) {
                member.assigned()
                        .forEach(
                                (id, assigned) -> partitions.put(KafkaUuids.toKafka(id), assigned));
            }
            return () -> partitions;
        }
    }

    private record Member(MemberSpec member, Optional<String> rackId)
            implements MemberSubscription {
        @Override
        public Optional<String> instanceId() {
            return Optional.ofNullable(member.instanceId());
        }

        @Override
        public Set<Uuid> subscribedTopicIds() {
            return member.topicIds().stream().map(KafkaUuids::toKafka).collect(Collectors.toSet());
        }
    }
}
