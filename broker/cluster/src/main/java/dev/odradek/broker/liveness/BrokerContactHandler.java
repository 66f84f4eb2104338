package dev.odradek.broker.liveness;

import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;

/// Delegates broker registrations and heartbeats to another handler. When the controller accepts
/// one, records the broker and its connection in the [BrokerExitDetector].
record BrokerContactHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, BrokerExitDetector detector)
        implements DelegatingHandler<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        delegate.handle(
                context,
                request,
                new DelegatingResponder<>(responder) {
                    @Override
                    public void send(R response) {
                        recordContact(context, request, response);
                        responder.send(response);
                    }
                });
    }

    private void recordContact(RequestContext context, Q request, R response) {
        short noError = ErrorCode.NONE.code();
        if (request instanceof BrokerHeartbeatRequest heartbeat
                && response instanceof BrokerHeartbeatResponse result
                && result.errorCode() == noError) {
            detector.onContact(context.connection(), heartbeat.brokerId(), heartbeat.brokerEpoch());
        } else if (request instanceof BrokerRegistrationRequest registration
                && response instanceof BrokerRegistrationResponse result
                && result.errorCode() == noError) {
            detector.onContact(context.connection(), registration.brokerId(), result.brokerEpoch());
        }
    }
}
