package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.security.acl.AuthorizerPlugin;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/// The server information passed to a custom authorizer. As in Kafka, the first endpoint serves as
/// the inter-broker endpoint.
record ServerInfo(AuthorizerPlugin.Node node, List<Endpoint> all) implements AuthorizerServerInfo {
    @Override
    public ClusterResource clusterResource() {
        return new ClusterResource(node.clusterId());
    }

    @Override
    public int brokerId() {
        return node.id();
    }

    @Override
    public Collection<Endpoint> endpoints() {
        return all;
    }

    @Override
    public Endpoint interBrokerEndpoint() {
        return all.getFirst();
    }

    @Override
    public Collection<String> earlyStartListeners() {
        return node.earlyListeners();
    }
}
