package dev.odradek.wire;

import java.util.Set;

/// The names of the cluster's internal topics. Source: Kafka class Topic.
public final class InternalTopics {

    /// The metadata log. Clients do not see it as a topic, but its directory is named like one.
    public static final String CLUSTER_METADATA = "__cluster_metadata";

    /// Groups and committed offsets.
    public static final String GROUP_OFFSETS = "__consumer_offsets";

    /// Transaction state.
    public static final String TRANSACTION_STATE = "__transaction_state";

    /// The state of share-partitions.
    public static final String SHARE_GROUP_STATE = "__share_group_state";

    /// The metadata of segments in remote storage. Clients see it as an ordinary topic.
    public static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

    /// The only partition of the metadata log.
    public static final TopicPartition CLUSTER_METADATA_PARTITION =
            new TopicPartition(CLUSTER_METADATA, 0);

    private static final Set<String> INTERNAL =
            Set.of(GROUP_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE);

    private InternalTopics() {}

    /// Whether the topic is marked as internal for clients. The metadata log is not included.
    public static boolean isInternal(String topic) {
        return INTERNAL.contains(topic);
    }
}
