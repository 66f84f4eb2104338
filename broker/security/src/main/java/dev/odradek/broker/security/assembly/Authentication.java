package dev.odradek.broker.security.assembly;

import dev.odradek.broker.dispatch.Authenticator;
import java.util.Map;

/// The authentication components of a node: the principal builders and SASL mechanisms of its
/// listeners, and the credentials with which it authenticates to other nodes.
public record Authentication(NodePrincipals principals, NodeSasl logins) implements AutoCloseable {

    /// Returns the authenticator factories of the listeners that need one, by listener name.
    public Map<String, Authenticator.Factory> authenticators() {
        return principals.authenticators(logins.clients());
    }

    /// May block while an authentication waits for a KDC that does not respond.
    @Override
    public void close() {
        logins.close();
        principals.close();
    }
}
