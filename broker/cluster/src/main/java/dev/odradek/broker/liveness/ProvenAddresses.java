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

/// Where brokers have taken a connection from this node. What a broker advertises may be meant for
/// others: `localhost` for clients beside it, or an address that a firewall refuses to this node.
/// There nobody listens even while the broker lives, so such an address says nothing about it.
///
/// Thread-safe.
final class ProvenAddresses {
    private final Peers peers;
    private final String firstListener;
    private final Map<Integer, PeerAddress> proven = new ConcurrentHashMap<>();

    /// @param firstListener whose address is tried before the others
    ProvenAddresses(Peers peers, String firstListener) {
        this.peers = peers;
        this.firstListener = firstListener;
    }

    /// Looks for an address of `broker`, unless there is one that it still has.
    void seek(BrokerRegistration broker) {
        List<PeerAddress> addresses = addresses(broker);
        if (!addresses.isEmpty() && of(broker) == null) {
            new AddressSearch(
                            peers,
                            peers.controlLoop(),
                            addresses,
                            found -> proven.put(broker.id(), found))
                    .begin();
        }
    }

    /// The address by which `broker` can be judged; null when there is none.
    @Nullable PeerAddress of(BrokerRegistration broker) {
        PeerAddress address = proven.get(broker.id());
        return address != null && addresses(broker).contains(address) ? address : null;
    }

    private List<PeerAddress> addresses(BrokerRegistration broker) {
        return broker.endpoints().values().stream()
                .sorted(Comparator.comparing(each -> !each.listener().equals(firstListener)))
                .map(Endpoint::address)
                .toList();
    }
}
