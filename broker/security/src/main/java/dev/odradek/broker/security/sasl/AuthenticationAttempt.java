package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One authentication attempt of a client with one mechanism. Steps that may be slow run on a
/// worker thread. The exchange is never used by two threads at once.
@OwnedBy("the connection's event loop")
final class AuthenticationAttempt {
    private final ConnectionState connection;
    private final String mechanism;
    private final SaslListener.EnabledMechanism enabledMechanism;
    private final boolean usesSaslAuthenticate;
    private final ServerExchange exchange;
    private boolean isEvaluating;

    /// @param usesSaslAuthenticate whether tokens are wrapped in SaslAuthenticate requests
    AuthenticationAttempt(
            ConnectionState connection,
            String mechanism,
            SaslListener.EnabledMechanism enabledMechanism,
            boolean usesSaslAuthenticate) {
        this.connection = connection;
        this.mechanism = mechanism;
        this.enabledMechanism = enabledMechanism;
        this.usesSaslAuthenticate = usesSaslAuthenticate;
        this.exchange = enabledMechanism.mechanism().begin(connection);
    }

    String mechanism() {
        return mechanism;
    }

    SaslListener.EnabledMechanism enabledMechanism() {
        return enabledMechanism;
    }

    boolean usesSaslAuthenticate() {
        return usesSaslAuthenticate;
    }

    /// Whether each token is evaluated on a worker thread.
    boolean blocks() {
        return enabledMechanism.mechanism().blocks();
    }

    /// Evaluates a token from the client. If the client disconnects while the token is queued, the
    /// work is skipped so that it does not delay other clients.
    ///
    /// @param onResult called on the event loop. If the client has disconnected, it is called only
    ///   to report a failed authentication.
    void evaluate(byte[] token, ResponseSlot slot, Consumer<ServerExchange.Outcome> onResult) {
        if (!blocks()) {
            onResult.accept(exchange.next(token));
            return;
        }
        isEvaluating = true;
        enabledMechanism
                .workers()
                .execute(() -> {
                    if (connection.isOpen()) {
                        ServerExchange.Outcome result;
                        try {
                            result = exchange.next(token);
                        } catch (RuntimeException | Error e) {
                            onLoop(() -> onUnexpectedError(slot, e));
                            throw e;
                        }
                        onLoop(() -> onEvaluated(result, slot, onResult));
                    } else {
                        onLoop(() -> onDisconnected(slot));
                    }
                });
    }

    /// See [ServerExchange#pendingFailure].
    @Nullable String pendingFailure() {
        return exchange.pendingFailure();
    }

    /// See [ServerExchange#hasRepeatedNonce].
    boolean hasRepeatedNonce() {
        return exchange.hasRepeatedNonce();
    }

    private void onLoop(Runnable task) {
        if (!connection.loop().tryExecute(task)) {
            // The node is shutting down and the connection is closed.
            exchange.dispose();
        }
    }

    private void onEvaluated(
            ServerExchange.Outcome result,
            ResponseSlot slot,
            Consumer<ServerExchange.Outcome> onResult) {
        String failure =
                result instanceof ServerExchange.Rejected rejection
                        ? rejection.reason()
                        : pendingFailure();
        if (connection.isOpen()) {
            isEvaluating = false;
            onResult.accept(result);
        } else if (failure != null) {
            // The failure is logged even though the client has disconnected.
            isEvaluating = false;
            onResult.accept(new ServerExchange.Rejected(null, failure));
            dispose();
        } else {
            onDisconnected(slot);
        }
    }

    private void onDisconnected(ResponseSlot slot) {
        isEvaluating = false;
        slot.close(CloseReason.LOST, "the client disconnected before authentication completed");
        dispose();
    }

    /// Closes the connection, so that the client does not wait for a response that will never be
    /// sent.
    private void onUnexpectedError(ResponseSlot slot, Throwable bug) {
        boolean isDisconnected = !connection.isOpen();
        isEvaluating = false;
        slot.close(CloseReason.BUG, "unexpected error during authentication: " + bug);
        if (isDisconnected) {
            dispose();
        }
    }

    /// Disposes of the exchange. Called once, when no further token is expected and the result is
    /// no longer needed. If a worker thread is still evaluating a token, the exchange is disposed
    /// of after that evaluation.
    void close() {
        if (!isEvaluating) {
            dispose();
        }
    }

    private void dispose() {
        if (!blocks()) {
            exchange.dispose();
            return;
        }
        if (!enabledMechanism.workers().tryExecute(exchange::dispose)) {
            // The node is shutting down, so blocking here delays no client.
            exchange.dispose();
        }
    }
}
