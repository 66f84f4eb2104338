package dev.odradek.broker.console;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.net.HttpBinding;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.net.HttpMeters;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.tls.TlsEngines;
import dev.odradek.broker.node.NodeContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds a node's HTTP port. The port opens only once the node has started, so that it does not
/// slow down startup. If startup takes longer than three seconds, it opens then, so that liveness
/// probes succeed. A failed bind is retried and never keeps the node from serving clients.
final class HttpPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpPort.class);
    private static final int WORKERS = 2;
    private static final long START_MS = 3_000;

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
            BrokerConfig config = node.config();
            new HttpBinding(
                            host,
                            config.get(OwnSettings.HTTP_HOST),
                            config.get(OwnSettings.HTTP_PORT),
                            tls,
                            "the HTTP port for metrics and health checks",
                            OwnSettings.HTTP_HOST + " or " + OwnSettings.HTTP_PORT,
                            log)
                    .open(
                            pool,
                            node.lifecycleQueue(),
                            () -> site.pages(pool, meters),
                            this::onBound);
        }
    }

    private void onBound(int port) {
        host.everySecond(meters::tick);
        String url = ConsolePart.url(node.config(), port);
        log.info(
                "Metrics and health: {}/metrics{}",
                url,
                node.config().isBroker() ? "; console: " + url + "/" : "");
    }

    @Override
    public void close() {
        WorkerPool pool = workers;
        if (pool != null) {
            pool.close(WorkerPool.CLOSE_TIMEOUT_MS);
        }
    }
}
