package dev.odradek.broker;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import java.util.ArrayList;
import java.util.List;

/// How a node describes itself to the cluster: where it is reached, and what it supports.
final class NodeRegistrations {
    private final BrokerConfig config;
    private final NodeNetwork network;
    private final NodeFeatures features;
    private final String clusterId;
    private final Uuid incarnation;

    /// @param incarnation tells this process from earlier ones of the same node
    NodeRegistrations(
            BrokerConfig config,
            NodeNetwork network,
            NodeFeatures features,
            String clusterId,
            Uuid incarnation) {
        this.config = config;
        this.network = network;
        this.features = features;
        this.clusterId = clusterId;
        this.incarnation = incarnation;
    }

    /// @param directories ids of the log directories that are online
    /// @param previousEpoch the broker epoch of the last clean stop, -1 when there was none
    BrokerRegistrationRequest broker(List<Uuid> directories, long previousEpoch) {
        var request =
                new BrokerRegistrationRequest()
                        .brokerId(config.nodeId())
                        .clusterId(clusterId)
                        .incarnationId(incarnation)
                        .rack(config.get(NodeSettings.BROKER_RACK))
                        .logDirs(new ArrayList<>(directories))
                        .previousBrokerEpoch(previousEpoch);
        for (Listener listener :
                NodeListeners.resolved(config.listeners().advertisedBroker(), network)) {
            request.listeners()
                    .add(
                            new BrokerRegistrationRequest.Listener()
                                    .name(listener.name())
                                    .host(String.valueOf(listener.host()))
                                    .port(listener.port())
                                    .securityProtocol(listener.protocol().id()));
        }
        features.supported()
                .forEach((name, range) ->
                        request.features()
                                .add(
                                        new BrokerRegistrationRequest.Feature()
                                                .name(name)
                                                .minSupportedVersion(range.min())
                                                .maxSupportedVersion(range.max())));
        return request;
    }

    ControllerRegistrationRequest controller() {
        var request = new ControllerRegistrationRequest();
        for (Listener listener :
                NodeListeners.resolved(config.listeners().advertisedController(), network)) {
            request.listeners()
                    .add(
                            new ControllerRegistrationRequest.Listener()
                                    .name(listener.name())
                                    .host(String.valueOf(listener.host()))
                                    .port(listener.port())
                                    .securityProtocol(listener.protocol().id()));
        }
        features.supported()
                .forEach((name, range) ->
                        request.features()
                                .add(
                                        new ControllerRegistrationRequest.Feature()
                                                .name(name)
                                                .minSupportedVersion(range.min())
                                                .maxSupportedVersion(range.max())));
        return request;
    }
}
