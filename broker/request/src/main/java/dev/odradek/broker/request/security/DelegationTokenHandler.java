package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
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

/// Handles CreateDelegationToken, RenewDelegationToken and ExpireDelegationToken. A request is
/// forwarded to the controller only if the client authenticated with its own credentials; otherwise
/// a client that authenticated with a token could extend its access forever.
///
/// Source: KIP-48; Kafka 4.3.1 KafkaApis and ControllerApis.
///
/// @param delegate forwards the request to the controller
/// @param <Q> the request type
/// @param <R> the response type
public record DelegationTokenHandler<Q extends Message, R extends Message>(
        RequestHandler<Q, R> delegate, ErrorResponseFactory<Q, R> errorResponse)
        implements DelegatingHandler<Q, R> {

    /// Builds the response for a client that may not send token requests.
    interface ErrorResponseFactory<Q, R> {
        R of(RequestContext context, Q request);
    }

    /// Returns one handler per API.
    public static List<RequestHandler<?, ?>> all(ControllerChannel controller) {
        short error = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
        return List.of(
                guarded(
                        Apis.CREATE_DELEGATION_TOKEN,
                        controller,
                        DelegationTokenHandler::createTokenError),
                guarded(
                        Apis.RENEW_DELEGATION_TOKEN,
                        controller,
                        (_, _) ->
                                new RenewDelegationTokenResponse()
                                        .errorCode(error)
                                        .expiryTimestampMs(-1)),
                guarded(
                        Apis.EXPIRE_DELEGATION_TOKEN,
                        controller,
                        (_, _) ->
                                new ExpireDelegationTokenResponse()
                                        .errorCode(error)
                                        .expiryTimestampMs(-1)));
    }

    private static <Q extends Message, R extends Message> RequestHandler<Q, R> guarded(
            Api<Q, R> api, ControllerChannel controller, ErrorResponseFactory<Q, R> errorResponse) {
        return new DelegationTokenHandler<>(
                new ForwardedHandler<>(api, EnumSet.allOf(ListenerRole.class), controller),
                errorResponse);
    }

    private static CreateDelegationTokenResponse createTokenError(
            RequestContext context, CreateDelegationTokenRequest request) {
        return TokenControl.errorResponse(
                request,
                context.principal(),
                context.apiVersion(),
                ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    }

    /// Returns whether the client authenticated with its own SASL credentials or a certificate. On
    /// a listener with neither, no client is allowed, whatever principal a custom principal builder
    /// assigns. A forwarded request was already checked by the forwarding broker.
    static boolean isAllowed(RequestContext context) {
        Principal client = context.principal();
        ConnectionState connection = context.connection();
        boolean hasCertificate = connection.tls() != null && !client.equals(Principal.ANONYMOUS);
        return !client.isByToken()
                && (connection.isForwarded() || connection.isSaslAuthenticated() || hasCertificate);
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        if (isAllowed(context)) {
            delegate.handle(context, request, reply);
        } else {
            reply.send(errorResponse.of(context, request));
        }
    }
}
