package dev.odradek.broker.partition;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;

/// Looks up a partition for a client request, using this broker's metadata.
public interface PartitionLookup {
    /// The result of a lookup.
    sealed interface Result {}

    /// This broker hosts a replica, as leader or follower.
    record Found(Partition partition) implements Result {}

    /// This broker hosts no usable replica.
    ///
    /// @param error UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, NOT_LEADER_OR_FOLLOWER or
    ///   KAFKA_STORAGE_ERROR
    record NotHosted(ErrorCode error) implements Result {}

    /// @param topicId used if `byTopicId` is true
    /// @param topic used otherwise
    Result find(Uuid topicId, String topic, int partition, boolean byTopicId);

    /// Whether any partition may [be in doubt][Partition#isInDoubt]. Requests read this flag, and
    /// check their partitions only while it is set.
    default boolean isAnyInDoubt() {
        return false;
    }
}
