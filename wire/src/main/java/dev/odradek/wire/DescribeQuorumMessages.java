package dev.odradek.wire;

import dev.odradek.wire.message.DescribeQuorumRequest;
import java.util.List;

/// Builds DescribeQuorum requests.
public final class DescribeQuorumMessages {
    private DescribeQuorumMessages() {}

    /// Returns a request for the metadata log, which is the only log that has a quorum.
    public static DescribeQuorumRequest request() {
        var topic =
                new DescribeQuorumRequest.TopicData()
                        .topicName(InternalTopics.CLUSTER_METADATA)
                        .partitions(List.of(new DescribeQuorumRequest.PartitionData()));
        return new DescribeQuorumRequest().topics(List.of(topic));
    }
}
