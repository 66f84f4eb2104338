package dev.odradek.broker.console;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.console.health.CatchUp;
import dev.odradek.broker.console.health.CertificatesPart;
import dev.odradek.broker.console.health.HealthChecks;
import dev.odradek.broker.console.health.StorageHealth;
import dev.odradek.broker.console.health.VoterHealth;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.net.NetworkGauges;
import dev.odradek.broker.net.NodeConnections;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.NodeTls;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.node.ControllerContact;
import dev.odradek.broker.node.MetadataDisk;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.repair.RepairPart;
import dev.odradek.broker.replica.IsolationPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.assembly.Authentication;
import dev.odradek.broker.telemetry.TelemetryPart;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Serves metrics, health checks and the console over HTTP, if a port is configured. The port may
/// open while the rest of the node is still being constructed, so the metrics and the console are
/// added later, as they become available.
public final class ConsolePart implements NodePart {
    private final NodeContext node;
    private final NodeNetwork network;
    private final PeerChannels controllers;
    private final MetadataDisk metadataDisk;
    private final CertificatesPart certificates;
    private final CatchUp catchUp;
    private final AnonymousSetting anonymous;
    private final AtomicReference<State> state =
            new AtomicReference<>(new State(Phase.STARTING, null, null));

    /// Null if no port is configured, or if the network cannot serve HTTP.
    private final @Nullable HttpPort port;

    private volatile ControllerChannel activeController = ControllerChannel.NONE;

    private volatile BooleanSupplier isIsolated = () -> false;

    private enum Phase {
        /// The authorizer may not be ready yet.
        STARTING,
        STARTED,
        /// Readiness checks fail, so that no new clients are sent to this node.
        SHUTTING_DOWN
    }

    /// @param broker null until the broker is built, and on a node that is only a controller
    /// @param metrics null until the node is built
    private record State(
            Phase phase, @Nullable BrokerConsole broker, @Nullable MetricsText metrics) {
        State in(Phase next) {
            return new State(next, broker, metrics);
        }
    }

    public ConsolePart(
            NodeContext node,
            NodeConnections connections,
            Authentication authentication,
            Authorization authorization,
            MetadataDisk metadataDisk,
            CertificatesPart certificates) {
        this.node = node;
        this.metadataDisk = metadataDisk;
        this.certificates = certificates;
        this.network = connections.network();
        this.controllers = connections.controllers();
        this.anonymous = new AnonymousSetting(node, authorization);
        this.catchUp =
                new CatchUp(
                        node.nodeId(),
                        node::image,
                        this::isOffline,
                        () -> VoterHealth.obstacle(node));
        if (node.config().get(OwnSettings.HTTP_PORT) >= 0 && network instanceof HttpHost host) {
            var setup = new HttpAccessSetup(node, authentication, authorization);
            this.port =
                    new HttpPort(
                            node,
                            host,
                            connections.tls().http(),
                            (workers, meters) -> pages(host, setup.access(meters), workers));
        } else {
            this.port = null;
        }
    }

    /// Returns the base URL at which a browser on this machine reaches the port.
    public static String url(BrokerConfig config, int port) {
        String host = config.get(OwnSettings.HTTP_HOST);
        return (NodeTls.httpListener(config) == null ? "http://" : "https://")
                + (host.isEmpty() ? "localhost" : host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + port;
    }

    /// Sets the source of the balancer's reports. Call before [#export].
    public void useController(ControllerChannel active) {
        activeController = active;
    }

    /// Makes readiness checks fail while the broker is isolated.
    public void useIsolation(IsolationPart isolation) {
        isIsolated = isolation::isIsolated;
    }

    /// Adds the console and the metrics of a broker. Call before [#export].
    public void addBroker(
            ReplicationPart replication,
            RepairPart repair,
            CoordinatorsPart coordinators,
            TelemetryPart telemetry,
            @Nullable LocalRegistry registry) {
        if (port != null) {
            var broker =
                    new BrokerConsole(
                            node,
                            replication,
                            repair,
                            coordinators,
                            telemetry.clients(),
                            registry,
                            controllers);
            state.updateAndGet(now -> new State(now.phase(), broker, now.metrics()));
            if (network instanceof HttpHost host) {
                host.everySecond(replication.usage()::tick);
            }
        }
    }

    /// Serves `metrics` from now on.
    public void export(Metrics metrics) {
        if (port != null) {
            BrokerConsole broker = state().broker();
            var text = broker == null ? new MetricsText(metrics, null, null) : broker.text(metrics);
            state.updateAndGet(now -> new State(now.phase(), now.broker(), text));
        }
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return port != null && node.config().isBroker()
                ? List.of((_, image) -> catchUp.onImage(image))
                : List.of();
    }

    @Override
    public void addMetrics(Metrics metrics) {
        if (port != null) {
            NetworkGauges.addHttp(metrics, network, port.meters());
        }
    }

    @Override
    public void onStarted() {
        state.updateAndGet(now -> now.in(Phase.STARTED));
        if (port != null) {
            port.onStarted();
            anonymous.logWarning();
        }
    }

    /// Called when the node begins its controlled shutdown.
    public void onLeaving() {
        state.updateAndGet(now -> now.phase() == Phase.STARTED ? now.in(Phase.SHUTTING_DOWN) : now);
    }

    private State state() {
        return Objects.requireNonNull(state.get());
    }

    private HttpPages pages(HttpHost host, Access access, WorkerPool workers) {
        return new Console(
                access,
                new HealthChecks(
                        this::unreadiness,
                        this::storageHealth,
                        this::fullDirectories,
                        certificates::expired,
                        () -> ControllerContact.isLost(node),
                        catchUp,
                        workers),
                () -> metrics(access),
                () -> console(access, host),
                new BalancerRoutes(() -> activeController, node.lifecycleQueue()),
                workers,
                node.lifecycleQueue(),
                node.config().get(NetworkSettings.CONNECTION_FAILED_AUTHENTICATION_DELAY_MS));
    }

    /// Returns null if the node has started and is an unfenced broker that is not isolated, or a
    /// controller that reaches the active controller. Otherwise returns the reason.
    private @Nullable String unreadiness() {
        Phase phase = state().phase();
        if (phase != Phase.STARTED) {
            return phase == Phase.STARTING ? "the node is starting" : "the node is shutting down";
        }
        if (!node.config().isBroker()) {
            return node.controllerId() >= 0 && !ControllerContact.isLost(node)
                    ? null
                    : "the metadata quorum has no leader";
        }
        if (isIsolated.getAsBoolean()) {
            return "the broker reaches neither a controller nor its followers";
        }
        BrokerRegistration own = node.image().broker(node.nodeId());
        return own != null && !own.fenced() ? null : "the broker is fenced";
    }

    private boolean isOffline(TopicPartition replica) {
        BrokerConsole broker = state().broker();
        return broker != null && broker.isOffline(replica);
    }

    private List<Path> fullDirectories() {
        BrokerConsole broker = state().broker();
        var full = new ArrayList<>(broker == null ? List.of() : broker.fullDirectories());
        if (!metadataDisk.isLogDirectory() && metadataDisk.volume().isFull()) {
            full.add(metadataDisk.path());
        }
        return full;
    }

    private StorageHealth storageHealth() {
        BrokerConfig config = node.config();
        BrokerConsole broker = state().broker();
        var directories =
                StorageHealth.of(
                                node.stalls().directories(),
                                node.stalls().metadata(),
                                config.isBroker()
                                        ? config.logDirs().stream()
                                                .map(Path::toAbsolutePath)
                                                .toList()
                                        : List.of(),
                                broker == null ? List.of() : broker.offlineDirectories())
                        .withDamage(broker == null ? List.of() : broker.integrity());
        return broker != null && broker.isRemoteStorageFailing()
                ? directories.withFailingRemoteStorage()
                : directories;
    }

    private @Nullable MetricsText metrics(Access access) {
        State now = state();
        boolean awaitsAuthorizer =
                now.phase() == Phase.STARTING && access.authorization().isEnabled();
        return awaitsAuthorizer ? null : now.metrics();
    }

    private @Nullable ConsolePages console(Access access, HttpHost host) {
        State now = state();
        BrokerConsole broker = now.broker();
        return now.phase() == Phase.STARTING || broker == null ? null : broker.pages(access, host);
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the console", this::closeWorkers);
    }

    private void closeWorkers() {
        if (port != null) {
            port.close();
        }
        BrokerConsole broker = state().broker();
        if (broker != null) {
            broker.close();
        }
    }
}
