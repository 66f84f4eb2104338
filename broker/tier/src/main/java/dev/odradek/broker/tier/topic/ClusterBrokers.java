package dev.odradek.broker.tier.topic;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Sends the catalog's requests to the brokers of the cluster: through [LocalRequests] to this
/// broker, and as a client to the others.
final class ClusterBrokers implements Brokers {
    /// Kafka's client ID, to which existing quotas may refer.
    private static final String CLIENT_ID = "__remote_log_metadata_client_%d_%s";

    private record Key(Lane lane, int brokerId) {}

    private record Connection(PeerAddress address, PeerChannel channel) {}

    private final NodeContext node;
    private final ControllerClient controller;
    private final CatalogSettings settings;
    private final TaskQueue queue;
    private final PeerChannels producer;
    private final PeerChannels consumer;
    private final LocalRequests local;
    private final Map<Key, Connection> connections = new HashMap<>();
    private String listener;

    /// @param producer the channels for writes to other brokers
    /// @param consumer the channels for reads from other brokers
    /// @param workers read local records from the disk
    ClusterBrokers(
            NodeContext node,
            ControllerClient controller,
            CatalogSettings settings,
            PeerChannels producer,
            PeerChannels consumer,
            TaskQueue queue,
            WorkerPool workers) {
        this.node = node;
        this.controller = controller;
        this.settings = settings;
        this.queue = queue;
        this.listener = settings.listener();
        this.producer = producer;
        this.consumer = consumer;
        this.local =
                new LocalRequests(
                        node.dispatcher(),
                        node.interBrokerListener(),
                        node.peers().loopFor(node.nodeId()),
                        workers,
                        node.clock());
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
            Lane lane, int brokerId, Api<Q, R> api, Q request, Consumer<PeerOutcome<R>> onDone) {
        int timeoutMs = settings.requestTimeoutMs() + (lane == Lane.POLL ? settings.pollMs() : 0);
        if (brokerId == node.nodeId()) {
            local.send(
                    api,
                    request,
                    clientId(lane),
                    timeoutMs,
                    outcome -> queue.tryExecute(() -> onDone.accept(outcome)));
            return;
        }
        BrokerRegistration broker = node.image().broker(brokerId);
        Endpoint endpoint = broker == null ? null : broker.endpoint(listener).orElse(null);
        if (endpoint == null) {
            queue.tryExecute(() ->
                    onDone.accept(
                            new PeerOutcome.Failed<>(
                                    false, "the broker has no listener " + listener)));
            return;
        }
        channel(new Key(lane, brokerId), endpoint.address())
                .send(
                        api,
                        _ -> request,
                        timeoutMs,
                        outcome -> {
                            // Delaying the callback delays the next request, as a throttled client
                            // must (KIP-219).
                            int throttleMs =
                                    outcome instanceof PeerOutcome.Responded<R>(R response, _)
                                            ? detach(response)
                                            : 0;
                            var _ =
                                    queue.schedule(
                                            Math.clamp(throttleMs, 0, timeoutMs),
                                            () -> onDone.accept(outcome));
                        });
    }

    /// Copies the records of a response out of its network frame, and returns its throttle time.
    private static int detach(Message response) {
        if (response instanceof FetchResponse fetched) {
            for (var topic : fetched.responses()) {
                for (var partition : topic.partitions()) {
                    if (partition.records() instanceof BufferedRecords(ByteBuf records)) {
                        partition.records(
                                new BufferedRecords(
                                        Unpooled.wrappedBuffer(ByteBufUtil.getBytes(records))));
                    }
                }
            }
            return fetched.throttleTimeMs();
        }
        return response instanceof ProduceResponse produced ? produced.throttleTimeMs() : 0;
    }

    private PeerChannel channel(Key key, PeerAddress address) {
        Connection known = connections.get(key);
        if (known == null || !known.address().equals(address)) {
            if (known != null) {
                known.channel().close();
            }
            known = new Connection(address, connect(key.lane(), address));
            connections.put(key, known);
        }
        return known.channel();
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

    /// The channels to other brokers close with the node's network.
    @Override
    public void close() {
        local.close();
    }
}
