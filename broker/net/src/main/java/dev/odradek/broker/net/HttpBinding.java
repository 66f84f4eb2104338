package dev.odradek.broker.net;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.tls.TlsEngines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// The address of an HTTP port. A failed bind is retried, and never keeps the node from serving
/// clients.
///
/// @param name a host name or address; empty for all interfaces
/// @param tls null without HTTPS
/// @param purpose completes "Failed to bind"
/// @param settings the names of the settings with the address
public record HttpBinding(
        HttpHost host,
        String name,
        int port,
        @Nullable TlsEngines tls,
        String purpose,
        String settings,
        Logger log) {
    private static final long RETRY_MS = 10_000;

    /// Binds on a worker thread, because resolving the host name may block.
    ///
    /// @param pages called for each attempt
    /// @param onBound receives the bound port, on the worker
    public void open(
            WorkerPool workers, TaskQueue timers, Supplier<HttpPages> pages, IntConsumer onBound) {
        workers.tryExecute(
                new Runnable() {
                    private boolean hasFailed;

                    @Override
                    public void run() {
                        try {
                            onBound.accept(host.serveHttp(address(name, port), tls, pages.get()));
                        } catch (ClosedChannelException _) {
                            // The node is shutting down.
                        } catch (IOException e) {
                            if (!hasFailed) {
                                warn(e);
                            }
                            hasFailed = true;
                            timers.schedule(RETRY_MS, () -> workers.tryExecute(this));
                        }
                    }
                });
    }

    /// Resolves a host name, which may block. An empty name means all interfaces.
    public static InetSocketAddress address(String name, int port) throws IOException {
        return name.isEmpty()
                ? new InetSocketAddress(port)
                : new InetSocketAddress(InetAddress.getByName(name), port);
    }

    private void warn(IOException failure) {
        log.warn(
                "Failed to bind {} to {}:{}: {}. Change {}, or free the port. Retrying every {} s",
                purpose,
                name,
                port,
                failure.getMessage(),
                settings,
                RETRY_MS / 1000);
    }
}
