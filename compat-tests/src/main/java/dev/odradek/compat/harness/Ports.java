package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Allocates free ports on the loopback interface.
public final class Ports {
    // Below the ephemeral port range, so that no outgoing connection can take the port of a node
    // that is restarting, not even a client's connection to that same port.
    private static final int LOWEST = 12_000;
    private static final int BLOCKS = 20;
    private static final int BLOCK = 1_000;

    /// The first port of a block. Listening on it reserves the whole block, so that concurrent test
    /// JVMs never take the port of a node that is restarting.
    private static final ServerSocket CLAIM = claim();

    /// Cycles through the block, so that callers in this process get different ports.
    private static final AtomicInteger NEXT = new AtomicInteger();

    private Ports() {}

    /// Returns a port that was free a moment ago and that no other caller was given.
    public static int free() {
        for (int i = 1; i < BLOCK; i++) {
            int port = CLAIM.getLocalPort() + 1 + NEXT.getAndIncrement() % (BLOCK - 1);
            if (isFree(port)) {
                return port;
            }
        }
        throw new AssertionError("No free port above " + CLAIM.getLocalPort());
    }

    private static ServerSocket claim() {
        int first = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            ServerSocket claim = listen(LOWEST + (first + i) % BLOCKS * BLOCK);
            if (claim != null) {
                return claim;
            }
        }
        throw new AssertionError("No free block of ports at or above " + LOWEST);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = listen(port)) {
            return socket != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns null if the port is in use.
    private static @Nullable ServerSocket listen(int port) {
        try {
            return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        } catch (BindException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
