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

/// The logins of one connection.
///
/// ```
///   NEW --ApiVersions--> VERSIONS_TOLD --SaslHandshake--> TOKENS --accepted--> KNOWN
///     \--------------------SaslHandshake-------------------^  ^                 |
///                                                             \--SaslHandshake--/ before the
///   anything else, a refusal, or no login in time: the connection ends            session ends
/// ```
///
/// After SaslHandshake version 0 the tokens are bare frames, from version 1 on they come in
/// SaslAuthenticate. A client that logs in again must stay who it was, by the same mechanism.
/// Source: KIP-43, KIP-152, KIP-368; Kafka 4.3.1 SaslServerAuthenticator.
@OwnedBy("the connection's event loop")
final class SaslAuthenticator implements Authenticator {
    /// A client that takes longer to say who it is is sent away.
    private static final long LOGIN_MS_MAX = 30_000;

    /// A client may not begin to log in again sooner than this after the last time.
    private static final long REPEAT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /// From this version on, ApiVersions names the client software. Source: KIP-511.
    private static final int FIRST_VERSION_WITH_SOFTWARE = 3;

    private enum State {
        NEW,
        VERSIONS_TOLD,
        TOKENS,
        KNOWN
    }

    /// A login that succeeded.
    ///
    /// @param endNanos when the next one must have begun, if it has an end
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
                                        "no login within "
                                                + TimeUnit.MILLISECONDS.toSeconds(LOGIN_MS_MAX)
                                                + " s"));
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
            slot.close(CloseReason.MALFORMED, "in place of a login: " + e.getMessage());
            return true;
        }
    }

    private boolean takesFirst(ByteBuf frame, ResponseSlot slot) {
        short key = LoginRequest.key(frame);
        if (key == ApiKey.API_VERSIONS.id() && (state == State.NEW || wasSoftwareRejected())) {
            hasSentSoftware = LoginRequest.version(frame) >= FIRST_VERSION_WITH_SOFTWARE;
            // After a version that is not served the client asks once more.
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
                    "a request with API key "
                            + key
                            + " came before the login; does the client have security.protocol="
                            + "SASL_PLAINTEXT or SASL_SSL?");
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
                    "the session of " + known.principal() + " is over, and no new login came");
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
                    "the mechanism "
                            + LogText.quoted(mechanism)
                            + " is not among "
                            + listener.names());
            return;
        }
        attempt = new LoginAttempt(connection, mechanism, offer, request.version() >= 1);
        state = State.TOKENS;
        slot.answer(request.answer(response));
    }

    private void onToken(ByteBuf frame, ResponseSlot slot) {
        LoginAttempt current = attempt;
        if (current == null) {
            slot.close(CloseReason.BUG, "a token without a login");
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
        return current.mechanism() + " login failed: " + reason;
    }

    /// @return how long the session lasts; 0 when it has no end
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

    /// The answer to a token that is refused; bare tokens have none.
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

    /// Does not tell whether the user exists.
    private String vague(LoginAttempt current) {
        return "Authentication failed during "
                + (session == null ? "authentication" : "re-authentication")
                + " due to invalid credentials with SASL mechanism "
                + current.mechanism();
    }

    /// Answers and ends the connection, after a pause for those who guess.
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
