package dev.odradek.broker.security.acl;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Who asks, from where, and with which request.
///
/// @param request what else is known of the request; null where nobody needs it
public record Client(
        Principal principal, InetAddress address, ApiKey api, @Nullable RequestContext request) {
    Client(Principal principal, InetAddress address, ApiKey api) {
        this(principal, address, api, null);
    }

    /// Whoever sent a request.
    public static Client of(RequestContext request, ApiKey api) {
        return new Client(request.principal(), request.clientAddress(), api, request);
    }
}
