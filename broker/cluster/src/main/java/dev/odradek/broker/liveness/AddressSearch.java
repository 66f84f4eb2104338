package dev.odradek.broker.liveness;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tries the addresses of a node in turn, for a few minutes, until one accepts a connection.
@OwnedBy("the event loop passed to the constructor")
final class AddressSearch implements PeerEvents {
    private static final long FIRST_RETRY_MS = 100;
    private static final int ROUNDS_MAX = 12;

    private final Peers peers;
    private final TaskQueue loop;
    private final List<PeerAddress> addresses;
    private final Consumer<PeerAddress> onFound;
    private @Nullable PeerConnection connection;
    private int tried;

    /// @param addresses must not be empty
    /// @param onFound runs on the event loop, at most once
    AddressSearch(
            Peers peers,
            TaskQueue loop,
            List<PeerAddress> addresses,
            Consumer<PeerAddress> onFound) {
        this.peers = peers;
        this.loop = loop;
        this.addresses = List.copyOf(addresses);
        this.onFound = onFound;
    }

    /// Starts the search. May be called on any thread.
    void begin() {
        loop.tryExecute(this::connect);
    }

    private PeerAddress current() {
        return addresses.get(tried % addresses.size());
    }

    private void connect() {
        connection = peers.connect(current(), loop, this);
    }

    @Override
    public void onOpen() {
        if (connection != null) {
            connection.close();
        }
        onFound.accept(current());
    }

    @Override
    public void onFrame(ByteBuf frame) {
        // No request is sent, so no response is expected.
    }

    @Override
    public void onClosed(DisconnectCause ending) {
        tried++;
        int rounds = tried / addresses.size();
        if (tried % addresses.size() != 0) {
            connect();
        } else if (rounds < ROUNDS_MAX) {
            loop.schedule(
                    ExponentialBackoff.delayMs(FIRST_RETRY_MS, rounds, Long.MAX_VALUE),
                    this::connect);
        }
    }
}
