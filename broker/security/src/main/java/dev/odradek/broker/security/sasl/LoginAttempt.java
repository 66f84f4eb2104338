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
final class LoginAttempt {
    private final ConnectionState connection;
    private final String mechanism;
    private final SaslListener.Offer offer;
    private final boolean inRequests;
    private final ServerExchange exchange;
    private boolean isAtWork;

    /// @param inRequests whether tokens are wrapped in SaslAuthenticate requests
    LoginAttempt(
            ConnectionState connection,
            String mechanism,
            SaslListener.Offer offer,
            boolean inRequests) {
        this.connection = connection;
        this.mechanism = mechanism;
        this.offer = offer;
        this.inRequests = inRequests;
        this.exchange = offer.mechanism().begin(connection);
    }

    String mechanism() {
        return mechanism;
    }

    SaslListener.Offer offer() {
        return offer;
    }

    boolean inRequests() {
        return inRequests;
    }

    /// Whether each token is evaluated on a worker thread.
    boolean blocks() {
        return offer.mechanism().blocks();
    }

    /// Evaluates a token from the client. If the client disconnects while the token is queued, the
    /// work is skipped so that it does not delay other clients.
    ///
    /// @param onVerdict called on the event loop, unless the client has disconnected and was not
    ///   rejected
    void judge(byte[] token, ResponseSlot slot, Consumer<ServerExchange.Verdict> onVerdict) {
        if (!blocks()) {
            onVerdict.accept(exchange.next(token));
            return;
        }
        isAtWork = true;
        offer.workers()
                .execute(() -> {
                    if (connection.isOpen()) {
                        ServerExchange.Verdict verdict;
                        try {
                            verdict = exchange.next(token);
                        } catch (RuntimeException | Error e) {
                            onLoop(() -> failed(slot, e));
                            throw e;
                        }
                        onLoop(() -> judged(verdict, slot, onVerdict));
                    } else {
                        onLoop(() -> gone(slot));
                    }
                });
    }

    /// See [ServerExchange#pendingFailure].
    @Nullable String pendingFailure() {
        return exchange.pendingFailure();
    }

    private void onLoop(Runnable task) {
        if (!connection.loop().tryExecute(task)) {
            // The node is shutting down and the connection is closed.
            exchange.dispose();
        }
    }

    private void judged(
            ServerExchange.Verdict verdict,
            ResponseSlot slot,
            Consumer<ServerExchange.Verdict> onVerdict) {
        String failure =
                verdict instanceof ServerExchange.Refused refused
                        ? refused.reason()
                        : pendingFailure();
        if (connection.isOpen()) {
            isAtWork = false;
            onVerdict.accept(verdict);
        } else if (failure != null) {
            // The failure is logged even though the client has disconnected.
            isAtWork = false;
            onVerdict.accept(new ServerExchange.Refused(null, failure));
            dispose();
        } else {
            gone(slot);
        }
    }

    private void gone(ResponseSlot slot) {
        isAtWork = false;
        slot.close(CloseReason.LOST, "the client disconnected before authentication completed");
        dispose();
    }

    /// Closes the connection, so that the client does not wait for a response that will never be
    /// sent.
    private void failed(ResponseSlot slot, Throwable bug) {
        boolean isGone = !connection.isOpen();
        isAtWork = false;
        slot.close(CloseReason.BUG, "unexpected error during authentication: " + bug);
        if (isGone) {
            dispose();
        }
    }

    /// Releases the exchange once no further token is expected and its result is no longer needed.
    /// Called once. A worker thread that is still evaluating a token finishes first.
    void end() {
        if (!isAtWork) {
            dispose();
        }
    }

    private void dispose() {
        if (!blocks()) {
            exchange.dispose();
            return;
        }
        if (!offer.workers().tryExecute(exchange::dispose)) {
            // The node is shutting down, so blocking here delays no client.
            exchange.dispose();
        }
    }
}
