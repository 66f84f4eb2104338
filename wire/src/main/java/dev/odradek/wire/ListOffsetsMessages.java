package dev.odradek.wire;

import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Builds ListOffsets requests, and reads their responses.
public final class ListOffsetsMessages {
    private static final int ANY_EPOCH = -1;

    private ListOffsetsMessages() {}

    /// Returns a request for the same timestamp in all partitions, without a leader epoch check.
    public static ListOffsetsRequest request(
            int replicaId, Collection<TopicPartition> partitions, long timestamp) {
        var topics = new LinkedHashMap<String, ListOffsetsTopic>();
        for (TopicPartition each : partitions) {
            topics.computeIfAbsent(each.topic(), name -> new ListOffsetsTopic().name(name))
                    .partitions()
                    .add(
                            new ListOffsetsPartition()
                                    .partitionIndex(each.partition())
                                    .currentLeaderEpoch(ANY_EPOCH)
                                    .timestamp(timestamp));
        }
        return new ListOffsetsRequest()
                .replicaId(replicaId)
                .topics(new ArrayList<>(topics.values()));
    }

    /// Returns the offsets that were found, omitting the partitions with an error.
    ///
    /// @param onDenied receives the topic of each partition that the sender may not describe
    public static Map<TopicPartition, Long> offsets(
            ListOffsetsResponse response, Consumer<String> onDenied) {
        var found = new HashMap<TopicPartition, Long>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == ErrorCode.NONE.code() && partition.offset() >= 0) {
                    found.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            partition.offset());
                } else if (partition.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                    onDenied.accept(topic.name());
                }
            }
        }
        return found;
    }
}
