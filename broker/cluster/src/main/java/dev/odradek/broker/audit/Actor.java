package dev.odradek.broker.audit;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.Principal;
import java.net.InetAddress;

/// The author of a change, and the wording of every audit line:
///
/// ```
/// <action> by <actor> succeeded: <details>
/// <action> by <actor> failed with <error>: <details>
/// ```
///
/// The caller must escape the details.
public final class Actor {
    private final String text;

    private Actor(String text) {
        this.text = text;
    }

    /// Returns the user of an HTTP request, which has no client ID.
    public static Actor of(Principal principal, InetAddress address) {
        return new Actor(LogText.line(principal.toString()) + " from " + address.getHostAddress());
    }

    /// Returns the sender of a Kafka request.
    static Actor of(RequestContext context) {
        String details = "client ID " + LogText.quoted(context.clientId());
        if (context.principal().isByToken()) {
            details += ", delegation token";
        }
        // Only the forwarder vouches for the principal and the address in an envelope.
        if (context.connection().forwarder() instanceof ConnectionState node) {
            details += ", forwarded by " + of(node.principal(), node.clientAddress());
        }
        return new Actor(of(context.principal(), context.clientAddress()) + " (" + details + ")");
    }

    public String succeeded(String action, String details) {
        return line(action, "succeeded", details);
    }

    /// @param error a name or a code, but never a message, which may quote a secret
    public String failed(String action, Object error, String details) {
        return line(action, "failed with " + error, details);
    }

    String started(String action, String details) {
        return line(action, "started", details);
    }

    private String line(String action, String outcome, String details) {
        return action + " by " + text + " " + outcome + ": " + details;
    }

    @Override
    public String toString() {
        return text;
    }
}
