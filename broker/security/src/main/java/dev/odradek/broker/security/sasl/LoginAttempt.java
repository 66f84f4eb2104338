package dev.odradek.broker.security.sasl;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ResponseSlot;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One login of a client by one mechanism, judged on a worker where that may take long. No two
/// threads are at its exchange at once.
@OwnedBy("the connection's event loop")
final class LoginAttempt {
    private final ConnectionState connection;
    private final String mechanism;
    private final SaslListener.Offer offer;
    private final boolean inRequests;
    private final ServerExchange exchange;
    private boolean isAtWork;

    /// @param inRequests whether tokens come in SaslAuthenticate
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

    /// Whether the client waits for a worker after each token.
    boolean blocks() {
        return offer.mechanism().blocks();
    }

    /// Judges what the client sent. If the client is gone before its turn, nothing is done for it:
    /// others wait.
    ///
    /// @param onVerdict told on the loop, unless the client has disconnected and was not rejected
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
            // The node stops, and the connection has ended.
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
        slot.close(CloseReason.LOST, "gone before its login was judged");
        dispose();
    }

    /// The client must not wait for an answer that never comes.
    private void failed(ResponseSlot slot, Throwable bug) {
        boolean isGone = !connection.isOpen();
        isAtWork = false;
        slot.close(CloseReason.BUG, "judging its login failed: " + bug);
        if (isGone) {
            dispose();
        }
    }

    /// No token comes any more, and nobody asks for the login; called once. A worker that is still
    /// at it finishes first.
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
            // The node stops: nobody is kept waiting.
            exchange.dispose();
        }
    }
}
