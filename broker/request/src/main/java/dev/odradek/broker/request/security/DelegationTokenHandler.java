package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.HandlerBefore;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.ForwardedHandler;
import dev.odradek.controller.security.TokenControl;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.ExpireDelegationTokenResponse;
import dev.odradek.wire.message.RenewDelegationTokenResponse;
import java.util.EnumSet;
import java.util.List;

/// CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken: the controller is asked
/// for those who have logged in by themselves. One who came by a token could otherwise stay for
/// ever.
///
/// Source: KIP-48; Kafka 4.3.1 KafkaApis and ControllerApis.
///
/// @param handler asks the controller
/// @param <Q> the request
/// @param <R> the response
public record DelegationTokenHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> handler, Refusal<Q, R> refusal) implements HandlerBefore<Q, R> {

    /// What a client hears who may not ask.
    interface Refusal<Q, R> {
        R of(RequestContext context, Q request);
    }

    /// One handler per API.
    public static List<RequestHandler<?, ?>> all(ControllerChannel controller) {
        short error = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
        return List.of(
                before(
                        Apis.CREATE_DELEGATION_TOKEN,
                        controller,
                        DelegationTokenHandler::refusedToken),
                before(
                        Apis.RENEW_DELEGATION_TOKEN,
                        controller,
                        (_, _) ->
                                new RenewDelegationTokenResponse()
                                        .errorCode(error)
                                        .expiryTimestampMs(-1)),
                before(
                        Apis.EXPIRE_DELEGATION_TOKEN,
                        controller,
                        (_, _) ->
                                new ExpireDelegationTokenResponse()
                                        .errorCode(error)
                                        .expiryTimestampMs(-1)));
    }

    private static <Q extends Message, R extends Message> RequestHandler<Q, R> before(
            Api<Q, R> api, ControllerChannel controller, Refusal<Q, R> refusal) {
        return new DelegationTokenHandler<>(
                new ForwardedHandler<>(api, EnumSet.allOf(ListenerRole.class), controller),
                refusal);
    }

    private static CreateDelegationTokenResponse refusedToken(
            RequestContext context, CreateDelegationTokenRequest request) {
        return TokenControl.refused(
                request,
                context.principal(),
                context.apiVersion(),
                ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    }

    /// Whether a client has logged in by itself, or shown a certificate. On a listener without
    /// either nobody may ask, whatever a class of the user's calls him. What a broker passes on it
    /// has checked.
    static boolean isAllowed(RequestContext context) {
        Principal client = context.principal();
        ConnectionState connection = context.connection();
        boolean hasCertificate = connection.tls() != null && !client.equals(Principal.ANONYMOUS);
        return !client.isByToken()
                && (connection.isForwarded() || connection.hasLoggedIn() || hasCertificate);
    }

    @Override
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        if (isAllowed(context)) {
            handler.handle(context, request, reply);
        } else {
            reply.send(refusal.of(context, request));
        }
    }
}
