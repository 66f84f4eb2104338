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

/// Finds out that the process of a broker is gone, long before its session ends: the connection on
/// which it sent its heartbeats ends, and at its address nobody listens any more. A process that
/// hangs or is cut off still has both, and is left to its session; so is one that never could be
/// reached from this node.
///
/// Of brokers of another make connections are not watched, since those may end in their lives, too.
///
/// Thread-safe: who came on which connection is in a concurrent map; each probe has a loop.
public final class GoneBrokers {
    /// Told that a process is gone.
    @FunctionalInterface
    public interface OnGone {
        /// On a loop of the network: must not block.
        ///
        /// @param brokerEpoch of the registration whose address was looked at
        /// @param sinceMs [Clock#monotonicMs] when that began
        void brokerIsGone(int brokerId, long brokerEpoch, long sinceMs);
    }

    /// A broker as it named itself on a connection.
    private record Caller(int brokerId, long brokerEpoch) {}

    private final Peers peers;
    private final Clock clock;
    private final Supplier<ClusterImage> image;
    private final OnGone onGone;
    private final ProvenAddresses addresses;
    private final Map<ConnectionState, Caller> callers = new ConcurrentHashMap<>();

    /// @param image who is registered; any thread
    /// @param listener that brokers use among themselves
    public GoneBrokers(
            Peers peers,
            Clock clock,
            Supplier<ClusterImage> image,
            String listener,
            OnGone onGone) {
        this.peers = peers;
        this.clock = clock;
        this.image = image;
        this.onGone = onGone;
        this.addresses = new ProvenAddresses(peers, listener);
    }

    /// Registrations have changed: finds out, while the brokers live, where they can be reached.
    /// Any thread.
    public void onBrokers(ImageDelta delta) {
        for (Optional<BrokerRegistration> broker : delta.brokers().values()) {
            broker.filter(each -> !each.fenced()).ifPresent(addresses::seek);
        }
    }

    /// The same handlers; what they answer to registrations and heartbeats is watched.
    public List<RequestHandler<?, ?>> watch(List<RequestHandler<?, ?>> handlers) {
        List<RequestHandler<?, ?>> watched = new ArrayList<>();
        for (RequestHandler<?, ?> handler : handlers) {
            watched.add(
                    switch (handler.api().key()) {
                        case BROKER_REGISTRATION, BROKER_HEARTBEAT ->
                                new WatchedHandler<>(handler, this);
                        default -> handler;
                    });
        }
        return watched;
    }

    /// Looks after every broker that is not fenced. A controller that becomes active has heard
    /// nothing of them yet, and may owe its office to the end of a process that was a broker, too.
    /// Any thread.
    public void lookAtAll() {
        for (BrokerRegistration broker : image.get().brokers().values()) {
            if (!broker.fenced()) {
                lookAt(broker, peers.controlLoop());
            }
        }
    }

    /// A broker has been heard of on this connection; any thread.
    void heard(ConnectionState connection, int brokerId, long brokerEpoch) {
        if (!connection.software().name().equals(PeerChannels.SOFTWARE_NAME)) {
            return;
        }
        if (callers.put(connection, new Caller(brokerId, brokerEpoch)) == null) {
            boolean isAccepted =
                    connection
                            .loop()
                            .tryExecute(() -> connection.whenClosed(() -> ended(connection)));
            if (!isAccepted) {
                callers.remove(connection);
            }
        }
    }

    private void ended(ConnectionState connection) {
        Caller caller = callers.remove(connection);
        if (caller == null) {
            return;
        }
        BrokerRegistration broker = image.get().broker(caller.brokerId());
        if (broker != null && broker.epoch() == caller.brokerEpoch()) {
            lookAt(broker, connection.loop());
        }
    }

    private void lookAt(BrokerRegistration broker, TaskQueue loop) {
        PeerAddress address = addresses.of(broker);
        if (address == null) {
            return;
        }
        long sinceMs = clock.monotonicMs();
        new ListenerProbe(
                        peers,
                        loop,
                        address,
                        () -> onGone.brokerIsGone(broker.id(), broker.epoch(), sinceMs))
                .begin();
    }
}
