package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;

/// Tokens in which this node says who it is, for a provider that gives others for them. Any thread.
/// Source: RFC 7521; Kafka 4.3.1 AssertionSupplierFactory.
interface Assertion {
    /// One that is valid now, in the compact form.
    ///
    /// @throws IOException when there is none, with the reason for people
    String text() throws IOException;

    /// One that somebody else signs, and puts into a file.
    record InFile(OAuthFile file) implements Assertion {
        @Override
        public String text() throws IOException {
            String text = file.read().trim();
            try {
                Jwt.parse(text);
                return text;
            } catch (IllegalArgumentException e) {
                throw file.refusal("it has no token: " + e.getMessage());
            }
        }
    }
}
