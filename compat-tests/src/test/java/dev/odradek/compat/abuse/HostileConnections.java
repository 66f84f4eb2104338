package dev.odradek.compat.abuse;

import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Connections that send little or nothing and stay open.
public final class HostileConnections implements AutoCloseable {
    // An attempt that finds the broker's backlog full is retried after a second. The other threads
    // keep connecting in the meantime.
    private static final int THREADS = 16;
    private static final long CONNECT_SECONDS = 60;
    private static final int OTHER_OPEN_FILES = 500;
    private static final int READ_BYTES = 1 << 12;

    private final int port;
    private final byte[] opening;
    private final Queue<SocketChannel> channels = new ConcurrentLinkedQueue<>();
    private final AtomicInteger left;

    private HostileConnections(int port, int count, byte[] opening) {
        this.port = port;
        this.opening = opening;
        this.left = new AtomicInteger(count);
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (int i = 0; i < THREADS; i++) {
                threads.execute(this::connect);
            }
            threads.shutdown();
            if (!threads.awaitTermination(CONNECT_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (channels.size() < count) {
            int opened = channels.size();
            close();
            throw new AssertionError(
                    "only " + opened + " of " + count + " connections were opened");
        }
    }

    /// Opens connections that never send a byte.
    public static HostileConnections silent(int port, int count) {
        return new HostileConnections(port, count, new byte[0]);
    }

    /// Opens connections that announce a request of `announcedBytes` and send none of it.
    public static HostileConnections announcing(int port, int count, int announcedBytes) {
        return sending(
                port, count, ByteBuffer.allocate(Integer.BYTES).putInt(announcedBytes).array());
    }

    /// Opens connections that send `opening` and nothing more.
    public static HostileConnections sending(int port, int count, byte[] opening) {
        return new HostileConnections(port, count, opening);
    }

    /// Skips the test if the open file limit of this process or the broker is too low for `count`
    /// connections.
    public static void require(int count, long brokerPid) {
        int needed = count + OTHER_OPEN_FILES;
        long own = Vitals.of(ProcessHandle.current().pid()).openFilesMax();
        long brokers = Vitals.of(brokerPid).openFilesMax();
        if (Math.min(own, brokers) < needed) {
            Requirement.skip(
                    count
                            + " connections need "
                            + needed
                            + " open files on both sides, but the limits are "
                            + own
                            + " and "
                            + brokers
                            + "; raise the limit with: ulimit -n "
                            + needed);
        }
    }

    /// Returns the total bytes sent on all connections.
    public long sentBytes() {
        return (long) channels.size() * opening.length;
    }

    /// Returns the number of connections that the broker has not closed.
    public int stillOpen() {
        int open = 0;
        for (SocketChannel channel : channels) {
            if (isOpen(channel)) {
                open++;
            }
        }
        return open;
    }

    @Override
    public void close() {
        for (SocketChannel channel : channels) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void connect() {
        while (left.getAndDecrement() > 0) {
            try {
                var channel =
                        SocketChannel.open(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                channels.add(channel);
                if (opening.length > 0) {
                    channel.write(ByteBuffer.wrap(opening));
                }
                channel.configureBlocking(false);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /// Drains the channel, because the end of the stream follows any data that the broker has sent.
    private static boolean isOpen(SocketChannel channel) {
        try {
            var received = ByteBuffer.allocate(READ_BYTES);
            int read = channel.read(received);
            while (read > 0) {
                read = channel.read(received.clear());
            }
            return read == 0;
        } catch (IOException _) {
            return false; // reset by the broker
        }
    }
}
