package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import java.util.List;
import java.util.Set;

/// Rejects SASL requests on connections that are not authenticating, because the listener does not
/// use SASL or the client has already authenticated. SASL requests during authentication never
/// reach a handler. Source: Kafka 4.3.1 KafkaApis.
///
/// @param <Q> the request type
/// @param <R> the response type
public final class UnexpectedSaslHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    private final Api<Q, R> api;

    private UnexpectedSaslHandler(Api<Q, R> api) {
        this.api = api;
    }

    /// Returns one handler per API.
    public static List<RequestHandler<?, ?>> all() {
        return List.of(
                new UnexpectedSaslHandler<>(Apis.SASL_HANDSHAKE),
                new UnexpectedSaslHandler<>(Apis.SASL_AUTHENTICATE));
    }

    @Override
    public Api<Q, R> api() {
        return api;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER, ListenerRole.CONTROLLER);
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        R response = api.errorReply(request, context.apiVersion(), ErrorCode.ILLEGAL_SASL_STATE);
        if ((Message) response instanceof SaslAuthenticateResponse late) {
            late.errorMessage("SaslAuthenticate request received after successful authentication");
        }
        reply.send(response);
    }
}
