package dev.odradek.wire;

import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;

/// Builds ListOffsets requests.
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
}
