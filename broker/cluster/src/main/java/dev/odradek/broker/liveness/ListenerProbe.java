package dev.odradek.broker.liveness;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Finds out whether anybody listens at an address, by connecting to it. A process that ends may
/// close its connections before its listener: so a connection that is taken and ends at once says
/// nothing, and is tried again.
@OwnedBy("the loop it was given")
final class ListenerProbe implements PeerEvents {
    /// Who keeps a connection for so long is alive.
    private static final long ALIVE_MS = 500;

    private static final long RETRY_MS = 20;
    private static final int TRIES_MAX = 50;

    private final Peers peers;
    private final TaskQueue loop;
    private final PeerAddress address;
    private final Runnable onRefused;
    private @Nullable PeerConnection connection;
    private int tries;

    /// @param onRefused runs on the loop, once, if nobody listens there
    ListenerProbe(Peers peers, TaskQueue loop, PeerAddress address, Runnable onRefused) {
        this.peers = peers;
        this.loop = loop;
        this.address = address;
        this.onRefused = onRefused;
    }

    /// Any thread.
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
        // Nothing was asked.
    }

    @Override
    public void onClosed(Ending ending) {
        switch (ending) {
            case REFUSED -> onRefused.run();
            case RESET -> {
                if (tries < TRIES_MAX) {
                    loop.schedule(RETRY_MS, this::connect);
                }
            }
            case UNREACHABLE -> {
                // The process may live, and only the way to it be cut.
            }
        }
    }
}
