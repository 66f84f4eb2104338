package dev.odradek.broker.forward;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.PrincipalBuilderAuthenticators;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.EnvelopeRequest;
import dev.odradek.wire.message.EnvelopeResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Handles a client request forwarded by a broker: unwraps the envelope and dispatches the embedded
/// request as if the client had sent it directly.
///
/// An envelope-level error indicates a problem between the two nodes; errors of the request itself
/// are in the embedded response. The exception is NOT_CONTROLLER, which is lifted to the envelope
/// so that the broker retries on another node.
///
/// Source: KIP-590; Kafka 4.3.1 ControllerApis, EnvelopeUtils, RequestChannel.
public final class EnvelopeHandler implements RequestHandler<EnvelopeRequest, EnvelopeResponse> {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(EnvelopeHandler.class));
    private static final RateLimitedLog rejections =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(EnvelopeHandler.class));

    private final RequestDispatcher dispatcher;
    private final Function<String, @Nullable PrincipalBuilderAuthenticators> principalBuilders;
    private final LongSupplier committedOffset;

    /// @param dispatcher the dispatcher in which this handler is installed
    /// @param principalBuilders returns the custom principal builder of a listener, or null if it
    ///   has none; it deserializes the principal that the forwarding broker serialized with the
    ///   same builder class
    /// @param committedOffset supplies the offset of the last committed metadata record
    public EnvelopeHandler(
            RequestDispatcher dispatcher,
            Function<String, @Nullable PrincipalBuilderAuthenticators> principalBuilders,
            LongSupplier committedOffset) {
        this.dispatcher = dispatcher;
        this.principalBuilders = principalBuilders;
        this.committedOffset = committedOffset;
    }

    @Override
    public Api<EnvelopeRequest, EnvelopeResponse> api() {
        return Apis.ENVELOPE;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.CONTROLLER);
    }

    @Override
    public void handle(
            RequestContext context,
            EnvelopeRequest envelope,
            Responder<EnvelopeResponse> responder) {
        byte[] principal = envelope.requestPrincipal();
        InetAddress address;
        try {
            address = InetAddress.getByAddress(envelope.clientHostAddress());
        } catch (UnknownHostException _) {
            reject(responder, ErrorCode.INVALID_REQUEST);
            return;
        }
        if (principal == null) {
            reject(responder, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
            return;
        }
        PrincipalBuilderAuthenticators builder = principalBuilders.apply(context.listener());
        if (builder != null) {
            builder.deserialize(
                    context.connection(),
                    principal,
                    built -> {
                        if (built == null) {
                            reject(responder, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
                            return;
                        }
                        ConnectionState client =
                                context.connection().onBehalfOf(built.principal(), address);
                        client.setCustomPrincipal(built);
                        dispatchEmbedded(context, client, envelope, responder);
                    });
            return;
        }
        ConnectionState client;
        try {
            client = context.connection().onBehalfOf(ForwardedPrincipal.read(principal), address);
        } catch (MalformedMessageException _) {
            reject(responder, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
            return;
        }
        dispatchEmbedded(context, client, envelope, responder);
    }

    private void dispatchEmbedded(
            RequestContext context,
            ConnectionState client,
            EnvelopeRequest envelope,
            Responder<EnvelopeResponse> responder) {
        ByteBuf request = Unpooled.wrappedBuffer(envelope.requestData());
        ApiKey key = request.readableBytes() < Short.BYTES ? null : ApiKey.of(request.getShort(0));
        RequestHandler<?, ?> handler =
                key == null ? null : dispatcher.handler(ListenerRole.CONTROLLER, key);
        if (handler == null) {
            reject(responder, ErrorCode.UNSUPPORTED_VERSION);
        } else if (!handler.isForwardable()) {
            reject(responder, ErrorCode.INVALID_REQUEST);
        } else {
            dispatcher.dispatch(
                    client,
                    request,
                    context.receivedNanos(),
                    new EmbeddedResponseSlot(
                            responder,
                            dispatcher.heap().responseBytesMax(),
                            CommittedOffsetTag.isRequested(envelope) ? committedOffset : null));
        }
    }

    private static void reject(Responder<EnvelopeResponse> responder, ErrorCode error) {
        responder.send(new EnvelopeResponse().errorCode(error.code()));
    }

    /// Wraps the response to the embedded request in the envelope response.
    ///
    /// @param committedOffset null unless the broker has requested it
    private record EmbeddedResponseSlot(
            Responder<EnvelopeResponse> responder,
            int responseBytesMax,
            @Nullable LongSupplier committedOffset)
            implements ResponseSlot {
        @Override
        public void onRequestStart(RequestContext context, Message request) {
            responder.reportInnerRequest(context, request);
        }

        @Override
        public void releaseFrame() {
            // The frame is the envelope's own copy, so there is nothing to release.
        }

        @Override
        public void respond(OutgoingResponse response) {
            if (NotControllerErrors.isPresentIn(response.body())) {
                reject(responder, ErrorCode.NOT_CONTROLLER);
                return;
            }
            if (response.admit(null, responseBytesMax) instanceof String excess) {
                close(CloseReason.MEMORY, excess);
                return;
            }
            byte[] payload;
            try {
                payload = response.payload();
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("serializing the response to a forwarded request", bug);
                reject(responder, ErrorCode.UNKNOWN_SERVER_ERROR);
                return;
            }
            var envelope = new EnvelopeResponse().responseData(payload);
            if (committedOffset != null) {
                CommittedOffsetTag.write(envelope, committedOffset.getAsLong());
            }
            responder.sendEnvelope(envelope, response);
        }

        @Override
        public void completeWithoutResponse() {
            reject(responder, ErrorCode.UNKNOWN_SERVER_ERROR);
        }

        @Override
        public void close(CloseReason reason, String detail) {
            if (reason == CloseReason.MEMORY) {
                rejections.warn(() -> "Rejected a forwarded request: " + detail);
            }
            reject(
                    responder,
                    switch (reason) {
                        case FRAME_SIZE, MALFORMED, UNSUPPORTED_API ->
                                ErrorCode.UNSUPPORTED_VERSION;
                        default -> ErrorCode.UNKNOWN_SERVER_ERROR;
                    });
        }
    }
}
