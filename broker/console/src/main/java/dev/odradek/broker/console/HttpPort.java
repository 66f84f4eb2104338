package dev.odradek.broker.console;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.net.HttpMeters;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.node.NodeContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds a node's HTTP port. The port opens only once the node has started, so that it does not
/// slow down startup. If startup takes longer than three seconds, it opens then, so that liveness
/// probes succeed. A failed bind is retried and never keeps the node from serving clients.
final class HttpPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("dev.odradek.broker.NodeConsole");
    private static final int WORKERS = 2;
    private static final long START_MS = 3_000;
    private static final long RETRY_MS = 10_000;

    private final NodeContext node;
    private final HttpHost host;
    private final @Nullable TlsEngines tls;
    private final Site site;
    private final HttpMeters meters;

    /// Null until the port opens. Written only on the node's lifecycle task queue.
    private volatile @Nullable WorkerPool workers;

    /// Creates the request handler of the HTTP port. Called for each attempt to bind the port.
    interface Site {
        HttpPages pages(WorkerPool workers, HttpMeters meters);
    }

    /// @param tls null without HTTPS
    HttpPort(NodeContext node, HttpHost host, @Nullable TlsEngines tls, Site site) {
        this.node = node;
        this.host = host;
        this.tls = tls;
        this.site = site;
        this.meters = new HttpMeters(node.clock());
        node.lifecycleQueue().schedule(START_MS, this::open);
    }

    HttpMeters meters() {
        return meters;
    }

    /// Opens the port, unless it was already opened during a long startup.
    void onStarted() {
        node.lifecycleQueue().execute(this::open);
    }

    private void open() {
        if (workers == null) {
            WorkerPool pool = node.tasks().pool("metrics", WORKERS);
            workers = pool;
            bindOn(pool, true);
        }
    }

    /// Binds on a worker thread, because resolving the host name may block and the lifecycle task
    /// queue also sends heartbeats.
    private void bindOn(WorkerPool pool, boolean isFirstAttempt) {
        if (!pool.tryExecute(() -> bind(pool, isFirstAttempt))) {
            log.debug("Not opening the HTTP port because the node is shutting down");
        }
    }

    private void bind(WorkerPool pool, boolean isFirstAttempt) {
        BrokerConfig config = node.config();
        String name = config.get(OwnSettings.HTTP_HOST);
        int port = config.get(OwnSettings.HTTP_PORT);
        try {
            var address =
                    name.isEmpty()
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(InetAddress.getByName(name), port);
            int bound = host.serveHttp(address, tls, site.pages(pool, meters));
            host.everySecond(meters::tick);
            String url = ConsolePart.url(config, bound);
            log.info(
                    "Metrics and health: {}/metrics{}",
                    url,
                    config.isBroker() ? "; console: " + url + "/" : "");
        } catch (IOException e) {
            if (isFirstAttempt) {
                log.warn(
                        "Failed to bind the HTTP port for metrics and health checks to {}:{}:"
                                + " {}. Change {} or {}, or free the port. Retrying every {} s",
                        name,
                        port,
                        e.getMessage(),
                        OwnSettings.HTTP_HOST,
                        OwnSettings.HTTP_PORT,
                        RETRY_MS / 1000);
            }
            node.lifecycleQueue().schedule(RETRY_MS, () -> bindOn(pool, false));
        }
    }

    @Override
    public void close() {
        WorkerPool pool = workers;
        if (pool != null) {
            pool.close(WorkerPool.CLOSE_TIMEOUT_MS);
        }
    }
}
