package dev.odradek.groups.consumer;

import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse.DescribedGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Handles ConsumerGroupDescribe.
///
/// Source: Kafka 4.3.1 ConsumerGroup.asDescribedGroup.
public final class ConsumerGroupDescribe {
    private static final byte MEMBER_TYPE_CLASSIC = 0;
    private static final byte MEMBER_TYPE_CONSUMER = 1;

    private final GroupDirectory directory;
    private final TargetAssignments assignments;
    private final Supplier<TopicsView> topics;

    ConsumerGroupDescribe(
            GroupDirectory directory, TargetAssignments assignments, Supplier<TopicsView> topics) {
        this.directory = directory;
        this.assignments = assignments;
        this.topics = topics;
    }

    public ConsumerGroupDescribeResponse describe(ConsumerGroupDescribeRequest request) {
        TopicsView view = topics.get();
        var response = new ConsumerGroupDescribeResponse();
        request.groupIds().forEach(id -> response.groups().add(describe(id, view)));
        return response;
    }

    private DescribedGroup describe(String groupId, TopicsView view) {
        var described = new DescribedGroup().groupId(groupId);
        var known = directory.get(groupId);
        if (!(known instanceof ConsumerGroup group)) {
            return described
                    .errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
                    .errorMessage(
                            "Group "
                                    + groupId
                                    + (known == null
                                            ? " not found."
                                            : " is not a consumer group."));
        }
        described
                .groupState(group.stateName())
                .groupEpoch(group.epochs().group())
                .assignmentEpoch(group.epochs().assignment())
                .assignorName(assignments.assignor(group).name());
        for (ConsumerMember member : group.members()) {
            described.members().add(describe(group, member, view));
        }
        return described;
    }

    private static ConsumerGroupDescribeResponse.Member describe(
            ConsumerGroup group, ConsumerMember member, TopicsView view) {
        MemberProfile profile = member.profile();
        CurrentAssignment current = member.current();
        // Partitions pending revocation still belong to the member.
        Set<PartitionId> assigned = new TreeSet<>(current.assigned().keySet());
        assigned.addAll(current.revoking().keySet());
        List<PartitionId> target = PartitionId.all(group.target(member.memberId()));
        target.sort(null);
        return new ConsumerGroupDescribeResponse.Member()
                .memberId(member.memberId())
                .instanceId(profile.instanceId())
                .rackId(profile.rackId())
                .memberEpoch(member.epoch())
                .clientId(profile.clientId())
                .clientHost(profile.clientHost())
                .subscribedTopicNames(new ArrayList<>(new TreeSet<>(profile.topics())))
                .subscribedTopicRegex(profile.regex())
                .assignment(assignment(assigned, view))
                .targetAssignment(assignment(target, view))
                .memberType(
                        member.usesClassicProtocol() ? MEMBER_TYPE_CLASSIC : MEMBER_TYPE_CONSUMER);
    }

    private static ConsumerGroupDescribeResponse.Assignment assignment(
            Collection<PartitionId> partitions, TopicsView view) {
        var byTopic = new TreeMap<Uuid, ConsumerGroupDescribeResponse.TopicPartitions>();
        for (PartitionId partition : partitions) {
            String name = view.nameOf(partition.topicId());
            if (name != null) {
                byTopic.computeIfAbsent(
                                partition.topicId(),
                                id ->
                                        new ConsumerGroupDescribeResponse.TopicPartitions()
                                                .topicId(id)
                                                .topicName(name))
                        .partitions()
                        .add(partition.partition());
            }
        }
        var assignment = new ConsumerGroupDescribeResponse.Assignment();
        assignment.topicPartitions().addAll(byTopic.values());
        return assignment;
    }
}
