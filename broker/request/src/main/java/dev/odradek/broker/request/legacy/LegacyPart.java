package dev.odradek.broker.request.legacy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.dispatch.LegacyAdapters;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.security.sasl.scram.RepeatedNonce;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the request versions that Kafka 4 removed. This is the only class of the package that a
/// node loads before the first such request.
public final class LegacyPart implements NodePart, LegacyAdapters {
    private final NodeContext node;
    private final @Nullable PartitionLookup lookup;
    private final @Nullable BrokerMeters meters;

    @GuardedBy("this")
    private @Nullable LegacyApiAdapters adapters;

    private volatile @Nullable OldClients clients;

    /// @param lookup null unless the node is a broker
    /// @param meters null unless the node is a broker
    public LegacyPart(
            NodeContext node, @Nullable PartitionLookup lookup, @Nullable BrokerMeters meters) {
        this.node = node;
        this.lookup = lookup;
        this.meters = meters;
    }

    /// Returns the lowest version of an API that this node serves. A controller serves only the
    /// legacy versions that a broker of Kafka 3 may forward to it.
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
            adapters = new LegacyApiAdapters(node, lookup);
        }
        return adapters.of(current);
    }

    @Override
    public void recordRequest(ApiKey api, RequestContext context) {
        record(
                OldClient.of(context.clientId(), context.connection()),
                new RequestVersion(api.id(), context.apiVersion()));
    }

    /// Adds to [OldClients] a client that has authenticated with the nonstandard SCRAM message of
    /// librdkafka before 2.6.1 ([RepeatedNonce]). Called on an event loop.
    public void recordRepeatedNonce(OldClient client) {
        record(client, RepeatedNonce.REQUEST);
    }

    private void record(OldClient client, RequestVersion request) {
        OldClients known = clients;
        (known != null ? known : createClients()).record(client, request);
    }

    private synchronized OldClients createClients() {
        if (clients == null) {
            clients = new OldClients(node.clock(), node.lifecycleQueue()::schedule);
        }
        return clients;
    }

    @Override
    public OldClientReport oldClients() {
        OldClients known = clients;
        return known == null ? OldClientReport.EMPTY : known.report();
    }

    @Override
    public void recordConversion(ApiKey api, long nanos, long temporaryBytes) {
        Objects.requireNonNull(meters).recordConversion(api, nanos, temporaryBytes);
    }

    @Override
    public synchronized void close(Shutdown shutdown) {
        if (adapters != null) {
            adapters.close();
        }
    }
}
