package dev.odradek.groups.consumer;

import dev.odradek.groups.classic.AssignmentProtocol;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.classic.ClassicProtocol;
import dev.odradek.groups.classic.MemberSnapshot;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsHash;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts groups between protocols while they have members. The first consumer protocol member
/// upgrades a classic group to a consumer group, which keeps serving the classic members. When the
/// last consumer protocol member leaves, the group is downgraded to a classic group.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.convertToConsumerGroup and convertToClassicGroup.
final class Migration {
    private static final byte[] NO_ASSIGNMENT = new byte[0];

    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final int classicMaxSize;
    private final ClassicProtocol classic;

    /// @param classicMaxSize the maximum size of a classic group
    Migration(
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            int classicMaxSize,
            ClassicProtocol classic) {
        this.store = store;
        this.settings = settings;
        this.classicMaxSize = classicMaxSize;
        this.classic = classic;
    }

    // Upgrade

    /// @return the error, or null if the group can be upgraded to a consumer group
    @Nullable HeartbeatError checkUpgrade(ClassicGroup group) {
        String prefix = "Cannot upgrade classic group " + group.groupId() + " to consumer group ";
        String reason = null;
        if (!settings.migrationPolicy().upgrades()) {
            reason = "because online upgrade is disabled.";
        } else if (!group.protocolType().equals(ClassicGroup.CONSUMER_PROTOCOL_TYPE)) {
            reason = "because the group does not use the consumer embedded protocol.";
        } else if (group.size() > settings.maxSize()) {
            reason = "because the group size exceeds the consumer group maximum size.";
        } else {
            for (MemberSnapshot member : group.memberships()) {
                reason = reason == null ? upgradeObstacle(member, group.commonProtocol()) : reason;
            }
            if (reason == null && sharesPartitions(group.memberships())) {
                reason = "because its assignor gives a partition to several members.";
            }
        }
        return reason == null
                ? null
                : new HeartbeatError(ErrorCode.GROUP_ID_NOT_FOUND, prefix + reason);
    }

    private static @Nullable String upgradeObstacle(MemberSnapshot member, String protocol) {
        ConsumerProtocolAssignment assignment = assignment(member);
        if (assignment == null || subscription(member, protocol) == null) {
            return "because the embedded consumer protocol is malformed.";
        }
        byte[] userData = assignment.userData();
        return userData != null && userData.length > 0
                ? "because an unsupported custom assignor is in use. Please refer to the"
                        + " documentation or switch to a default assignor before re-attempting the"
                        + " upgrade."
                : null;
    }

    /// Returns whether any partition is assigned to several members. A consumer group has one owner
    /// per partition, and Apache Kafka cannot load records that violate this.
    private static boolean sharesPartitions(List<MemberSnapshot> members) {
        Map<String, Set<Integer>> taken = new HashMap<>();
        for (MemberSnapshot member : members) {
            ConsumerProtocolAssignment assignment = assignment(member);
            if (assignment == null) {
                continue;
            }
            for (var topic : assignment.assignedPartitions()) {
                Set<Integer> partitions =
                        taken.computeIfAbsent(topic.topic(), _ -> new HashSet<>());
                for (int partition : topic.partitions()) {
                    if (!partitions.add(partition)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// Upgrades a classic group. Its members keep their assignments and continue to use the classic
    /// protocol.
    ///
    /// @param from a group that passed [#checkUpgrade]
    ConsumerGroup upgrade(ClassicGroup from, TopicsView topics, CoordinatorResult result) {
        String groupId = from.groupId();
        int epoch = from.generation();
        List<MemberSnapshot> memberships = from.memberships();
        // All members may have left during the group's first rebalance.
        String protocol = memberships.isEmpty() ? "" : from.commonProtocol();
        classic.removeForConversion(from, result);
        var members = new ArrayList<ConsumerMember>();
        for (MemberSnapshot membership : memberships) {
            members.add(
                    new ConsumerMember(
                            membership.memberId(),
                            profile(membership, protocol),
                            new CurrentAssignment(
                                    epoch,
                                    epoch,
                                    MemberState.STABLE,
                                    assigned(membership, epoch, topics),
                                    Map.of())));
        }
        members.forEach(m -> store.write(ConsumerRecords.profile(groupId, m), result));
        ConsumerGroup group = store.getOrCreate(groupId);
        store.write(
                ConsumerRecords.groupEpoch(groupId, epoch, TopicsHash.of(group.topics(), topics)),
                result);
        for (ConsumerMember member : members) {
            var target = new HashMap<Uuid, Set<Integer>>();
            for (PartitionId partition : member.current().assigned().keySet()) {
                target.computeIfAbsent(partition.topicId(), _ -> new HashSet<>())
                        .add(partition.partition());
            }
            store.write(ConsumerRecords.target(groupId, member.memberId(), target), result);
        }
        store.write(ConsumerRecords.assignmentEpoch(groupId, epoch, 0), result);
        for (ConsumerMember member : members) {
            store.write(ConsumerRecords.current(groupId, member), result);
            MemberTimers.awaitHeartbeat(
                    group, member.memberId(), settings.sessionTimeoutMs(group, member), result);
        }
        return group;
    }

    private static MemberProfile profile(MemberSnapshot member, String protocol) {
        ConsumerProtocolSubscription subscription = subscription(member, protocol);
        return new MemberProfile(
                member.instanceId(),
                subscription == null ? null : rack(subscription),
                member.clientId(),
                member.clientHost(),
                member.rebalanceTimeoutMs(),
                subscription == null ? Set.of() : new HashSet<>(subscription.topics()),
                "",
                null,
                classicMetadata(member.sessionTimeoutMs(), member.protocols()));
    }

    static @Nullable String rack(ConsumerProtocolSubscription subscription) {
        String rackId = subscription.rackId();
        return rackId == null || rackId.isEmpty() ? null : rackId;
    }

    static ClassicMemberMetadata classicMetadata(
            int sessionTimeoutMs, List<AssignmentProtocol> protocols) {
        var supported =
                new ArrayList<ConsumerGroupMemberMetadataValue.ClassicProtocol>(protocols.size());
        protocols.forEach(p ->
                supported.add(
                        new ConsumerGroupMemberMetadataValue.ClassicProtocol()
                                .name(p.name())
                                .metadata(p.metadata())));
        return new ClassicMemberMetadata()
                .sessionTimeoutMs(sessionTimeoutMs)
                .supportedProtocols(supported);
    }

    private static @Nullable ConsumerProtocolSubscription subscription(
            MemberSnapshot member, String protocol) {
        for (AssignmentProtocol candidate : member.protocols()) {
            if (candidate.name().equals(protocol)) {
                return EmbeddedProtocol.subscription(candidate.metadata());
            }
        }
        return null;
    }

    /// Returns the member's assignment, or null if it is malformed. The assignment is empty if the
    /// member has not received one through SyncGroup.
    private static @Nullable ConsumerProtocolAssignment assignment(MemberSnapshot member) {
        return member.assignment().length == 0
                ? new ConsumerProtocolAssignment()
                : EmbeddedProtocol.assignment(member.assignment());
    }

    private static Map<PartitionId, Integer> assigned(
            MemberSnapshot member, int epoch, TopicsView topics) {
        var assigned = new HashMap<PartitionId, Integer>();
        ConsumerProtocolAssignment assignment = assignment(member);
        if (assignment != null) {
            for (var topic : assignment.assignedPartitions()) {
                Uuid topicId = topics.idOf(topic.topic());
                if (!topicId.isZero()) {
                    topic.partitions()
                            .forEach(p -> assigned.put(new PartitionId(topicId, p), epoch));
                }
            }
        }
        return assigned;
    }

    // Downgrade

    /// Returns whether a group with exactly these members should be downgraded to a classic group.
    boolean isDowngradeDue(List<ConsumerMember> members) {
        return !members.isEmpty()
                && members.stream().allMatch(ConsumerMember::usesClassicProtocol)
                && settings.migrationPolicy().downgrades()
                && members.size() <= classicMaxSize
                && canFormClassicGroup(members);
    }

    /// Returns whether classic members have a protocol in common and distinct instance IDs.
    /// JoinGroup ensures both, but a group that is loaded from another coordinator's records may
    /// lack them.
    private static boolean canFormClassicGroup(List<ConsumerMember> members) {
        Set<String> common = protocolNames(members.getFirst());
        var instanceIds = new HashSet<String>();
        for (ConsumerMember member : members) {
            common.retainAll(protocolNames(member));
            if (member.instanceId() instanceof String instanceId && !instanceIds.add(instanceId)) {
                return false;
            }
        }
        return !common.isEmpty();
    }

    private static Set<String> protocolNames(ConsumerMember member) {
        var names = new HashSet<String>();
        if (member.profile().classic() instanceof ClassicMemberMetadata metadata) {
            metadata.supportedProtocols().forEach(protocol -> names.add(protocol.name()));
        }
        return names;
    }

    /// Replaces a consumer group with a classic group.
    ///
    /// @param members the members that stay in the group
    /// @param rebalances whether the members must rejoin because their current assignments differ
    ///   from the target
    void downgrade(
            ConsumerGroup from,
            List<ConsumerMember> members,
            boolean rebalances,
            TopicsView topics,
            CoordinatorResult result) {
        var memberships = new ArrayList<MemberSnapshot>(members.size());
        var currentAssignment = new HashMap<String, byte[]>();
        for (ConsumerMember member : members) {
            MemberSnapshot membership = membership(from, member, topics);
            memberships.add(membership);
            if (rebalances && !membership.protocols().isEmpty()) {
                currentAssignment.put(
                        member.memberId(), currentAssignment(member, membership, topics));
            }
        }
        int generation = from.epochs().group();
        from.onDelete(result);
        store.write(from.tombstones(), result);
        classic.createFromConversion(
                from.groupId(), generation, memberships, currentAssignment, rebalances, result);
    }

    /// Returns the partitions that the member owns until it rejoins, as opposed to its target
    /// assignment.
    private static byte[] currentAssignment(
            ConsumerMember member, MemberSnapshot membership, TopicsView topics) {
        CurrentAssignment current = member.current();
        var partitions = new HashSet<>(current.assigned().keySet());
        partitions.addAll(current.revoking().keySet());
        return EmbeddedProtocol.assignment(
                partitions, membership.protocols().getFirst().metadata(), topics);
    }

    private static MemberSnapshot membership(
            ConsumerGroup group, ConsumerMember member, TopicsView topics) {
        MemberProfile profile = member.profile();
        var protocols = new ArrayList<AssignmentProtocol>();
        int sessionTimeoutMs = 0;
        if (profile.classic() != null) {
            sessionTimeoutMs = profile.classic().sessionTimeoutMs();
            profile.classic()
                    .supportedProtocols()
                    .forEach(p -> protocols.add(new AssignmentProtocol(p.name(), p.metadata())));
        }
        return new MemberSnapshot(
                member.memberId(),
                member.instanceId(),
                profile.clientId(),
                profile.clientHost(),
                profile.rebalanceTimeoutMs(),
                sessionTimeoutMs,
                protocols,
                protocols.isEmpty()
                        ? NO_ASSIGNMENT
                        : EmbeddedProtocol.assignment(
                                PartitionId.all(group.target(member.memberId())),
                                protocols.getFirst().metadata(),
                                topics));
    }
}
