package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EnvelopeResponse;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request to the controller, and how to send it locally or to another node.
///
/// @param <Q> the request
/// @param <R> the response
sealed interface ControllerRequest<Q extends Message, R extends Message> {
    Logger log = LoggerFactory.getLogger(ControllerRequest.class);

    Api<Q, R> api();

    Q message();

    short apiVersion();

    /// Sends the request to the controller in this process.
    void askHere(ControllerChannel controller, Consumer<R> onResponse);

    /// Sends the request to another node.
    ///
    /// @param onReply called once, on the channel's event loop
    void ask(PeerChannel channel, int timeoutMs, Consumer<ControllerReply<R>> onReply);

    /// A request from this broker itself, sent directly.
    record OfBroker<Q extends Message, R extends Message>(
            Api<Q, R> api, ControllerContext context, Q message)
            implements ControllerRequest<Q, R> {
        @Override
        public short apiVersion() {
            return context.apiVersion();
        }

        @Override
        public void askHere(ControllerChannel controller, Consumer<R> onResponse) {
            controller.send(api, context, message, onResponse);
        }

        @Override
        public void ask(PeerChannel channel, int timeoutMs, Consumer<ControllerReply<R>> onReply) {
            channel.send(
                    api,
                    _ -> message,
                    timeoutMs,
                    outcome ->
                            onReply.accept(
                                    switch (outcome) {
                                        case PeerOutcome.Answered<R> answered ->
                                                read(answered.response());
                                        case PeerOutcome.Unsupported<R> _ ->
                                                new ControllerReply.Refused<>(
                                                        ErrorCode.UNSUPPORTED_VERSION);
                                        case PeerOutcome.Failed<R> failed ->
                                                new ControllerReply.Retry<>(failed.reason());
                                    }));
        }

        private ControllerReply<R> read(R response) {
            return NotController.isSaidBy(response)
                    ? new ControllerReply.Retry<>("not the active controller")
                    : new ControllerReply.Answer<>(response);
        }
    }

    /// A request from a client of this broker, sent in an envelope.
    record OfClient<Q extends Message, R extends Message>(
            Api<Q, R> api, RequestContext origin, Q message) implements ControllerRequest<Q, R> {
        @Override
        public short apiVersion() {
            return origin.apiVersion();
        }

        @Override
        public void askHere(ControllerChannel controller, Consumer<R> onResponse) {
            controller.forward(api, origin, message, onResponse);
        }

        @Override
        public void ask(PeerChannel channel, int timeoutMs, Consumer<ControllerReply<R>> onReply) {
            var forwarded = new ForwardedRequest<>(api, origin, message);
            channel.send(
                    Apis.ENVELOPE,
                    forwarded,
                    timeoutMs,
                    outcome ->
                            onReply.accept(
                                    switch (outcome) {
                                        case PeerOutcome.Answered<EnvelopeResponse> answered ->
                                                read(forwarded, answered.response());
                                        case PeerOutcome.Unsupported<EnvelopeResponse> _ ->
                                                new ControllerReply.Refused<>(
                                                        forwarded.isDowngraded()
                                                                ? ErrorCode.UNSUPPORTED_VERSION
                                                                : ErrorCode.UNKNOWN_SERVER_ERROR);
                                        case PeerOutcome.Failed<EnvelopeResponse> failed ->
                                                new ControllerReply.Retry<>(failed.reason());
                                    }));
        }

        /// An envelope-level error concerns the two nodes; the client cannot act on it.
        private ControllerReply<R> read(
                ForwardedRequest<Q, R> forwarded, EnvelopeResponse envelope) {
            ErrorCode error = ErrorCode.of(envelope.errorCode());
            byte[] response = envelope.responseData();
            return switch (error) {
                case NOT_CONTROLLER -> new ControllerReply.Retry<>("not the active controller");
                case UNSUPPORTED_VERSION -> new ControllerReply.Refused<>(error);
                case NONE ->
                        response == null ? broken("the envelope response contains no data") : unwrap(forwarded, response);
                default -> broken(error.toString());
            };
        }

        private ControllerReply<R> unwrap(ForwardedRequest<Q, R> forwarded, byte[] response) {
            try {
                return new ControllerReply.Answer<>(forwarded.response(response));
            } catch (MalformedMessageException e) {
                return broken(String.valueOf(e.getMessage()));
            }
        }

        private ControllerReply<R> broken(String why) {
            log.warn("Failed to forward {} request to the controller, returning" + " UNKNOWN_SERVER_ERROR: {}", api, why);
            return new ControllerReply.Refused<>(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }
}
