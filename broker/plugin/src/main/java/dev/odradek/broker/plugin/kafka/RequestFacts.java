package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.security.acl.Client;
import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/// What a user's authorizer hears of a request. One that another node passed on came in through
/// that node's connection, and has the client's principal, address and id, as in Kafka.
record RequestFacts(Client client, RequestContext request, SecurityProtocol securityProtocol)
        implements AuthorizableRequestContext {
    static RequestFacts of(Client client, BrokerConfig config) {
        RequestContext request = client.request();
        if (request == null) {
            throw new IllegalArgumentException("nothing is known of the request");
        }
        var protocol = config.listeners().protocol(request.listener());
        return new RequestFacts(client, request, SecurityProtocol.forName(protocol.name()));
    }

    @Override
    public String listenerName() {
        return request.listener();
    }

    @Override
    public KafkaPrincipal principal() {
        return KafkaPrincipals.of(request.connection().built(), client.principal());
    }

    @Override
    public InetAddress clientAddress() {
        return client.address();
    }

    @Override
    public int requestType() {
        return client.api().id();
    }

    @Override
    public int requestVersion() {
        return request.apiVersion();
    }

    @Override
    public String clientId() {
        return request.clientId();
    }

    @Override
    public int correlationId() {
        return request.correlationId();
    }

    @Override
    public String toString() {
        return client.api() + " of " + client.principal();
    }
}
