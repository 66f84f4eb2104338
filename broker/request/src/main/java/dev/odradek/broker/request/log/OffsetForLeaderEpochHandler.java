package dev.odradek.broker.request.log;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult;

/// Handles OffsetForLeaderEpoch, which returns the end offset of a leader epoch so that a client
/// can detect log truncation (KIP-320).
public final class OffsetForLeaderEpochHandler
        implements RequestHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> {
    private final PartitionLookup lookup;

    public OffsetForLeaderEpochHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Api<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse> api() {
        return Apis.OFFSET_FOR_LEADER_EPOCH;
    }

    @Override
    public void handle(
            RequestContext context,
            OffsetForLeaderEpochRequest request,
            Responder<OffsetForLeaderEpochResponse> reply) {
        var response = new OffsetForLeaderEpochResponse();
        for (OffsetForLeaderTopic topic : request.topics()) {
            var result = new OffsetForLeaderTopicResult().topic(topic.topic());
            response.topics().add(result);
            for (OffsetForLeaderPartition partition : topic.partitions()) {
                result.partitions().add(find(topic.topic(), partition));
            }
        }
        reply.send(response);
    }

    private OffsetForLeaderEpochResponse.EpochEndOffset find(
            String topic, OffsetForLeaderPartition requested) {
        var result =
                new OffsetForLeaderEpochResponse.EpochEndOffset().partition(requested.partition());
        return switch (lookup.find(Uuid.ZERO, topic, requested.partition(), false)) {
            case PartitionLookup.NotHosted(ErrorCode error) -> result.errorCode(error.code());
            case PartitionLookup.Found(var partition) -> {
                ErrorCode leaderError = partition.checkLeader(requested.currentLeaderEpoch());
                if (leaderError != ErrorCode.NONE) {
                    yield result.errorCode(leaderError.code());
                }
                EpochEndOffset end = partition.log().endOffsetForEpoch(requested.leaderEpoch());
                yield end == null
                        ? result
                        : result.leaderEpoch(end.epoch()).endOffset(end.endOffset());
            }
        };
    }
}
