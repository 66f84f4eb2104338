package dev.odradek.broker.tier.topic;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.DedicatedChannels;
import dev.odradek.broker.client.LocalBroker;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.wire.Api;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/// Gives each lane of the catalog a [BrokerClient]. Requests to this broker use no socket, so it
/// needs no permissions for the partitions that it leads, and need not be able to reach its own
/// advertised address.
final class ClusterBrokers implements Brokers {
    /// Kafka's client ID, to which existing quotas may refer.
    private static final String CLIENT_ID = "__remote_log_metadata_client_%d_%s";

    private final NodeContext node;
    private final ControllerClient controller;
    private final CatalogSettings settings;
    private final TaskQueue queue;
    private final PeerChannels producer;
    private final PeerChannels consumer;
    private final ConnectionState local;
    private final Map<Lane, BrokerClient> clients = new EnumMap<>(Lane.class);
    private String listener;

    /// @param producer the channels for writes to other brokers
    /// @param consumer the channels for reads from other brokers
    ClusterBrokers(
            NodeContext node,
            ControllerClient controller,
            CatalogSettings settings,
            PeerChannels producer,
            PeerChannels consumer,
            TaskQueue queue) {
        this.node = node;
        this.controller = controller;
        this.settings = settings;
        this.queue = queue;
        this.listener = settings.listener();
        this.producer = producer;
        this.consumer = consumer;
        this.local =
                ConnectionState.internal(
                        InternalTopics.REMOTE_LOG_METADATA,
                        node.interBrokerListener(),
                        node.peers().loopFor(node.nodeId()));
    }

    @Override
    public void open(Runnable onReady) {
        if (settings.bootstrapServers().isEmpty()) {
            queue.tryExecute(onReady);
            return;
        }
        new ListenerDiscovery(
                        settings,
                        node.clusterId(),
                        node::image,
                        queue,
                        address -> connect(Lane.READ, address))
                .start(found -> {
                    listener = found;
                    onReady.run();
                });
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Lane lane,
            int brokerId,
            Api<Q, R> api,
            Q request,
            Consumer<R> onResponse,
            Consumer<String> onFailure) {
        BrokerClient client = clients.computeIfAbsent(lane, this::client);
        client.send(
                brokerId,
                api,
                request,
                response -> {
                    // Delaying the callback delays the next request, as a throttled client must
                    // (KIP-219).
                    int throttleMs = Math.clamp(response.throttleTimeMs(), 0, client.timeoutMs());
                    var _ = queue.schedule(throttleMs, () -> onResponse.accept(response));
                },
                e -> queue.tryExecute(() -> onFailure.accept(e.reason())));
    }

    private BrokerClient client(Lane lane) {
        int timeoutMs = settings.requestTimeoutMs() + (lane == Lane.POLL ? settings.pollMs() : 0);
        var channels = new DedicatedChannels(address -> connect(lane, address));
        return new BrokerClient(node::image, listener, channels, timeoutMs)
                .withLocal(new LocalBroker(node, local, clientId(lane), _ -> {}));
    }

    private PeerChannel connect(Lane lane, PeerAddress address) {
        return (lane == Lane.WRITE ? producer : consumer)
                .openAs(clientId(lane), ChannelNames.REMOTE_LOG_METADATA, address);
    }

    private String clientId(Lane lane) {
        return CLIENT_ID.formatted(node.nodeId(), lane == Lane.WRITE ? "producer" : "consumer");
    }

    @Override
    public void createTopics(
            CreateTopicsRequest request, Consumer<CreateTopicsResponse> onResponse) {
        controller.createTopics(
                request, response -> queue.tryExecute(() -> onResponse.accept(response)));
    }

    /// Ends the local fetches that wait for records. The channels to other brokers close with the
    /// node's network.
    @Override
    public void close() {
        local.loop().tryExecute(local::closed);
    }
}
