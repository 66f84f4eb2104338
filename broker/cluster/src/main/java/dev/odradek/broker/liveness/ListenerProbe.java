package dev.odradek.broker.liveness;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Checks whether a process listens at an address by connecting to it. An exiting process may close
/// its connections before its listener, so a connection that is accepted and closed immediately is
/// inconclusive and is retried.
@OwnedBy("the event loop passed to the constructor")
final class ListenerProbe implements PeerEvents {
    /// A process that keeps a connection open this long is considered alive.
    private static final long ALIVE_MS = 500;

    private static final long RETRY_MS = 20;
    private static final int TRIES_MAX = 50;

    private final Peers peers;
    private final TaskQueue loop;
    private final PeerAddress address;
    private final Runnable onRefused;
    private @Nullable PeerConnection connection;
    private int tries;

    /// @param onRefused runs once, on the event loop, if the connection is refused
    ListenerProbe(Peers peers, TaskQueue loop, PeerAddress address, Runnable onRefused) {
        this.peers = peers;
        this.loop = loop;
        this.address = address;
        this.onRefused = onRefused;
    }

    /// Starts the probe. May be called on any thread.
    void begin() {
        loop.tryExecute(this::connect);
    }

    private void connect() {
        tries++;
        connection = peers.connect(address, loop, this);
    }

    @Override
    public void onOpen() {
        PeerConnection open = connection;
        if (open != null) {
            loop.schedule(ALIVE_MS, open::close);
        }
    }

    @Override
    public void onFrame(ByteBuf frame) {
        // No request is sent, so no response is expected.
    }

    @Override
    public void onClosed(DisconnectCause ending) {
        switch (ending) {
            case REFUSED -> onRefused.run();
            case RESET -> {
                if (tries < TRIES_MAX) {
                    loop.schedule(RETRY_MS, this::connect);
                }
            }
            case UNREACHABLE -> {
                // The process may be alive behind a network partition.
            }
        }
    }
}
