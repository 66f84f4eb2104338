package dev.odradek.wire;

import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import java.util.LinkedHashMap;
import java.util.Map;

/// Builds AlterShareGroupOffsets requests.
public final class AlterShareGroupOffsetsMessages {
    private AlterShareGroupOffsetsMessages() {}

    public static AlterShareGroupOffsetsRequest request(
            String groupId, Map<TopicPartition, Long> startOffsets) {
        var topics = new LinkedHashMap<String, AlterShareGroupOffsetsRequestTopic>();
        startOffsets.forEach((partition, offset) ->
                topics.computeIfAbsent(
                                partition.topic(),
                                name -> new AlterShareGroupOffsetsRequestTopic().topicName(name))
                        .partitions()
                        .add(
                                new AlterShareGroupOffsetsRequestPartition()
                                        .partitionIndex(partition.partition())
                                        .startOffset(offset)));
        var request = new AlterShareGroupOffsetsRequest().groupId(groupId);
        request.topics().addAll(topics.values());
        return request;
    }
}
