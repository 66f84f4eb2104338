package dev.odradek.broker.node;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.peer.PeerChannels;
import org.jspecify.annotations.Nullable;

/// Builds a [NodeContext] with only the services that a test needs. The others are null.
@SuppressWarnings("NullAway") // the omitted services are null
public final class PartialContext {
    public @Nullable ClusterMetadata metadata;
    public @Nullable RequestDispatcher dispatcher;
    public @Nullable PeerChannels peers;

    public NodeContext build(BrokerConfig config, NodeEnvironment environment) {
        return new NodeContext(
                config,
                new LiveConfig(config),
                environment,
                "cluster",
                "",
                metadata,
                null,
                dispatcher,
                peers,
                null,
                null,
                null,
                null,
                null,
                null);
    }
}
