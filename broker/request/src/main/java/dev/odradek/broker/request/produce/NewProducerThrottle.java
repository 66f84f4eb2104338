package dev.odradek.broker.request.produce;

import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.ServedVersions;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.produce.RejectedBatches.IncomingBatch;
import dev.odradek.log.producer.ProducerBudget;
import dev.odradek.wire.Api;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.message.ProduceResponse;
import org.jspecify.annotations.Nullable;

/// Delays the clients that add producer entries while the [ProducerBudget] is almost used up.
///
/// Their batches are appended at once. After a rejection, an unknown producer's next batch could be
/// accepted before it. Both the response and the connection's next requests wait: a quota does only
/// the latter, which does not slow a client that closes each producer after one request.
final class NewProducerThrottle implements RequestHandler<ProduceRequest, ProduceResponse> {
    private final ProduceHandler handler;
    private final PartitionLookup lookup;
    private final ProducerBudget budget;

    NewProducerThrottle(ProduceHandler handler, PartitionLookup lookup, ProducerBudget budget) {
        this.handler = handler;
        this.lookup = lookup;
        this.budget = budget;
    }

    @Override
    public Api<ProduceRequest, ProduceResponse> api() {
        return handler.api();
    }

    @Override
    public ServedVersions advertisedVersions() {
        return handler.advertisedVersions();
    }

    @Override
    public boolean readsFrame() {
        return handler.readsFrame();
    }

    @Override
    public @Nullable ProduceResponse failure(ProduceRequest request, short version) {
        return handler.failure(request, version);
    }

    @Override
    public void handle(
            RequestContext context, ProduceRequest request, Responder<ProduceResponse> reply) {
        int delayMs = budget.isHalfUsed() ? delayMs(context, request) : 0;
        if (delayMs == 0) {
            handler.handle(context, request, reply);
            return;
        }
        reply.throttle(delayMs);
        handler.handle(
                context,
                request,
                new DelegatingResponder<>(reply) {
                    @Override
                    public void send(ProduceResponse response) {
                        // The request's memory must not be held meanwhile.
                        reply.frameProgress().finished();
                        context.loop().schedule(delayMs, () -> reply.send(response));
                    }
                });
    }

    private int delayMs(RequestContext context, ProduceRequest request) {
        // The entries that a mirror copies can be dropped at any time.
        if (request.acks() == CopyWrite.ACKS) {
            return 0;
        }
        int entries = 0;
        for (TopicProduceData topic : request.topicData()) {
            for (PartitionProduceData data : topic.partitionData()) {
                entries += addsEntry(context, topic, data) ? 1 : 0;
            }
        }
        return entries == 0
                ? 0
                : budget.admit(
                        context.principal().toString(),
                        context.clientId(),
                        context.clientAddress().getHostAddress(),
                        entries);
    }

    private boolean addsEntry(
            RequestContext context, TopicProduceData topic, PartitionProduceData data) {
        IncomingBatch batch =
                RejectedBatches.arrival(topic, data.index(), ProduceHandler.buffer(data.records()));
        return batch != null
                && ProduceHandler.find(lookup, context, topic, data.index())
                        instanceof PartitionLookup.Found(var partition)
                && partition.isLeader()
                && !partition.log().hasProducer(batch.producerId());
    }
}
