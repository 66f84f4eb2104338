package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.shard.ClientContext;

/// The [ClientContext] of a request that arrived on a connection.
record RequestClient(RequestContext context) implements ClientContext {
    @Override
    public String clientId() {
        return context.clientId();
    }

    /// Returns the address with a leading slash, which is Java's and therefore Kafka's format for
    /// an address without a host name.
    @Override
    public String clientHost() {
        return "/" + context.clientAddress().getHostAddress();
    }

    @Override
    public int apiVersion() {
        return context.apiVersion();
    }
}
