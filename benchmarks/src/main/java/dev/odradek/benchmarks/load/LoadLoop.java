package dev.odradek.benchmarks.load;

import com.sun.management.ThreadMXBean;
import dev.odradek.compat.harness.RealtimeThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;

/// The thread that reads all responses of a workload.
public final class LoadLoop implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Selector selector;
    private final boolean realtime;
    private final Thread thread;
    private volatile boolean closed;

    private LoadLoop(boolean realtime) {
        this.realtime = realtime;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread = Thread.ofPlatform().daemon().name("load-loop").start(this::run);
    }

    /// Creates a loop with real-time priority, for small responses whose latency is measured.
    public static LoadLoop realtime() {
        return new LoadLoop(true);
    }

    /// Creates a loop with normal priority, for responses that are expensive to process. A
    /// real-time thread would take CPU time from the broker.
    public static LoadLoop ordinary() {
        return new LoadLoop(false);
    }

    /// @param port the broker's port
    LoadConnection connect(int port, LoadConnection.ResponseListener listener) {
        try {
            var connection = new LoadConnection(selector, port, listener);
            selector.wakeup();
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the CPU time used by the loop thread, in nanoseconds.
    public long cpuNanos() {
        return THREADS.getThreadCpuTime(thread.threadId());
    }

    private void run() {
        if (realtime) {
            boolean _ = RealtimeThread.becomeIfAllowed();
        }
        try {
            while (!closed) {
                selector.select(key -> ((LoadConnection) key.attachment()).onReady());
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
            selector.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the load generator's selector failed", e);
        }
    }

    /// Closes all connections.
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        try {
            if (!thread.join(CLOSE_TIMEOUT)) {
                throw new IllegalStateException("timed out waiting for the load loop to stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
