package dev.odradek.broker.request.legacy;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.produce.SkippedRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;

/// Serves Produce 0 to 2 by converting each message set to a record batch. It runs
/// [RequestHandler#afterAuthorization], so it converts only what the client may write.
record ProduceAdapter(
        RequestHandler<ProduceRequest, ProduceResponse> delegate,
        PartitionLookup lookup,
        Conversions conversions,
        Clock clock)
        implements Adapter<ProduceRequest, ProduceResponse> {
    /// The Produce version in which a converted request is handled: the first that allows zstd,
    /// because a converted batch may be compressed with its topic's codec.
    private static final short VERSION_WITH_ZSTD = 7;

    /// @param current the handler of the current Produce versions, including their authorization
    static RequestHandler<ProduceRequest, ProduceResponse> around(
            RequestHandler<ProduceRequest, ProduceResponse> current,
            PartitionLookup lookup,
            Conversions conversions,
            Clock clock) {
        return new PlainAdapter<>(
                current.afterAuthorization(
                        handler -> new ProduceAdapter(handler, lookup, conversions, clock)));
    }

    @Override
    public void handle(
            RequestContext context, ProduceRequest request, Responder<ProduceResponse> responder) {
        var produce =
                new ConvertedProduce(
                        this, context.inVersion(VERSION_WITH_ZSTD), request, responder);
        for (TopicProduceData topic : request.topicData()) {
            if (InternalTopics.isInternal(topic.name())) {
                continue; // The handler rejects it.
            }
            for (PartitionProduceData data : topic.partitionData()) {
                // Record the error of a partition that this broker does not lead now. By the time
                // of the append it may be the leader, but the messages would not be converted.
                switch (lookup.find(topic.topicId(), topic.name(), data.index(), false)) {
                    case PartitionLookup.Found(Partition partition) -> produce.add(partition, data);
                    case PartitionLookup.NotHosted(ErrorCode error) ->
                            data.records(new SkippedRecords(error));
                }
            }
        }
        produce.start();
    }
}
