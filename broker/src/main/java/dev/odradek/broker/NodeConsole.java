package dev.odradek.broker;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.console.Console;
import dev.odradek.broker.console.ConsoleOperations;
import dev.odradek.broker.console.ConsolePages;
import dev.odradek.broker.console.StorageHealth;
import dev.odradek.broker.console.access.Access;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.net.HttpMeters;
import dev.odradek.broker.net.NetworkGauges;
import dev.odradek.metadata.BrokerRegistration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node's HTTP port, where the settings ask for one. It opens when clients are served, so that
/// it takes nothing from a start; but where a start takes long, it opens meanwhile: whoever watches
/// the process must see that it lives. A port that cannot be had is tried again, and never keeps
/// the node from its work.
final class NodeConsole implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeConsole.class);
    private static final int WORKERS = 2;
    private static final int CONSOLE_WORKERS = 4;
    private static final int CONSOLE_CAPACITY = 1_000;
    private static final long START_MS = 3_000;
    private static final long RETRY_MS = 10_000;

    private final SharedParts shared;
    private final NodeLogins logins;
    private final NodePrincipals principals;
    private final NodeTls tls;

    /// Null without an HTTP port.
    private final @Nullable HttpMeters meters;

    private final BooleanSupplier serves;
    private final int port;
    private final AtomicBoolean isOpening = new AtomicBoolean();
    private volatile @Nullable WorkerPool workers;
    private volatile @Nullable WorkerPool consoleWorkers;
    private volatile @Nullable TaskQueue consoleRequests;
    private volatile @Nullable ConsolePages pages;

    private volatile @Nullable Shown shown;
    private volatile Supplier<List<Path>> offlineDirectories = List::of;

    // Of the one try that there is at a time.
    private boolean isRefused;
    private volatile @Nullable MetricsText metrics;
    private volatile boolean isStarted;

    /// Whether the authorizer has been started, too.
    private volatile boolean wasStarted;

    /// @param serves whether clients are served, once the node has started
    NodeConsole(
            SharedParts shared,
            NodeLogins logins,
            NodePrincipals principals,
            NodeTls tls,
            BooleanSupplier serves) {
        this.shared = shared;
        this.logins = logins;
        this.principals = principals;
        this.tls = tls;
        this.serves = serves;
        this.port = shared.config().get(OwnSettings.HTTP_PORT);
        this.meters = port < 0 ? null : new HttpMeters(shared.environment().clock());
        if (port >= 0) {
            shared.lifecycleQueue().schedule(START_MS, this::open);
        }
    }

    /// Adds the metrics of the port, if there is one.
    void addTo(Metrics registry) {
        if (meters != null) {
            NetworkGauges.addHttp(registry, shared.network(), meters);
        }
    }

    /// From now on there is something to tell.
    void metrics(MetricsText text) {
        metrics = text;
    }

    /// What the console shows of a broker.
    private record Shown(Supplier<ConsoleNode> node, RequestDispatcher dispatcher) {}

    /// The node is a broker, which has a console.
    ///
    /// @param node asked when the first visitor comes
    /// @param dispatcher has its handlers
    void broker(Supplier<ConsoleNode> node, RequestDispatcher dispatcher) {
        shown = new Shown(node, dispatcher);
    }

    /// Sets the source of the broker's offline log directories.
    void offlineDirectories(Supplier<List<Path>> source) {
        offlineDirectories = source;
    }

    /// The node has started.
    void started() {
        wasStarted = true;
        isStarted = true;
        if (port >= 0) {
            shared.lifecycleQueue().execute(this::open);
        }
    }

    /// The node begins to stop: nobody is to be sent here any more.
    void leaving() {
        isStarted = false;
    }

    private void open() {
        if (!isOpening.getAndSet(true)) {
            var pool = shared.environment().tasks().pool("metrics", WORKERS);
            workers = pool;
            bindOn(pool);
        }
    }

    /// Not on the queue of the heartbeats: the name of the host may have to be looked up.
    private void bindOn(WorkerPool pool) {
        if (!pool.tryExecute(() -> bind(pool))) {
            log.debug("The node stops before its port for metrics opens");
        }
    }

    private void bind(WorkerPool pool) {
        String host = shared.config().get(OwnSettings.HTTP_HOST);
        try {
            var address =
                    host.isEmpty()
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(InetAddress.getByName(host), port);
            HttpMeters counted = requireNonNull(meters);
            int bound = shared.network().serveHttp(address, tls.http(), console(pool, counted));
            shared.network().everySecond(counted::tick);
            String url = url(shared.config(), bound);
            log.info(
                    "Metrics and health: {}/metrics{}",
                    url,
                    shown == null ? "" : "; console: " + url + "/");
        } catch (IOException e) {
            if (!isRefused) {
                log.warn(
                        "No metrics and health checks on {}:{} yet: {}; change {} or {}, or free the"
                                + " port, which is tried again every {} s",
                        host,
                        port,
                        e.getMessage(),
                        OwnSettings.HTTP_HOST,
                        OwnSettings.HTTP_PORT,
                        RETRY_MS / 1000);
            }
            isRefused = true;
            shared.lifecycleQueue().schedule(RETRY_MS, () -> bindOn(pool));
        }
    }

    /// Where a browser on this machine finds the port, without a path.
    static String url(BrokerConfig config, int port) {
        String host = config.get(OwnSettings.HTTP_HOST);
        return (NodeTls.httpListener(config) == null ? "http://" : "https://")
                + (host.isEmpty() ? "localhost" : host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + port;
    }

    private Console console(WorkerPool pool, HttpMeters counted) {
        BrokerConfig config = shared.config();
        Access access = new HttpAccessSetup(shared, logins, principals).access(counted);
        return new Console(
                access,
                () -> isStarted && serves.getAsBoolean(),
                this::storageHealth,
                () -> wasStarted || !access.authorization().isEnabled() ? metrics : null,
                () -> wasStarted ? pages(access) : null,
                pool,
                shared.lifecycleQueue(),
                config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
    }

    private StorageHealth storageHealth() {
        BrokerConfig config = shared.config();
        return StorageHealth.of(
                shared.stalls().directories(),
                shared.stalls().metadata(),
                config.isBroker()
                        ? config.logDirs().stream().map(Path::toAbsolutePath).toList()
                        : List.of(),
                offlineDirectories.get());
    }

    /// Made for the first visitor: most nodes never have one. On the event loop of the port.
    private @Nullable ConsolePages pages(Access access) {
        ConsolePages known = pages;
        Shown broker = shown;
        if (known != null || broker == null) {
            return known;
        }
        NodeEnvironment environment = shared.environment();
        var pool = environment.tasks().pool("console", CONSOLE_WORKERS);
        consoleWorkers = pool;
        // Handlers begin there for visitors: no client waits for them.
        var requests = environment.tasks().queue("console-requests", CONSOLE_CAPACITY);
        consoleRequests = requests;
        BrokerConfig config = shared.config();
        ConsolePages made =
                ConsoleOperations.pages(
                        broker.node().get(),
                        access.on(requests),
                        new ConsoleOperations.Means(
                                broker.dispatcher(),
                                shared.peers(),
                                config.listeners().interBroker(),
                                pool,
                                shared.lifecycleQueue(),
                                shared.network()::everySecond,
                                this::isOwnHost,
                                environment.random()),
                        config.get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
        pages = made;
        return made;
    }

    /// Whether the settings name a host as this node.
    private boolean isOwnHost(String host) {
        BrokerRegistration own =
                shared.metadata().cluster().image().broker(shared.config().nodeId());
        return host.equalsIgnoreCase(shared.config().get(OwnSettings.HTTP_HOST))
                || shared.config().get(OwnSettings.HTTP_ALLOWED_HOSTS).stream()
                        .anyMatch(host::equalsIgnoreCase)
                || (own != null
                        && own.endpoints().values().stream()
                                .anyMatch(each -> host.equalsIgnoreCase(each.host())));
    }

    @Override
    public void close() {
        close(workers);
        close(consoleWorkers);
        TaskQueue requests = consoleRequests;
        if (requests != null) {
            requests.close();
        }
    }

    private static void close(@Nullable WorkerPool pool) {
        if (pool != null) {
            pool.close(WorkerPool.OTHERS_MS_MAX);
        }
    }
}
