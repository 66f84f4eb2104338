package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;

/// The source of the tokens with which this node authenticates to other nodes. `toString` describes
/// the source for log messages. Thread-safe.
interface TokenSource {
    /// Returns a token in compact serialization. May block.
    ///
    /// @throws IOException if no token is available; the message is meant for operators
    String token() throws IOException;
}
