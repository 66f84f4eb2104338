package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.shard.ClientContext;

/// The client that a request came from.
record RequestClient(RequestContext context) implements ClientContext {
    @Override
    public String clientId() {
        return context.clientId();
    }

    /// As Java words an address, and so Kafka: a slash before it, and a name before that if it has
    /// one.
    @Override
    public String clientHost() {
        return "/" + context.clientAddress().getHostAddress();
    }

    @Override
    public int apiVersion() {
        return context.apiVersion();
    }
}
