package dev.odradek.broker.liveness;

import dev.odradek.broker.dispatch.HandlerBefore;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;

/// Delegates broker requests to another handler, and records which broker the controller accepted
/// on which connection.
record WatchedHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> handler, GoneBrokers brokers) implements HandlerBefore<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        handler.handle(
                context,
                request,
                new Reply<>() {
                    @Override
                    public void send(R response) {
                        note(context, request, response);
                        reply.send(response);
                    }

                    @Override
                    public void none() {
                        reply.none();
                    }

                    @Override
                    public void closeConnection(String reason) {
                        reply.closeConnection(reason);
                    }
                });
    }

    private void note(RequestContext context, Q request, R response) {
        short fine = ErrorCode.NONE.code();
        if (request instanceof BrokerHeartbeatRequest beat
                && response instanceof BrokerHeartbeatResponse answer
                && answer.errorCode() == fine) {
            brokers.heard(context.connection(), beat.brokerId(), beat.brokerEpoch());
        } else if (request instanceof BrokerRegistrationRequest registration
                && response instanceof BrokerRegistrationResponse answer
                && answer.errorCode() == fine) {
            brokers.heard(context.connection(), registration.brokerId(), answer.brokerEpoch());
        }
    }
}
