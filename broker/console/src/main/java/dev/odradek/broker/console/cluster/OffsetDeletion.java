package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.OffsetDeleteRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Deletes the offsets that a group of any type has in one topic.
public record OffsetDeletion(GroupOffsetsClient committed) {
    /// @return the number of deleted offsets
    /// @throws ConsoleException if there are none, or the group still reads the topic
    public int run(ConsoleUser user, GroupListing.Item group, String topic) {
        List<Integer> partitions =
                committed.of(user, group).keySet().stream()
                        .filter(each -> each.topic().equals(topic))
                        .map(TopicPartition::partition)
                        .toList();
        if (partitions.isEmpty()) {
            throw ConsoleException.of(
                    ErrorCode.RESOURCE_NOT_FOUND,
                    "Group %s has no offsets in %s".formatted(group.id(), topic));
        }
        if (GroupBatches.Source.of(group).isShare()) {
            deleteStartOffsets(user, group, topic);
        } else {
            deleteCommitted(user, group, topic, partitions);
        }
        return partitions.size();
    }

    private void deleteCommitted(
            ConsoleUser user, GroupListing.Item group, String topic, List<Integer> partitions) {
        var named = new OffsetDeleteRequest.OffsetDeleteRequestTopic().name(topic);
        for (int index : partitions) {
            named.partitions()
                    .add(
                            new OffsetDeleteRequest.OffsetDeleteRequestPartition()
                                    .partitionIndex(index));
        }
        var request = new OffsetDeleteRequest().groupId(group.id());
        request.topics().add(named);
        var response =
                committed
                        .requests()
                        .callBroker(group.coordinator(), user, Apis.OFFSET_DELETE, request);
        check(response.errorCode(), null);
        for (var result : response.topics()) {
            result.partitions().forEach(each -> check(each.errorCode(), null));
        }
    }

    private void deleteStartOffsets(ConsoleUser user, GroupListing.Item group, String topic) {
        var request = new DeleteShareGroupOffsetsRequest().groupId(group.id());
        request.topics()
                .add(
                        new DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic()
                                .topicName(topic));
        var response =
                committed
                        .requests()
                        .callBroker(
                                group.coordinator(),
                                user,
                                Apis.DELETE_SHARE_GROUP_OFFSETS,
                                request);
        check(response.errorCode(), response.errorMessage());
        response.responses().forEach(each -> check(each.errorCode(), each.errorMessage()));
    }

    private static void check(short code, @Nullable String message) {
        CoordinatorErrors.check(
                code,
                switch (ErrorCode.of(code)) {
                    case GROUP_SUBSCRIBED_TO_TOPIC ->
                            "Members of the group subscribe to this topic; stop them before deleting its offsets";
                    case NON_EMPTY_GROUP ->
                            "The group has members; stop them before deleting offsets";
                    default -> message;
                });
    }
}
