package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.security.sasl.kerberos.GssapiSetup;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import dev.odradek.wire.message.SaslHandshakeRequest;
import dev.odradek.wire.message.SaslHandshakeResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The SASL authentication state machine of one connection.
///
/// ```
///   NEW --ApiVersions--> HANDSHAKE --SaslHandshake--> TOKENS --accepted--> AUTHENTICATED
///     \--------------------SaslHandshake---------------^  ^                  |
///                                                         \--SaslHandshake---/ before the
///   any other request, a failure or a timeout closes the connection            session expires
/// ```
///
/// After SaslHandshake version 0, tokens are sent as raw frames; from version 1 on, they are
/// wrapped in SaslAuthenticate. Clients of Kafka 0.9 send no handshake, and begin with a raw GSSAPI
/// token. A client that re-authenticates must keep its principal and mechanism. Source: KIP-43,
/// KIP-152, KIP-368; Kafka 3.9.1 and 4.3.1 SaslServerAuthenticator.
@OwnedBy("the connection's event loop")
final class SaslAuthenticator implements Authenticator {
    /// A client that takes longer to authenticate is disconnected.
    private static final long AUTHENTICATION_TIMEOUT_MS = 30_000;

    /// The minimum time between the starts of two re-authentications.
    private static final long MIN_REAUTH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The first ApiVersions version that includes the client software name and version. Source:
    /// KIP-511.
    private static final int FIRST_VERSION_WITH_SOFTWARE = 3;

    /// The first byte of an initial GSSAPI token, with which no API key begins. Source: KIP-43.
    private static final byte GSSAPI_TOKEN_TAG = 0x60;

    private enum State {
        NEW,
        HANDSHAKE,
        TOKENS,
        AUTHENTICATED
    }

    /// An authenticated session.
    ///
    /// @param expiryNanos the time by which re-authentication must start, if the session expires
    private record Session(
            String mechanism, Principal principal, boolean expires, long expiryNanos) {}

    private final SaslListener listener;
    private final ConnectionState connection;
    private final Gate gate;
    private final AuthenticationDeadline deadline;
    private State state = State.NEW;
    private @Nullable AuthenticationAttempt attempt;
    private @Nullable AuthenticationAttempt succeeded;
    private @Nullable Session session;
    // That of the last handshake, because raw tokens have no header.
    private String clientId = "";
    private long lastReauthNanos;
    private boolean hasReauthenticated;
    private boolean hasSentSoftware;

    SaslAuthenticator(SaslListener listener, ConnectionState connection, Gate gate) {
        this.listener = listener;
        this.connection = connection;
        this.gate = gate;
        this.deadline =
                new AuthenticationDeadline(
                        connection.loop(),
                        listener.clock(),
                        AUTHENTICATION_TIMEOUT_MS,
                        () ->
                                gate.reject(
                                        "authentication timed out after "
                                                + TimeUnit.MILLISECONDS.toSeconds(
                                                        AUTHENTICATION_TIMEOUT_MS)
                                                + " s"));
        deadline.resume();
        connection.whenClosed(this::onClosed);
    }

    private void onClosed() {
        deadline.pause();
        if (attempt != null) {
            attempt.close();
        }
        if (succeeded != null) {
            succeeded.close();
        }
    }

    @Override
    public boolean intercept(ByteBuf frame, ResponseSlot slot) {
        try {
            return switch (state) {
                case NEW, HANDSHAKE -> interceptBeforeHandshake(frame, slot);
                case TOKENS -> {
                    onToken(frame, slot);
                    yield true;
                }
                case AUTHENTICATED -> interceptAfterAuthentication(frame, slot);
            };
        } catch (MalformedMessageException e) {
            slot.close(
                    CloseReason.MALFORMED,
                    "invalid request during SASL authentication: " + e.getMessage());
            return true;
        }
    }

    private boolean interceptBeforeHandshake(ByteBuf frame, ResponseSlot slot) {
        short key = AuthenticationRequest.key(frame);
        if (key == ApiKey.API_VERSIONS.id() && (state == State.NEW || wasSoftwareRejected())) {
            hasSentSoftware = AuthenticationRequest.version(frame) >= FIRST_VERSION_WITH_SOFTWARE;
            // After an unsupported version, the client sends ApiVersions again.
            if (AuthenticationRequest.version(frame) <= Apis.API_VERSIONS.highestVersion()) {
                state = State.HANDSHAKE;
            }
            return false;
        }
        if (key == ApiKey.SASL_HANDSHAKE.id()) {
            onHandshake(frame, slot);
        } else if (state == State.NEW && key >> Byte.SIZE == GSSAPI_TOKEN_TAG) {
            onTokenWithoutHandshake(frame, slot);
        } else {
            slot.close(
                    CloseReason.AUTHENTICATION,
                    "Unexpected Kafka request with API key "
                            + key
                            + " during SASL handshake; check that the client has"
                            + " security.protocol=SASL_PLAINTEXT or SASL_SSL");
        }
        return true;
    }

    /// Whether the last ApiVersions request failed because of its client software name or version,
    /// or its unsupported request version. If so, the client may send another ApiVersions request.
    private boolean wasSoftwareRejected() {
        return hasSentSoftware
                && connection.software().name().equals(ConnectionState.UNKNOWN_SOFTWARE);
    }

    private boolean interceptAfterAuthentication(ByteBuf frame, ResponseSlot slot) {
        Session activeSession = session;
        if (activeSession == null || !activeSession.expires()) {
            return false;
        }
        long now = listener.clock().nanoTime();
        if (AuthenticationRequest.key(frame) == ApiKey.SASL_HANDSHAKE.id()
                && (!hasReauthenticated || now - lastReauthNanos >= MIN_REAUTH_INTERVAL_NANOS)) {
            hasReauthenticated = true;
            lastReauthNanos = now;
            onHandshake(frame, slot);
            return true;
        }
        if (now - activeSession.expiryNanos() > 0) {
            slot.close(
                    CloseReason.SESSION_OVER,
                    "the session of "
                            + activeSession.principal()
                            + " expired without re-authentication");
            return true;
        }
        return false;
    }

    private void onHandshake(ByteBuf frame, ResponseSlot slot) {
        AuthenticationRequest<SaslHandshakeRequest, SaslHandshakeResponse> request =
                AuthenticationRequest.read(Apis.SASL_HANDSHAKE, frame);
        String mechanism = request.message().mechanism();
        var response = new SaslHandshakeResponse().mechanisms(listener.names());
        SaslListener.EnabledMechanism enabled = listener.enabledMechanisms().get(mechanism);
        if (enabled == null) {
            response.errorCode(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
            reject(
                    slot,
                    request.toResponse(response),
                    "unsupported SASL mechanism "
                            + LogText.quoted(mechanism)
                            + "; the enabled mechanisms are "
                            + listener.names());
            return;
        }
        clientId = request.clientId();
        attempt = new AuthenticationAttempt(connection, mechanism, enabled, request.version() >= 1);
        state = State.TOKENS;
        slot.respond(request.toResponse(response));
    }

    private void onTokenWithoutHandshake(ByteBuf frame, ResponseSlot slot) {
        SaslListener.EnabledMechanism gssapi =
                listener.enabledMechanisms().get(GssapiSetup.MECHANISM);
        if (gssapi == null || !listener.servesOldClients()) {
            slot.close(
                    CloseReason.AUTHENTICATION,
                    "received a GSSAPI token without a SASL handshake, which requires GSSAPI in"
                            + " sasl.enabled.mechanisms and odradek.legacy.requests=true");
            return;
        }
        attempt = new AuthenticationAttempt(connection, GssapiSetup.MECHANISM, gssapi, false);
        state = State.TOKENS;
        onToken(frame, slot);
    }

    private void onToken(ByteBuf frame, ResponseSlot slot) {
        AuthenticationAttempt current = attempt;
        if (current == null) {
            slot.close(CloseReason.BUG, "received a SASL token with no authentication in progress");
            return;
        }
        Session activeSession = session;
        if (activeSession != null && !activeSession.mechanism().equals(current.mechanism())) {
            reject(
                    slot,
                    null,
                    "SASL mechanism '%s' requested by client is not supported for re-authentication of mechanism '%s'"
                            .formatted(current.mechanism(), activeSession.mechanism()));
            return;
        }
        if (current.usesSaslAuthenticate()
                && AuthenticationRequest.key(frame) != ApiKey.SASL_AUTHENTICATE.id()) {
            var unexpected = UnexpectedRequest.read(frame);
            reject(
                    slot,
                    unexpected.response(),
                    "Unexpected Kafka request of type "
                            + unexpected.key()
                            + " during SASL authentication.");
            return;
        }
        AuthenticationRequest<SaslAuthenticateRequest, SaslAuthenticateResponse> request =
                current.usesSaslAuthenticate()
                        ? AuthenticationRequest.read(Apis.SASL_AUTHENTICATE, frame)
                        : null;
        byte[] token =
                request == null ? ByteBufUtil.getBytes(frame) : request.message().authBytes();
        slot.releaseFrame();
        if (current.blocks()) {
            deadline.pause();
        }
        current.evaluate(token, slot, result -> onResult(current, request, result, slot));
    }

    private void onResult(
            AuthenticationAttempt current,
            @Nullable AuthenticationRequest<SaslAuthenticateRequest, SaslAuthenticateResponse>
                    request,
            ServerExchange.Outcome result,
            ResponseSlot slot) {
        switch (result) {
            case ServerExchange.Challenge(byte[] token) -> {
                String failure = current.pendingFailure();
                if (failure != null) {
                    gate.reportFailure(failureLogText(current, failure));
                }
                if (session == null) {
                    deadline.resume();
                }
                respond(slot, request, token, 0);
            }
            case ServerExchange.Accepted accepted -> {
                Session activeSession = session;
                if (activeSession != null
                        && !activeSession.principal().equals(accepted.principal())) {
                    String reason =
                            "Cannot change principals during re-authentication from %s.%s: %s.%s"
                                    .formatted(
                                            activeSession.principal().type(),
                                            activeSession.principal().name(),
                                            accepted.principal().type(),
                                            accepted.principal().name());
                    reject(slot, failure(request, reason), reason);
                } else {
                    long lifetimeMs = startSession(current, accepted);
                    respond(slot, request, accepted.token(), lifetimeMs);
                }
            }
            case ServerExchange.Rejected rejected -> {
                String errorMessage = rejected.errorMessage();
                reject(
                        slot,
                        failure(
                                request,
                                errorMessage == null ? genericErrorMessage(current) : errorMessage),
                        failureLogText(current, rejected.reason()));
            }
        }
    }

    private static String failureLogText(AuthenticationAttempt current, String reason) {
        return current.mechanism() + " authentication failed: " + reason;
    }

    /// @return the session lifetime in ms, or 0 if the session does not expire
    private long startSession(AuthenticationAttempt current, ServerExchange.Accepted accepted) {
        deadline.pause();
        long lifetimeMs =
                current.enabledMechanism().sessionLifetimeMs(accepted, listener.clock().wallMs());
        boolean expires = lifetimeMs != Long.MAX_VALUE;
        session =
                new Session(
                        current.mechanism(),
                        accepted.principal(),
                        expires,
                        expires
                                ? listener.clock().nanoTime()
                                        + TimeUnit.MILLISECONDS.toNanos(lifetimeMs)
                                : 0);
        if (succeeded != null) {
            succeeded.close();
        }
        succeeded = current;
        attempt = null;
        state = State.AUTHENTICATED;
        connection.saslAuthenticated(accepted.principal());
        if (current.hasRepeatedNonce()) {
            listener.onRepeatedNonce().accept(OldClient.of(clientId, connection));
        }
        gate.open();
        return expires ? lifetimeMs : 0;
    }

    private static void respond(
            ResponseSlot slot,
            @Nullable AuthenticationRequest<SaslAuthenticateRequest, SaslAuthenticateResponse>
                    request,
            byte @Nullable [] token,
            long lifetimeMs) {
        if (request != null) {
            slot.respond(
                    request.toResponse(
                            new SaslAuthenticateResponse()
                                    .authBytes(token == null ? new byte[0] : token)
                                    .sessionLifetimeMs(lifetimeMs)));
        } else if (token != null) {
            slot.respond(OutgoingResponse.withoutHeader(new RawSaslToken(token)));
        } else {
            slot.completeWithoutResponse();
        }
    }

    /// Returns the error response for a rejected token, or null for raw tokens, which get no
    /// response.
    private static @Nullable OutgoingResponse failure(
            @Nullable AuthenticationRequest<SaslAuthenticateRequest, SaslAuthenticateResponse>
                    request,
            String errorMessage) {
        return request == null
                ? null
                : request.toResponse(
                        new SaslAuthenticateResponse()
                                .errorCode(ErrorCode.SASL_AUTHENTICATION_FAILED.code())
                                .errorMessage(errorMessage));
    }

    /// Returns a generic error message that does not reveal whether the user exists.
    private String genericErrorMessage(AuthenticationAttempt current) {
        return "Authentication failed during "
                + (session == null ? "authentication" : "re-authentication")
                + " due to invalid credentials with SASL mechanism "
                + current.mechanism();
    }

    /// Sends the response and closes the connection, after a delay that slows down password
    /// guessing.
    private void reject(ResponseSlot slot, @Nullable OutgoingResponse response, String reason) {
        slot.releaseFrame();
        deadline.pause();
        gate.reportFailure(reason);
        connection
                .loop()
                .schedule(
                        listener.failureDelayMs(),
                        () -> {
                            if (response == null) {
                                slot.completeWithoutResponse();
                            } else {
                                slot.respond(response);
                            }
                            gate.reject(reason);
                        });
    }
}
