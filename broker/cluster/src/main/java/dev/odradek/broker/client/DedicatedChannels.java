package dev.odradek.broker.client;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// One channel to each broker, shared with no other client. It is replaced when the broker's
/// address changes. Channels that are still open close with the node.
@OwnedBy("the thread that sends the requests")
public final class DedicatedChannels implements BrokerClient.Channels {
    private record Connection(PeerAddress address, PeerChannel channel) {}

    private final Function<PeerAddress, PeerChannel> open;
    private final Map<Integer, Connection> connections = new HashMap<>();

    public DedicatedChannels(Function<PeerAddress, PeerChannel> open) {
        this.open = open;
    }

    @Override
    public PeerChannel to(int brokerId, PeerAddress address) {
        Connection known = connections.get(brokerId);
        if (known == null || !known.address().equals(address)) {
            close(brokerId);
            known = new Connection(address, open.apply(address));
            connections.put(brokerId, known);
        }
        return known.channel();
    }

    /// Closes the channel to a broker, if there is one.
    public void close(int brokerId) {
        Connection known = connections.remove(brokerId);
        if (known != null) {
            known.channel().close();
        }
    }
}
