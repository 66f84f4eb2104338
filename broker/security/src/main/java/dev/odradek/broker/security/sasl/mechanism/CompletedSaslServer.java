package dev.odradek.broker.security.sasl.mechanism;

import java.util.Map;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// A successful authentication by a built-in mechanism, as a custom principal builder sees it.
///
/// @param properties the negotiated properties
public record CompletedSaslServer(String mechanism, String user, Map<String, Object> properties)
        implements SaslServer {
    /// The negotiated property that holds the `BearerToken` of OAUTHBEARER.
    public static final String TOKEN = "OAUTHBEARER.token";

    public CompletedSaslServer {
        properties = Map.copyOf(properties);
    }

    @Override
    public String getMechanismName() {
        return mechanism;
    }

    @Override
    public byte[] evaluateResponse(byte[] response) {
        throw new IllegalStateException("the authentication is complete");
    }

    @Override
    public boolean isComplete() {
        return true;
    }

    @Override
    public String getAuthorizationID() {
        return user;
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) {
        throw new IllegalStateException("no security layer was negotiated");
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) {
        throw new IllegalStateException("no security layer was negotiated");
    }

    @Override
    public @Nullable Object getNegotiatedProperty(String name) {
        return properties.get(name);
    }

    @Override
    public void dispose() {
        // This object holds no resources.
    }
}
