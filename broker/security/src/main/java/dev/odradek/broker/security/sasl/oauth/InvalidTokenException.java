package dev.odradek.broker.security.sasl.oauth;

import java.util.List;

/// Thrown if an OAUTHBEARER token is rejected. The message is for the log and never contains the
/// token.
final class InvalidTokenException extends Exception {
    private final String response;

    InvalidTokenException(String reason) {
        this(reason, "{\"status\":\"invalid_token\"}");
    }

    private InvalidTokenException(String reason, String response) {
        super(reason, null, false, false);
        this.response = response;
    }

    /// @param required scope names, which contain neither quotes nor backslashes
    static InvalidTokenException insufficientScope(List<String> required) {
        return new InvalidTokenException(
                "it lacks one of the required scopes " + required,
                "{\"status\":\"insufficient_scope\", \"scope\":\"" + required + "\"}");
    }

    /// The error response for the client. Source: RFC 7628 section 3.2.2.
    String response() {
        return response;
    }
}
