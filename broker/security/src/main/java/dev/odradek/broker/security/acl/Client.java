package dev.odradek.broker.security.acl;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// The principal, address and API of the request that is being authorized.
///
/// @param request the full request context; null if the authorizer does not need it
public record Client(
        Principal principal, InetAddress address, ApiKey api, @Nullable RequestContext request) {

    /// Returns the client that sent a request.
    public static Client of(RequestContext request, ApiKey api) {
        return new Client(request.principal(), request.clientAddress(), api, request);
    }
}
