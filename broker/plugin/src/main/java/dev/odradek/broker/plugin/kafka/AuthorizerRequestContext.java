package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.security.acl.Client;
import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/// The request context passed to a custom authorizer. As in Kafka, a forwarded request has the
/// listener of the forwarding node's connection, and the principal, address and client ID of the
/// original client.
record AuthorizerRequestContext(
        Client client, RequestContext request, SecurityProtocol securityProtocol)
        implements AuthorizableRequestContext {
    static AuthorizerRequestContext of(Client client, BrokerConfig config) {
        RequestContext request = client.request();
        if (request == null) {
            throw new IllegalArgumentException("The client has no request context");
        }
        return new AuthorizerRequestContext(
                client, request, protocol(request.connection(), config));
    }

    /// The properties file does not define the protocol of a listener that was added at run time,
    /// but the listener's connections reveal it.
    private static SecurityProtocol protocol(ConnectionState connection, BrokerConfig file) {
        for (Listener listener : file.listeners().bound()) {
            if (listener.name().equals(connection.listener())) {
                return KafkaPrincipals.protocol(file, listener.name());
            }
        }
        if (connection.isSaslAuthenticated()) {
            return connection.tls() == null
                    ? SecurityProtocol.SASL_PLAINTEXT
                    : SecurityProtocol.SASL_SSL;
        }
        return connection.tls() == null ? SecurityProtocol.PLAINTEXT : SecurityProtocol.SSL;
    }

    @Override
    public String listenerName() {
        return request.listener();
    }

    @Override
    public KafkaPrincipal principal() {
        return KafkaPrincipals.of(request.connection().customPrincipal(), client.principal());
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
        return client.api() + " from " + client.principal();
    }
}
