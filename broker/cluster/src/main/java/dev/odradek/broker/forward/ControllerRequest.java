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
    void sendLocally(ControllerChannel controller, Consumer<R> onResponse);

    /// Sends the request to another node.
    ///
    /// @param onOutcome called once, on the channel's event loop
    void sendTo(PeerChannel channel, int timeoutMs, Consumer<ControllerOutcome<R>> onOutcome);

    /// A request from this broker itself, sent directly.
    record FromBroker<Q extends Message, R extends Message>(
            Api<Q, R> api, ControllerContext context, Q message)
            implements ControllerRequest<Q, R> {
        @Override
        public short apiVersion() {
            return context.apiVersion();
        }

        @Override
        public void sendLocally(ControllerChannel controller, Consumer<R> onResponse) {
            controller.send(api, context, message, onResponse);
        }

        @Override
        public void sendTo(
                PeerChannel channel, int timeoutMs, Consumer<ControllerOutcome<R>> onOutcome) {
            channel.send(
                    api,
                    _ -> message,
                    timeoutMs,
                    outcome ->
                            onOutcome.accept(
                                    switch (outcome) {
                                        case PeerOutcome.Responded<R> responded ->
                                                read(responded.response());
                                        case PeerOutcome.Unsupported<R> _ ->
                                                new ControllerOutcome.Failed<>(
                                                        ErrorCode.UNSUPPORTED_VERSION);
                                        case PeerOutcome.Failed<R> failed ->
                                                new ControllerOutcome.Retry<>(failed.reason());
                                    }));
        }

        private ControllerOutcome<R> read(R response) {
            return NotControllerErrors.isPresentIn(response)
                    ? new ControllerOutcome.Retry<>("not the active controller")
                    : new ControllerOutcome.Responded<>(response);
        }
    }

    /// A request from a client of this broker, sent in an envelope.
    record FromClient<Q extends Message, R extends Message>(
            Api<Q, R> api, RequestContext origin, Q message) implements ControllerRequest<Q, R> {
        @Override
        public short apiVersion() {
            return origin.apiVersion();
        }

        @Override
        public void sendLocally(ControllerChannel controller, Consumer<R> onResponse) {
            controller.forward(api, origin, message, onResponse);
        }

        @Override
        public void sendTo(
                PeerChannel channel, int timeoutMs, Consumer<ControllerOutcome<R>> onOutcome) {
            var forwarded = new ForwardedRequest<>(api, origin, message);
            channel.send(
                    Apis.ENVELOPE,
                    forwarded,
                    timeoutMs,
                    outcome ->
                            onOutcome.accept(
                                    switch (outcome) {
                                        case PeerOutcome.Responded<EnvelopeResponse> responded ->
                                                read(forwarded, responded.response());
                                        case PeerOutcome.Unsupported<EnvelopeResponse> _ ->
                                                new ControllerOutcome.Failed<>(
                                                        ErrorCode.UNSUPPORTED_VERSION);
                                        case PeerOutcome.Failed<EnvelopeResponse> failed ->
                                                new ControllerOutcome.Retry<>(failed.reason());
                                    }));
        }

        /// Extracts the response from an envelope. An unexpected envelope-level error becomes
        /// UNKNOWN_SERVER_ERROR, because it concerns the broker and the controller, and the client
        /// cannot act on it.
        private ControllerOutcome<R> read(
                ForwardedRequest<Q, R> forwarded, EnvelopeResponse envelope) {
            ErrorCode error = ErrorCode.of(envelope.errorCode());
            byte[] response = envelope.responseData();
            return switch (error) {
                case NOT_CONTROLLER -> new ControllerOutcome.Retry<>("not the active controller");
                case UNSUPPORTED_VERSION -> new ControllerOutcome.Failed<>(error);
                case NONE ->
                        response == null
                                ? envelopeFailure("the envelope response contains no data")
                                : unwrap(forwarded, response, CommittedOffsetTag.read(envelope));
                default -> envelopeFailure(error.toString());
            };
        }

        private ControllerOutcome<R> unwrap(
                ForwardedRequest<Q, R> forwarded, byte[] response, long committedOffset) {
            try {
                return new ControllerOutcome.Responded<>(
                        forwarded.response(response), committedOffset);
            } catch (MalformedMessageException e) {
                return envelopeFailure(String.valueOf(e.getMessage()));
            }
        }

        private ControllerOutcome<R> envelopeFailure(String reason) {
            log.warn(
                    "Failed to forward {} request to the controller, returning"
                            + " UNKNOWN_SERVER_ERROR: {}",
                    api,
                    reason);
            return new ControllerOutcome.Failed<>(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }
}
