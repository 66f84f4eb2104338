package dev.odradek.broker.request.group;

import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import java.util.ArrayList;
import java.util.List;

/// Converts between the single-group OffsetFetch format before version 8 and the multi-group
/// format.
final class OffsetFetchVersions {
    private OffsetFetchVersions() {}

    /// Converts a request to the multi-group format.
    static OffsetFetchRequest multiGroup(OffsetFetchRequest request) {
        var group = new OffsetFetchRequestGroup().groupId(request.groupId());
        var requested = request.topics();
        if (requested == null) {
            group.topics(null);
        } else {
            var topics = new ArrayList<OffsetFetchRequestTopics>();
            for (var topic : requested) {
                topics.add(
                        new OffsetFetchRequestTopics()
                                .name(topic.name())
                                .partitionIndexes(topic.partitionIndexes()));
            }
            group.topics(topics);
        }
        return new OffsetFetchRequest()
                .requireStable(request.requireStable())
                .groups(List.of(group));
    }

    /// Converts the response to a request from [#multiGroup] back to the single-group format.
    static OffsetFetchResponse singleGroup(OffsetFetchResponse multiGroup) {
        OffsetFetchResponseGroup group = multiGroup.groups().getFirst();
        var response = new OffsetFetchResponse().errorCode(group.errorCode());
        for (var topic : group.topics()) {
            var singleGroup = new OffsetFetchResponse.OffsetFetchResponseTopic().name(topic.name());
            response.topics().add(singleGroup);
            for (var partition : topic.partitions()) {
                singleGroup
                        .partitions()
                        .add(
                                new OffsetFetchResponse.OffsetFetchResponsePartition()
                                        .partitionIndex(partition.partitionIndex())
                                        .errorCode(partition.errorCode())
                                        .committedOffset(partition.committedOffset())
                                        .committedLeaderEpoch(partition.committedLeaderEpoch())
                                        .metadata(partition.metadata()));
            }
        }
        return response;
    }
}
