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
final class LoginSequence {
    /// The connection being authenticated.
    interface Line {
        /// Sends a request ahead of all queued requests. The callback is not invoked if the
        /// connection closes.
        <Q extends Message, R extends Message> void ask(
                Api<Q, R> api, Q request, Consumer<R> onAnswer);

        /// Runs a task on the event loop, unless the connection has closed. Called on any thread.
        void then(Runnable task);

        /// Called when authentication has succeeded.
        ///
        /// @param sessionMs the session lifetime; 0 if the session does not expire
        void onLogin(long sessionMs);

        /// Called when authentication has failed.
        void onRefused(String reason);
    }

    private final PeerLogin login;
    private final PeerLogin.Exchange exchange;
    private final Line line;
    private long sessionMs;

    LoginSequence(PeerLogin login, PeerAddress address, Line line) {
        this.login = login;
        this.exchange = login.begin(address);
        this.line = line;
    }

    void begin() {
        line.ask(
                Apis.SASL_HANDSHAKE,
                new SaslHandshakeRequest().mechanism(login.mechanism()),
                this::onHandshake);
    }

    private void onHandshake(SaslHandshakeResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            advance(new byte[0]);
        } else {
            line.onRefused(
                    ErrorCode.of(response.errorCode()) + ", the enabled mechanisms are " + response.mechanisms());
        }
    }

    private void advance(byte[] challenge) {
        exchange.next(challenge, step -> line.then(() -> onStep(step)));
    }

    private void onStep(PeerLogin.Step step) {
        switch (step) {
            case PeerLogin.Step.Send(byte[] token) ->
                    line.ask(
                            Apis.SASL_AUTHENTICATE,
                            new SaslAuthenticateRequest().authBytes(token),
                            this::onToken);
            case PeerLogin.Step.Done _ -> line.onLogin(sessionMs);
            case PeerLogin.Step.GiveUp(String reason) -> line.onRefused(reason);
        }
    }

    private void onToken(SaslAuthenticateResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            sessionMs = response.sessionLifetimeMs();
            advance(response.authBytes());
        } else {
            line.onRefused(
                    response.errorMessage() == null
                            ? String.valueOf(ErrorCode.of(response.errorCode()))
                            : response.errorMessage());
        }
    }
}
