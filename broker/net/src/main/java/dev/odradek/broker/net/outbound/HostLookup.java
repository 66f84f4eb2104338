package dev.odradek.broker.net.outbound;

import dev.odradek.base.check.OwnedBy;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Looks host names up in place of the event loops, since that may take as long as a name server
/// does. A name that is slow to be found keeps few others waiting.
@OwnedBy("its own monitor")
final class HostLookup implements AutoCloseable {
    private static final int THREADS = 4;

    // Made when the first name comes: many clusters have only addresses.
    private final List<EventExecutor> threads = new ArrayList<>();
    private boolean closed;

    /// Finds the addresses of a host, in the order they are to be tried.
    ///
    /// @param host a name, or an address as text
    /// @param found told once, on any thread, also the caller's; of none when there are none
    void find(String host, Consumer<List<InetAddress>> found) {
        try {
            found.accept(List.of(InetAddress.ofLiteral(host)));
            return;
        } catch (IllegalArgumentException _) {
            // It is a name.
        }
        EventExecutor thread = thread(host);
        if (thread == null) {
            found.accept(List.of());
            return;
        }
        try {
            thread.execute(() -> found.accept(addresses(host)));
        } catch (RejectedExecutionException _) {
            found.accept(List.of());
        }
    }

    /// Does not wait for what is being looked up.
    @Override
    public synchronized void close() {
        closed = true;
        for (EventExecutor thread : threads) {
            var _ = thread.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized @Nullable EventExecutor thread(String host) {
        if (closed) {
            return null;
        }
        while (threads.size() < THREADS) {
            String name = "host-lookup-" + threads.size();
            threads.add(
                    new DefaultEventExecutor(task -> {
                        var thread = new FastThreadLocalThread(task, name);
                        // A name server that never answers must not keep the process.
                        thread.setDaemon(true);
                        return thread;
                    }));
        }
        return threads.get(Math.floorMod(host.hashCode(), THREADS));
    }

    private static List<InetAddress> addresses(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
