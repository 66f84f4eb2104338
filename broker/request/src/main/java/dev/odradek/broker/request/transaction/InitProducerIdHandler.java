package dev.odradek.broker.request.transaction;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.cluster.ProducerIds;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;

/// Handles InitProducerId. An idempotent producer receives a new producer ID directly; a request
/// with a transactional ID goes to the transaction coordinator.
public final class InitProducerIdHandler
        implements RequestHandler<InitProducerIdRequest, InitProducerIdResponse> {
    private final ProducerIds producerIds;
    private final CoordinatorRuntime<?> transactions;

    public InitProducerIdHandler(ProducerIds producerIds, CoordinatorRuntime<?> transactions) {
        this.producerIds = producerIds;
        this.transactions = transactions;
    }

    @Override
    public Api<InitProducerIdRequest, InitProducerIdResponse> api() {
        return Apis.INIT_PRODUCER_ID;
    }

    @Override
    public void handle(
            RequestContext context,
            InitProducerIdRequest request,
            Responder<InitProducerIdResponse> reply) {
        // The producer ID and epoch must be both set or both absent (KIP-360).
        if ((request.producerId() == -1) != (request.producerEpoch() == -1)) {
            reply.send(failed(ErrorCode.INVALID_REQUEST));
            return;
        }
        if (request.transactionalId() != null) {
            transactions.submit(api(), context, request, reply::send);
            return;
        }
        producerIds.next((producerId, error) ->
                reply.send(
                        error == ErrorCode.NONE
                                ? new InitProducerIdResponse()
                                        .producerId(producerId)
                                        .producerEpoch((short) 0)
                                : failed(error)));
    }

    private static InitProducerIdResponse failed(ErrorCode error) {
        return new InitProducerIdResponse()
                .errorCode(error.code())
                .producerId(-1)
                .producerEpoch((short) -1);
    }
}
