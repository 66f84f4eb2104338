package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.Answer;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ResponseSlot;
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
/// wrapped in SaslAuthenticate. A client that re-authenticates must keep its principal and
/// mechanism. Source: KIP-43, KIP-152, KIP-368; Kafka 4.3.1 SaslServerAuthenticator.
@OwnedBy("the connection's event loop")
final class SaslAuthenticator implements Authenticator {
    /// A client that takes longer to authenticate is disconnected.
    private static final long LOGIN_MS_MAX = 30_000;

    /// The minimum time between the starts of two re-authentications.
    private static final long REPEAT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /// From this version on, ApiVersions names the client software. Source: KIP-511.
    private static final int FIRST_VERSION_WITH_SOFTWARE = 3;

    private enum State {
        NEW,
        VERSIONS_TOLD,
        TOKENS,
        KNOWN
    }

    /// An authenticated session.
    ///
    /// @param endNanos the time by which re-authentication must start, if the session expires
    private record Session(String mechanism, Principal principal, boolean hasEnd, long endNanos) {}

    private final SaslListener listener;
    private final ConnectionState connection;
    private final Gate gate;
    private final LoginDeadline deadline;
    private State state = State.NEW;
    private @Nullable LoginAttempt attempt;
    private @Nullable LoginAttempt succeeded;
    private @Nullable Session session;
    private long repeatedNanos;
    private boolean wasRepeated;
    private boolean hasSentSoftware;

    SaslAuthenticator(SaslListener listener, ConnectionState connection, Gate gate) {
        this.listener = listener;
        this.connection = connection;
        this.gate = gate;
        this.deadline =
                new LoginDeadline(
                        connection.loop(),
                        listener.clock(),
                        LOGIN_MS_MAX,
                        () ->
                                gate.refuse(
                                        "authentication timed out after " + TimeUnit.MILLISECONDS.toSeconds(LOGIN_MS_MAX) + " s"));
        deadline.run();
        connection.whenClosed(this::onClosed);
    }

    private void onClosed() {
        deadline.pause();
        if (attempt != null) {
            attempt.end();
        }
        if (succeeded != null) {
            succeeded.end();
        }
    }

    @Override
    public boolean takes(ByteBuf frame, ResponseSlot slot) {
        try {
            return switch (state) {
                case NEW, VERSIONS_TOLD -> takesFirst(frame, slot);
                case TOKENS -> {
                    onToken(frame, slot);
                    yield true;
                }
                case KNOWN -> takesLater(frame, slot);
            };
        } catch (MalformedMessageException e) {
            slot.close(CloseReason.MALFORMED, "invalid request during SASL authentication: " + e.getMessage());
            return true;
        }
    }

    private boolean takesFirst(ByteBuf frame, ResponseSlot slot) {
        short key = LoginRequest.key(frame);
        if (key == ApiKey.API_VERSIONS.id() && (state == State.NEW || wasSoftwareRejected())) {
            hasSentSoftware = LoginRequest.version(frame) >= FIRST_VERSION_WITH_SOFTWARE;
            // After an unsupported version, the client sends ApiVersions again.
            if (LoginRequest.version(frame) <= Apis.API_VERSIONS.highestStableVersion()) {
                state = State.VERSIONS_TOLD;
            }
            return false;
        }
        if (key == ApiKey.SASL_HANDSHAKE.id()) {
            onHandshake(frame, slot);
        } else {
            slot.close(
                    CloseReason.AUTHENTICATION,
                    "Unexpected Kafka request with API key " + key + " during SASL handshake; check that the client has" + " security.protocol=SASL_PLAINTEXT or SASL_SSL");
        }
        return true;
    }

    /// Whether the last ApiVersions request failed, so that the client may send another.
    private boolean wasSoftwareRejected() {
        return hasSentSoftware
                && connection.software().name().equals(ConnectionState.UNKNOWN_SOFTWARE);
    }

    private boolean takesLater(ByteBuf frame, ResponseSlot slot) {
        Session known = session;
        if (known == null || !known.hasEnd()) {
            return false;
        }
        long now = listener.clock().nanoTime();
        if (LoginRequest.key(frame) == ApiKey.SASL_HANDSHAKE.id()
                && (!wasRepeated || now - repeatedNanos >= REPEAT_NANOS_MIN)) {
            wasRepeated = true;
            repeatedNanos = now;
            onHandshake(frame, slot);
            return true;
        }
        if (now - known.endNanos() > 0) {
            slot.close(
                    CloseReason.SESSION_OVER,
                    "the session of " + known.principal() + " expired without re-authentication");
            return true;
        }
        return false;
    }

    private void onHandshake(ByteBuf frame, ResponseSlot slot) {
        LoginRequest<SaslHandshakeRequest, SaslHandshakeResponse> request =
                LoginRequest.read(Apis.SASL_HANDSHAKE, frame);
        String mechanism = request.message().mechanism();
        var response = new SaslHandshakeResponse().mechanisms(listener.names());
        SaslListener.Offer offer = listener.offers().get(mechanism);
        if (offer == null) {
            response.errorCode(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code());
            refuse(
                    slot,
                    request.answer(response),
                    "unsupported SASL mechanism " + LogText.quoted(mechanism) + "; the enabled mechanisms are " + listener.names());
            return;
        }
        attempt = new LoginAttempt(connection, mechanism, offer, request.version() >= 1);
        state = State.TOKENS;
        slot.answer(request.answer(response));
    }

    private void onToken(ByteBuf frame, ResponseSlot slot) {
        LoginAttempt current = attempt;
        if (current == null) {
            slot.close(CloseReason.BUG, "received a SASL token with no authentication in progress");
            return;
        }
        Session known = session;
        if (known != null && !known.mechanism().equals(current.mechanism())) {
            refuse(
                    slot,
                    null,
                    "SASL mechanism '%s' requested by client is not supported for re-authentication of mechanism '%s'"
                            .formatted(current.mechanism(), known.mechanism()));
            return;
        }
        if (current.inRequests() && LoginRequest.key(frame) != ApiKey.SASL_AUTHENTICATE.id()) {
            var unexpected = UnexpectedRequest.read(frame);
            refuse(
                    slot,
                    unexpected.response(),
                    "Unexpected Kafka request of type "
                            + unexpected.key()
                            + " during SASL authentication.");
            return;
        }
        LoginRequest<SaslAuthenticateRequest, SaslAuthenticateResponse> request =
                current.inRequests() ? LoginRequest.read(Apis.SASL_AUTHENTICATE, frame) : null;
        byte[] token =
                request == null ? ByteBufUtil.getBytes(frame) : request.message().authBytes();
        slot.releaseFrame();
        if (current.blocks()) {
            deadline.pause();
        }
        current.judge(token, slot, verdict -> onVerdict(current, request, verdict, slot));
    }

    private void onVerdict(
            LoginAttempt current,
            @Nullable LoginRequest<SaslAuthenticateRequest, SaslAuthenticateResponse> request,
            ServerExchange.Verdict verdict,
            ResponseSlot slot) {
        switch (verdict) {
            case ServerExchange.Challenge(byte[] token) -> {
                String failure = current.pendingFailure();
                if (failure != null) {
                    gate.reportFailure(logged(current, failure));
                }
                if (session == null) {
                    deadline.run();
                }
                answer(slot, request, token, 0);
            }
            case ServerExchange.Accepted accepted -> {
                Session known = session;
                if (known != null && !known.principal().equals(accepted.principal())) {
                    String reason =
                            "Cannot change principals during re-authentication from %s.%s: %s.%s"
                                    .formatted(
                                            known.principal().type(),
                                            known.principal().name(),
                                            accepted.principal().type(),
                                            accepted.principal().name());
                    refuse(slot, failure(request, reason), reason);
                } else {
                    long lifetimeMs = admit(current, accepted);
                    answer(slot, request, accepted.token(), lifetimeMs);
                }
            }
            case ServerExchange.Refused refused -> {
                String told = refused.told();
                refuse(
                        slot,
                        failure(request, told == null ? vague(current) : told),
                        logged(current, refused.reason()));
            }
        }
    }

    private static String logged(LoginAttempt current, String reason) {
        return current.mechanism() + " authentication failed: " + reason;
    }

    /// @return the session lifetime in ms, or 0 if the session does not expire
    private long admit(LoginAttempt current, ServerExchange.Accepted accepted) {
        deadline.pause();
        long lifetimeMs = current.offer().sessionLifetimeMs(accepted, listener.clock().wallMs());
        boolean hasEnd = lifetimeMs != Long.MAX_VALUE;
        session =
                new Session(
                        current.mechanism(),
                        accepted.principal(),
                        hasEnd,
                        hasEnd
                                ? listener.clock().nanoTime()
                                        + TimeUnit.MILLISECONDS.toNanos(lifetimeMs)
                                : 0);
        if (succeeded != null) {
            succeeded.end();
        }
        succeeded = current;
        attempt = null;
        state = State.KNOWN;
        connection.loggedIn(accepted.principal());
        gate.open();
        return hasEnd ? lifetimeMs : 0;
    }

    private static void answer(
            ResponseSlot slot,
            @Nullable LoginRequest<SaslAuthenticateRequest, SaslAuthenticateResponse> request,
            byte @Nullable [] token,
            long lifetimeMs) {
        if (request != null) {
            slot.answer(
                    request.answer(
                            new SaslAuthenticateResponse()
                                    .authBytes(token == null ? new byte[0] : token)
                                    .sessionLifetimeMs(lifetimeMs)));
        } else if (token != null) {
            slot.answer(Answer.bare(new BareToken(token)));
        } else {
            slot.nothing();
        }
    }

    /// Returns the error response for a rejected token, or null for raw tokens, which get no
    /// response.
    private static @Nullable Answer failure(
            @Nullable LoginRequest<SaslAuthenticateRequest, SaslAuthenticateResponse> request,
            String told) {
        return request == null
                ? null
                : request.answer(
                        new SaslAuthenticateResponse()
                                .errorCode(ErrorCode.SASL_AUTHENTICATION_FAILED.code())
                                .errorMessage(told));
    }

    /// Returns a generic error message that does not reveal whether the user exists.
    private String vague(LoginAttempt current) {
        return "Authentication failed during "
                + (session == null ? "authentication" : "re-authentication")
                + " due to invalid credentials with SASL mechanism "
                + current.mechanism();
    }

    /// Sends the response and closes the connection, after a delay that slows down password
    /// guessing.
    private void refuse(ResponseSlot slot, @Nullable Answer answer, String reason) {
        slot.releaseFrame();
        deadline.pause();
        gate.reportFailure(reason);
        connection
                .loop()
                .schedule(
                        listener.failureDelayMs(),
                        () -> {
                            if (answer == null) {
                                slot.nothing();
                            } else {
                                slot.answer(answer);
                            }
                            gate.refuse(reason);
                        });
    }
}
