package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;

/// Supplies the signed JWTs with which this node identifies itself to an OAuth provider, in
/// exchange for access tokens. Thread-safe. Source: RFC 7521; Kafka 4.3.1 AssertionSupplierFactory.
interface Assertion {
    /// Returns a currently valid assertion in compact serialization.
    ///
    /// @throws IOException if no assertion is available; the message is meant for operators
    String text() throws IOException;

    /// An assertion that another process signs and writes to a file.
    record InFile(OAuthFile file) implements Assertion {
        @Override
        public String text() throws IOException {
            String text = file.read().trim();
            try {
                Jwt.parse(text);
                return text;
            } catch (IllegalArgumentException e) {
                throw file.error("it does not contain a valid JWT: " + e.getMessage());
            }
        }
    }
}
