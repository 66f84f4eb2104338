package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;

/// Where this node gets tokens for its own logins. Its text form says so to people. Any thread.
interface TokenSource {
    /// A token in its compact form; it may wait.
    ///
    /// @throws IOException when there is none, with the reason for people
    String token() throws IOException;
}
