package dev.odradek.broker.client.topic;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.DedicatedChannels;
import dev.odradek.broker.client.LocalBroker;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/// Gives each lane a [BrokerClient]. Requests to this broker use no socket, so it needs no
/// permissions for the partitions that it leads, and need not be able to reach its own advertised
/// address.
public final class ClusterBrokers implements Brokers {
    /// Connects to other brokers.
    public interface Connector {
        /// See [Brokers#open].
        void open(Runnable onReady);

        /// Returns the name of the brokers' listener. Called only after [#open] has completed.
        String listener();

        String clientId(Lane lane);

        PeerChannel connect(Lane lane, PeerAddress address);
    }

    private final NodeContext node;
    private final ControllerClient controller;
    private final TopicUser user;
    private final Connector connector;
    private final TaskQueue queue;
    private final ConnectionState local;
    private final Map<Lane, BrokerClient> clients = new EnumMap<>(Lane.class);

    public ClusterBrokers(
            NodeContext node,
            ControllerClient controller,
            TopicUser user,
            Connector connector,
            TaskQueue queue) {
        this.node = node;
        this.controller = controller;
        this.user = user;
        this.connector = connector;
        this.queue = queue;
        this.local =
                ConnectionState.internal(
                        user.topic(),
                        node.interBrokerListener(),
                        node.peers().loopFor(node.nodeId()));
    }

    @Override
    public void open(Runnable onReady) {
        connector.open(onReady);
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
        long waitMs = lane == Lane.POLL ? user.pollMs() : 0;
        int timeoutMs = (int) Math.min(user.requestTimeoutMs() + waitMs, Integer.MAX_VALUE);
        var channels = new DedicatedChannels(address -> connector.connect(lane, address));
        return new BrokerClient(node::image, connector.listener(), channels, timeoutMs)
                .withLocal(new LocalBroker(node, local, connector.clientId(lane), _ -> {}));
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
