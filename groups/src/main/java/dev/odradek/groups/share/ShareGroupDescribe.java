package dev.odradek.groups.share;

import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupDescribeResponse.DescribedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Handles ShareGroupDescribe.
///
/// Source: Kafka 4.3.1 ShareGroup.asDescribedGroup.
public final class ShareGroupDescribe {
    private final ShareGroupStore store;
    private final ShareAssignor assignor;
    private final Supplier<TopicsView> topics;

    ShareGroupDescribe(ShareGroupStore store, ShareAssignor assignor, Supplier<TopicsView> topics) {
        this.store = store;
        this.assignor = assignor;
        this.topics = topics;
    }

    public ShareGroupDescribeResponse describe(ShareGroupDescribeRequest request) {
        TopicsView view = topics.get();
        var response = new ShareGroupDescribeResponse();
        request.groupIds().forEach(id -> response.groups().add(describe(id, view)));
        return response;
    }

    private DescribedGroup describe(String groupId, TopicsView view) {
        var described = new DescribedGroup().groupId(groupId);
        Group known = store.getOfAnyType(groupId);
        if (!(known instanceof ShareGroup group)) {
            return described
                    .errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
                    .errorMessage(ShareGroups.notFound(known, groupId));
        }
        described
                .groupState(group.stateName())
                .groupEpoch(group.epochs().group())
                .assignmentEpoch(group.epochs().assignment())
                .assignorName(assignor.name());
        group.members().forEach(member -> described.members().add(describe(member, view)));
        return described;
    }

    private static ShareGroupDescribeResponse.Member describe(ShareMember member, TopicsView view) {
        ShareMember.Profile profile = member.profile();
        var assigned = new HashMap<Uuid, Set<Integer>>(member.assigned());
        assigned.keySet().removeIf(id -> view.nameOf(id) == null);
        return new ShareGroupDescribeResponse.Member()
                .memberId(member.memberId())
                .rackId(profile.rackId())
                .memberEpoch(member.epoch())
                .clientId(profile.clientId())
                .clientHost(profile.clientHost())
                .subscribedTopicNames(new ArrayList<>(new TreeSet<>(profile.topics())))
                .assignment(
                        new ShareGroupDescribeResponse.Assignment()
                                .topicPartitions(
                                        ShareRecords.byTopic(
                                                assigned,
                                                (id, partitions) ->
                                                        new ShareGroupDescribeResponse
                                                                        .TopicPartitions()
                                                                .topicId(id)
                                                                .topicName(name(view, id))
                                                                .partitions(partitions))));
    }

    private static String name(TopicsView view, Uuid id) {
        String name = view.nameOf(id);
        return name == null ? "" : name;
    }
}
