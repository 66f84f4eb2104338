package dev.odradek.broker.peer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslAuthenticateResponse;
import dev.odradek.wire.message.SaslHandshakeRequest;
import dev.odradek.wire.message.SaslHandshakeResponse;
import java.util.function.Consumer;

/// One SASL authentication to another node: SaslHandshake, then SaslAuthenticate until neither side
/// has a token left. Source: KIP-43, KIP-152, KIP-368.
@OwnedBy("the channel's event loop")
final class SaslClientSequence {
    /// The connection being authenticated.
    interface Transport {
        /// Sends a request ahead of all queued requests. The callback is not invoked if the
        /// connection closes.
        <Q extends Message, R extends Message> void sendSasl(
                Api<Q, R> api, Q request, Consumer<R> onResponse);

        /// Runs a task on the event loop, unless the connection has closed. Called on any thread.
        void runIfOpen(Runnable task);

        /// Called when authentication has succeeded.
        ///
        /// @param sessionMs the session lifetime; 0 if the session does not expire
        void onAuthenticated(long sessionMs);

        /// Called when authentication has failed.
        void onAuthenticationFailed(String reason);
    }

    private final PeerAuthenticator authenticator;
    private final PeerAuthenticator.Exchange exchange;
    private final Transport transport;
    private long sessionMs;

    SaslClientSequence(PeerAuthenticator authenticator, PeerAddress address, Transport transport) {
        this.authenticator = authenticator;
        this.exchange = authenticator.begin(address);
        this.transport = transport;
    }

    void begin() {
        transport.sendSasl(
                Apis.SASL_HANDSHAKE,
                new SaslHandshakeRequest().mechanism(authenticator.mechanism()),
                this::onHandshake);
    }

    private void onHandshake(SaslHandshakeResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            advance(new byte[0]);
        } else {
            transport.onAuthenticationFailed(
                    ErrorCode.of(response.errorCode())
                            + ", the enabled mechanisms are "
                            + response.mechanisms());
        }
    }

    private void advance(byte[] challenge) {
        exchange.next(challenge, step -> transport.runIfOpen(() -> onStep(step)));
    }

    private void onStep(PeerAuthenticator.Step step) {
        switch (step) {
            case PeerAuthenticator.Step.Send(byte[] token) ->
                    transport.sendSasl(
                            Apis.SASL_AUTHENTICATE,
                            new SaslAuthenticateRequest().authBytes(token),
                            this::onToken);
            case PeerAuthenticator.Step.Done _ -> transport.onAuthenticated(sessionMs);
            case PeerAuthenticator.Step.Fail(String reason) ->
                    transport.onAuthenticationFailed(reason);
        }
    }

    private void onToken(SaslAuthenticateResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            sessionMs = response.sessionLifetimeMs();
            advance(response.authBytes());
        } else {
            transport.onAuthenticationFailed(
                    response.errorMessage() == null
                            ? String.valueOf(ErrorCode.of(response.errorCode()))
                            : response.errorMessage());
        }
    }
}
