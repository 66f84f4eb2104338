package dev.odradek.broker.request.group;

import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import java.util.ArrayList;
import java.util.List;

/// OffsetFetch of one group, as it is before version 8.
final class OffsetFetchVersions {
    private OffsetFetchVersions() {}

    /// The same request as later versions have it.
    static OffsetFetchRequest modern(OffsetFetchRequest request) {
        var group = new OffsetFetchRequestGroup().groupId(request.groupId());
        var asked = request.topics();
        if (asked == null) {
            group.topics(null);
        } else {
            var topics = new ArrayList<OffsetFetchRequestTopics>();
            for (var topic : asked) {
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

    /// The response to a request that was [#modern].
    static OffsetFetchResponse old(OffsetFetchResponse modern) {
        OffsetFetchResponseGroup group = modern.groups().getFirst();
        var response = new OffsetFetchResponse().errorCode(group.errorCode());
        for (var topic : group.topics()) {
            var old = new OffsetFetchResponse.OffsetFetchResponseTopic().name(topic.name());
            response.topics().add(old);
            for (var partition : topic.partitions()) {
                old.partitions()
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
