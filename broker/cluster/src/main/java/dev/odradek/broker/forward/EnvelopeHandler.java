package dev.odradek.broker.forward;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.NamedClients;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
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

    private final RequestDispatcher dispatcher;
    private final Function<String, @Nullable NamedClients> named;

    /// @param dispatcher the dispatcher in which this handler is installed
    public EnvelopeHandler(RequestDispatcher dispatcher) {
        this(dispatcher, _ -> null);
    }

    /// @param named returns the custom principal builder of a listener, or null if it has none; the
    ///   same builder serialized the principals in envelopes
    public EnvelopeHandler(
            RequestDispatcher dispatcher, Function<String, @Nullable NamedClients> named) {
        this.dispatcher = dispatcher;
        this.named = named;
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
            RequestContext context, EnvelopeRequest envelope, Reply<EnvelopeResponse> reply) {
        byte[] principal = envelope.requestPrincipal();
        InetAddress address;
        try {
            address = InetAddress.getByAddress(envelope.clientHostAddress());
        } catch (UnknownHostException _) {
            refuse(reply, ErrorCode.INVALID_REQUEST);
            return;
        }
        if (principal == null) {
            refuse(reply, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
            return;
        }
        NamedClients own = named.apply(context.listener());
        if (own != null) {
            own.read(
                    context.connection(),
                    principal,
                    built -> {
                        if (built == null) {
                            refuse(reply, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
                            return;
                        }
                        ConnectionState client =
                                context.connection().onBehalfOf(built.principal(), address);
                        client.builtAs(built);
                        open(context, client, envelope, reply);
                    });
            return;
        }
        ConnectionState client;
        try {
            client = context.connection().onBehalfOf(ForwardedPrincipal.read(principal), address);
        } catch (MalformedMessageException _) {
            refuse(reply, ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
            return;
        }
        open(context, client, envelope, reply);
    }

    private void open(
            RequestContext context,
            ConnectionState client,
            EnvelopeRequest envelope,
            Reply<EnvelopeResponse> reply) {
        ByteBuf request = Unpooled.wrappedBuffer(envelope.requestData());
        ApiKey key = request.readableBytes() < Short.BYTES ? null : ApiKey.of(request.getShort(0));
        RequestHandler<?, ?> handler =
                key == null ? null : dispatcher.handler(ListenerRole.CONTROLLER, key);
        if (handler == null) {
            refuse(reply, ErrorCode.UNSUPPORTED_VERSION);
        } else if (!handler.isForwardable()) {
            refuse(reply, ErrorCode.INVALID_REQUEST);
        } else {
            dispatcher.dispatch(client, request, context.receivedNanos(), new Within(reply));
        }
    }

    private static void refuse(Reply<EnvelopeResponse> reply, ErrorCode error) {
        reply.send(new EnvelopeResponse().errorCode(error.code()));
    }

    /// Wraps the response to the embedded request in the envelope response.
    private record Within(Reply<EnvelopeResponse> reply) implements ResponseSlot {
        @Override
        public void begins(RequestContext context, Message request) {
            reply.carries(context, request);
        }

        @Override
        public void releaseFrame() {
            // The frame is the envelope's own copy, so there is nothing to release.
        }

        @Override
        public void answer(Answer answer) {
            if (NotController.isSaidBy(answer.body())) {
                refuse(reply, ErrorCode.NOT_CONTROLLER);
                return;
            }
            byte[] payload;
            try {
                payload = answer.payload();
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("serializing the response to a forwarded request", bug);
                refuse(reply, ErrorCode.UNKNOWN_SERVER_ERROR);
                return;
            }
            reply.sendAround(new EnvelopeResponse().responseData(payload), answer);
        }

        @Override
        public void nothing() {
            refuse(reply, ErrorCode.UNKNOWN_SERVER_ERROR);
        }

        @Override
        public void close(CloseReason reason, String detail) {
            refuse(
                    reply,
                    switch (reason) {
                        case FRAME_SIZE, MALFORMED, UNSUPPORTED_API ->
                                ErrorCode.UNSUPPORTED_VERSION;
                        default -> ErrorCode.UNKNOWN_SERVER_ERROR;
                    });
        }
    }
}
