package dev.odradek.broker.liveness;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Detects that a broker process has exited, long before its session expires. There are two signs
/// of an exit: the connection that carried the broker's heartbeats closes, and its address refuses
/// connections. A hung or partitioned process shows neither sign, so it is only detected by the
/// session timeout. The same applies to a broker that this node has never been able to reach.
///
/// Connections from other broker implementations are not watched, because such a broker may close
/// them while it is alive.
///
/// Thread-safe: the broker of each connection is kept in a concurrent map, and each probe runs on
/// one event loop.
public final class BrokerExitDetector {
    /// Notified when a broker process has exited.
    @FunctionalInterface
    public interface ExitListener {
        /// Called on a network event loop; must not block.
        ///
        /// @param brokerEpoch the epoch of the registration whose address was probed
        /// @param sinceMs [Clock#monotonicMs] when the probe started
        void onBrokerExit(int brokerId, long brokerEpoch, long sinceMs);
    }

    /// The broker ID and epoch last accepted on a connection.
    private record BrokerSession(int brokerId, long brokerEpoch) {}

    private final Peers peers;
    private final Clock clock;
    private final Supplier<ClusterImage> image;
    private final ExitListener exitListener;
    private final ReachableAddresses addresses;
    private final Map<ConnectionState, BrokerSession> sessions = new ConcurrentHashMap<>();

    /// @param image supplies the broker registrations; called on any thread
    /// @param listener the inter-broker listener name
    public BrokerExitDetector(
            Peers peers,
            Clock clock,
            Supplier<ClusterImage> image,
            String listener,
            ExitListener exitListener) {
        this.peers = peers;
        this.clock = clock;
        this.image = image;
        this.exitListener = exitListener;
        this.addresses = new ReachableAddresses(peers, listener);
    }

    /// Finds a reachable address for each changed, unfenced broker while it is still alive. May be
    /// called on any thread.
    public void onBrokers(ImageDelta delta) {
        for (Optional<BrokerRegistration> broker : delta.brokers().values()) {
            broker.filter(each -> !each.fenced()).ifPresent(addresses::discover);
        }
    }

    /// Returns the handlers, with those for broker registration and heartbeats wrapped so that
    /// their responses are observed.
    public List<RequestHandler<?, ?>> watch(List<RequestHandler<?, ?>> handlers) {
        List<RequestHandler<?, ?>> watched = new ArrayList<>();
        for (RequestHandler<?, ?> handler : handlers) {
            watched.add(
                    switch (handler.api().key()) {
                        case BROKER_REGISTRATION, BROKER_HEARTBEAT ->
                                new BrokerContactHandler<>(handler, this);
                        default -> handler;
                    });
        }
        return watched;
    }

    /// Probes every unfenced broker. A newly active controller needs this because it has no
    /// heartbeat connections to watch yet, and its predecessor may have run in the same process as
    /// a broker. May be called on any thread.
    public void probeAll() {
        for (BrokerRegistration broker : image.get().brokers().values()) {
            if (!broker.fenced()) {
                probe(broker, peers.controlLoop());
            }
        }
    }

    /// Records an accepted registration or heartbeat on this connection. May be called on any
    /// thread.
    void onContact(ConnectionState connection, int brokerId, long brokerEpoch) {
        if (!connection.software().name().equals(PeerChannels.SOFTWARE_NAME)) {
            return;
        }
        if (sessions.put(connection, new BrokerSession(brokerId, brokerEpoch)) == null) {
            boolean isAccepted =
                    connection
                            .loop()
                            .tryExecute(() ->
                                    connection.whenClosed(() -> onConnectionClosed(connection)));
            if (!isAccepted) {
                sessions.remove(connection);
            }
        }
    }

    private void onConnectionClosed(ConnectionState connection) {
        BrokerSession session = sessions.remove(connection);
        if (session == null) {
            return;
        }
        BrokerRegistration broker = image.get().broker(session.brokerId());
        if (broker != null && broker.epoch() == session.brokerEpoch()) {
            probe(broker, connection.loop());
        }
    }

    private void probe(BrokerRegistration broker, TaskQueue loop) {
        PeerAddress address = addresses.of(broker);
        if (address == null) {
            return;
        }
        long sinceMs = clock.monotonicMs();
        new ListenerProbe(
                        peers,
                        loop,
                        address,
                        () -> exitListener.onBrokerExit(broker.id(), broker.epoch(), sinceMs))
                .begin();
    }
}
