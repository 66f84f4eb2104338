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

/// One login at another node: SaslHandshake, then SaslAuthenticate until both sides have no token
/// left. Source: KIP-43, KIP-152, KIP-368.
@OwnedBy("the channel's loop")
final class LoginSequence {
    /// The connection on which the login happens.
    interface Line {
        /// Sends a request ahead of all that wait. When the connection ends, nothing more is told.
        <Q extends Message, R extends Message> void ask(
                Api<Q, R> api, Q request, Consumer<R> onAnswer);

        /// Runs a task on the loop, unless the connection has ended; any thread.
        void then(Runnable task);

        /// The other side knows this node.
        ///
        /// @param sessionMs for how long; 0 for ever
        void onLogin(long sessionMs);

        /// It does not, and will not.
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
                    ErrorCode.of(response.errorCode())
                            + ", its mechanisms are "
                            + response.mechanisms());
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
