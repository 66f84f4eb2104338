package dev.odradek.broker.share;

import dev.odradek.broker.share.Acknowledgements.Result;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import dev.odradek.wire.message.ShareFetchResponse.ShareFetchableTopicResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds ShareFetch and ShareAcknowledge responses. A request may name any number of partitions,
/// so lookups use maps instead of linear searches.
final class ShareResponses {
    private ShareResponses() {}

    /// @param partitions the fetch results, to which the acknowledgement results are added
    static ShareFetchResponse of(
            Map<PartitionId, PartitionData> partitions, List<Result> acknowledged) {
        for (Result each : acknowledged) {
            partitions
                    .computeIfAbsent(
                            each.partition(),
                            partition ->
                                    new PartitionData()
                                            .partitionIndex(partition.partition())
                                            .records(BufferedRecords.EMPTY))
                    .acknowledgeErrorCode(each.error().code())
                    .acknowledgeErrorMessage(each.reason());
        }
        var response = new ShareFetchResponse();
        var topics = new HashMap<Uuid, ShareFetchableTopicResponse>();
        partitions.forEach((partition, data) ->
                topics.computeIfAbsent(
                                partition.topicId(),
                                id -> {
                                    var topic = new ShareFetchableTopicResponse().topicId(id);
                                    response.responses().add(topic);
                                    return topic;
                                })
                        .partitions()
                        .add(data));
        return response;
    }

    static ShareAcknowledgeResponse of(List<Result> acknowledged) {
        var response = new ShareAcknowledgeResponse();
        var topics = new HashMap<Uuid, ShareAcknowledgeTopicResponse>();
        for (Result each : acknowledged) {
            topics.computeIfAbsent(
                            each.partition().topicId(),
                            id -> {
                                var topic = new ShareAcknowledgeTopicResponse().topicId(id);
                                response.responses().add(topic);
                                return topic;
                            })
                    .partitions()
                    .add(
                            new ShareAcknowledgeResponse.PartitionData()
                                    .partitionIndex(each.partition().partition())
                                    .errorCode(each.error().code())
                                    .errorMessage(each.reason()));
        }
        return response;
    }
}
