package dev.odradek.broker.request.legacy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.dispatch.LegacyAdapters;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.wire.codec.Message;
import org.jspecify.annotations.Nullable;

/// Serves the request versions that Kafka 4 removed. This is the only class of the package that a
/// node loads before the first such request.
public final class LegacyPart implements NodePart, LegacyAdapters {
    private final NodeContext node;
    private final @Nullable PartitionLookup lookup;

    @GuardedBy("this")
    private @Nullable Adapters adapters;

    /// @param lookup null unless the node is a broker
    public LegacyPart(NodeContext node, @Nullable PartitionLookup lookup) {
        this.node = node;
        this.lookup = lookup;
    }

    /// A controller serves only the legacy versions that a broker of Kafka 3 may forward to it.
    @Override
    public short lowestVersion(RequestHandler<?, ?> current) {
        return current.listeners().contains(ListenerRole.BROKER) || current.isForwardable()
                ? current.api().lowestLegacyVersion()
                : current.versions().lowest();
    }

    @Override
    public synchronized <Q extends Message, R extends Message> RequestHandler<Q, R> adapt(
            RequestHandler<Q, R> current) {
        if (adapters == null) {
            adapters = new Adapters(node, lookup);
        }
        return adapters.of(current);
    }

    @Override
    public synchronized void close(Shutdown shutdown) {
        if (adapters != null) {
            adapters.close();
        }
    }
}
