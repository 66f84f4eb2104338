package dev.odradek.broker.liveness;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.Peers;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.Endpoint;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The addresses at which brokers have accepted a connection from this node. An advertised address
/// may be meant for others, such as `localhost` for local clients or an address that a firewall
/// blocks for this node. Such an address refuses connections even while the broker is alive, so it
/// cannot be used for probing.
///
/// Thread-safe.
final class ReachableAddresses {
    private final Peers peers;
    private final String firstListener;
    private final Map<Integer, PeerAddress> reachable = new ConcurrentHashMap<>();

    /// @param firstListener the listener whose address is tried first
    ReachableAddresses(Peers peers, String firstListener) {
        this.peers = peers;
        this.firstListener = firstListener;
    }

    /// Searches for a reachable address of `broker`, unless it still advertises one that is known
    /// to be reachable.
    void discover(BrokerRegistration broker) {
        List<PeerAddress> addresses = addresses(broker);
        if (!addresses.isEmpty() && of(broker) == null) {
            new AddressSearch(
                            peers,
                            peers.controlLoop(),
                            addresses,
                            found -> reachable.put(broker.id(), found))
                    .begin();
        }
    }

    /// Returns the address at which `broker` can be probed, or null if no reachable address is
    /// known.
    @Nullable PeerAddress of(BrokerRegistration broker) {
        PeerAddress address = reachable.get(broker.id());
        return address != null && addresses(broker).contains(address) ? address : null;
    }

    private List<PeerAddress> addresses(BrokerRegistration broker) {
        return broker.endpoints().values().stream()
                .sorted(Comparator.comparing(each -> !each.listener().equals(firstListener)))
                .map(Endpoint::address)
                .toList();
    }
}
