package dev.odradek.broker.peer;

import dev.odradek.base.net.PeerAddress;
import java.util.function.Consumer;

/// How this node says who it is, where other nodes ask. Any thread.
public interface PeerLogin {
    /// The SASL mechanism, as it is named to the other side.
    String mechanism();

    /// Begins a login on a new connection, or again on an old one.
    Exchange begin(PeerAddress address);

    /// One login. The tokens of the two sides alternate; this side begins.
    interface Exchange {
        /// Makes the next token.
        ///
        /// @param challenge the other side's last token; empty at the beginning
        /// @param onStep told once, on any thread
        void next(byte[] challenge, Consumer<Step> onStep);
    }

    /// What this side does next.
    sealed interface Step {
        /// Sends a token and waits for the answer.
        @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
        record Send(byte[] token) implements Step {}

        /// Nothing: the other side knows who this is, and has proven itself where the mechanism
        /// asks for that.
        record Done() implements Step {}

        /// Gives up.
        ///
        /// @param reason for the log
        record GiveUp(String reason) implements Step {}
    }
}
