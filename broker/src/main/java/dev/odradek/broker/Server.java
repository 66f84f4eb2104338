package dev.odradek.broker;

import dev.odradek.base.disk.ShutdownSteps;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.console.ConsolePart;
import dev.odradek.broker.console.HttpAccessSetup;
import dev.odradek.broker.console.health.CertificatesPart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.logging.JdkLoggerLevels;
import dev.odradek.broker.metadata.LeaderlessLogger;
import dev.odradek.broker.metadata.MetadataChangeLogger;
import dev.odradek.broker.net.HttpHost;
import dev.odradek.broker.net.HttpMeters;
import dev.odradek.broker.net.NodeConnections;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.node.AdvertisedListeners;
import dev.odradek.broker.node.AuditPart;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.ControllerContact;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeParts;
import dev.odradek.broker.node.StartFailedException;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.registry.RegistryPart;
import dev.odradek.broker.request.cluster.ClusterHandlers;
import dev.odradek.broker.request.cluster.DispatchPart;
import dev.odradek.broker.request.config.ConfigHandlers;
import dev.odradek.broker.request.legacy.LegacyPart;
import dev.odradek.broker.request.security.AuthorizerPart;
import dev.odradek.broker.request.security.CredentialHandlers;
import dev.odradek.broker.request.security.QuotasPart;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ZkMigration;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A node: the order in which its [parts][NodePart] are built, apply metadata, start and close.
///
/// | class | lists or opens |
/// | --- | --- |
/// | [NodeCore] | the services that all parts use: network, metadata, settings |
/// | [Server] | the parts that every node has |
/// | [ControllerServer] | the controller, if the node has that role |
/// | [BrokerServer] | the parts of a broker, if the node has that role |
///
/// Startup and shutdown are sequences of steps, each of which completes before the next begins:
///
/// ```
///   start:    bind ports -> open the metadata log -> open logs -> vote, lead or follow
///             -> the controller's authorizer is ready
///             -> on a broker: register -> apply the first image -> be unfenced -> serve
///   shutdown: hand over partition leaderships -> resign as quorum leader
///   close:    stop following -> stop serving -> close coordinators -> close logs
///             -> close the metadata log
/// ```
final class Server {
    private final Plugins plugins;
    private final NodeCore core;
    private final NodeContext node;
    private final AuthorizerPart authorizer;
    private final ConsolePart console;
    private final @Nullable ControllerServer controller;
    private final ControllerClient controllerClient;
    private final @Nullable BrokerServer broker;

    /// The parts that a node of any role has.
    private final NodeParts common;

    /// The common parts, followed by those of the node's roles.
    private final NodeParts all;

    /// Opens the node. Nothing is served or sent before [#start()] is called. If opening fails, the
    /// ports are released.
    ///
    /// @param plugins closed with the node
    /// @param directories the verified directories of this node
    /// @param onStorageLost called when the metadata directory or the last log directory can no
    ///   longer be written; the process must exit immediately
    static Server open(
            BrokerConfig config,
            NodeEnvironment environment,
            NodeNetwork.Opener network,
            Plugins plugins,
            NodeDirectories directories,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        List<NodeNetwork> bound = new ArrayList<>();
        NodeNetwork.Opener tracked =
                (settings, limits, listeners, dispatcher, coldReads, clock) -> {
                    bound.add(
                            network.open(
                                    settings, limits, listeners, dispatcher, coldReads, clock));
                    return bound.getLast();
                };
        try {
            return new Server(config, environment, tracked, plugins, directories, onStorageLost);
        } catch (IOException | RuntimeException | LinkageError e) {
            bound.forEach(NodeNetwork::close);
            throw e;
        }
    }

    private Server(
            BrokerConfig config,
            NodeEnvironment environment,
            NodeNetwork.Opener network,
            Plugins plugins,
            NodeDirectories directories,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        this.plugins = plugins;
        this.core = new NodeCore(config, environment, network, plugins, directories, onStorageLost);
        this.node = core.context();
        this.authorizer = new AuthorizerPart(node, plugins);
        var certificates =
                new CertificatesPart(core.connections().listeners()::certificateEnds, node.clock());
        var vitals = NodeParts.of(core.metadataDisk(), certificates);
        this.console =
                new ConsolePart(
                        node,
                        core.connections(),
                        core.authentication(),
                        authorizer.authorization(),
                        core.metadataDisk(),
                        certificates);
        var quotas = new QuotasPart(node, authorizer.authorization(), plugins);
        this.controller =
                config.isController() ? new ControllerServer(node, quotas.quotas(), plugins) : null;
        ControllerChannels channels =
                core.controllerChannels(
                        controller == null
                                ? ControllerChannel.NONE
                                : authorizer.guard(
                                        quotas.guard(authorizer.limit(controller.channel()))));
        var audit = new AuditPart(node, config.get(OwnSettings.AUDIT_LOG_ENABLE));
        this.controllerClient = new ControllerClient(channels.active(), audit.log());
        console.useController(channels.active());
        this.broker =
                config.isBroker()
                        ? new BrokerServer(
                                node,
                                core.connections().listeners(),
                                core.connections().network().peers(),
                                controllerClient,
                                authorizer,
                                plugins,
                                directories.failed())
                        : null;
        if (broker != null) {
            broker.registerWith(console, vitals);
            serveRegistry(broker.registry());
        }
        var legacy =
                broker == null
                        ? new LegacyPart(node, null, null)
                        : new LegacyPart(node, broker.lookup(), broker.meters());
        core.onRepeatedNonce(legacy::recordRepeatedNonce);
        var dispatch =
                new DispatchPart(
                        node, channels, config.get(OwnSettings.LEGACY_REQUESTS) ? legacy : null);

        // Parts apply each metadata image, and close, in this order.
        this.common =
                NodeParts.of(
                        console,
                        vitals,
                        audit,
                        dispatch,
                        legacy,
                        new ConfigHandlers(
                                node,
                                channels,
                                core.configBarrier(),
                                new JdkLoggerLevels(),
                                plugins.taskAssignors(config).getFirst().name()),
                        authorizer,
                        core.settings(), // Early, so that later parts see the image's configs.
                        quotas,
                        new ClusterHandlers(
                                node, channels, core.authentication().principals(), vitals),
                        new CredentialHandlers(node, channels));
        this.all =
                NodeParts.of(
                        common,
                        controller == null ? NodeParts.of() : controller,
                        broker == null ? NodeParts.of() : broker.parts(),
                        NodePart.subscribing(
                                new MetadataChangeLogger(node.nodeId(), node.lifecycleQueue()),
                                new LeaderlessLogger(node.nodeId())));
        connect(dispatch, quotas, audit);
    }

    private void serveRegistry(@Nullable RegistryPart registry) {
        if (registry != null && core.connections().network() instanceof HttpHost host) {
            var access =
                    new HttpAccessSetup(node, core.authentication(), authorizer.authorization());
            registry.serveOn(
                    host,
                    core.connections().tls().http(),
                    access.authenticator(new HttpMeters(node.clock())),
                    authorizer.authorization());
        }
    }

    /// Connects the parts to the metadata and to the listeners.
    private void connect(DispatchPart dispatch, QuotasPart quotas, AuditPart audit) {
        all.subscribers().forEach(node.metadata().publisher()::subscribe);
        List<RequestHandler<?, ?>> handlers =
                audit.watch(authorizer.authorization().guard(dispatch.complete(all.handlers())));
        if (controller != null) {
            handlers = controller.watchBrokers(handlers, core.connections().network().peers());
        }
        dispatch.install(handlers, quotas.quotas());
    }

    /// Joins the cluster and starts serving. Completes when clients are served or, on a
    /// controller-only node, when it takes part in the quorum. Fails with a [StartFailedException].
    CompletableFuture<Void> start() {
        CompletableFuture<ClusterImage> firstImage =
                node.metadata().publisher().first().thenApply(Server::requireNoMigration);
        CompletableFuture<Void> started = join(firstImage).thenRun(all::onStarted);
        // Joining may be waiting for something else, such as the registration.
        var _ =
                firstImage.handle(
                        (_, failure) -> failure != null && started.completeExceptionally(failure));
        return started;
    }

    /// A new node has no metadata to check before it joins, and learns of a migration only here.
    private static ClusterImage requireNoMigration(ClusterImage image) {
        if (ZkMigration.isInProgress(image)) {
            throw new StartFailedException("Cannot join this cluster: " + ZkMigration.UNFINISHED);
        }
        return image;
    }

    private CompletableFuture<Void> join(CompletableFuture<ClusterImage> firstImage) {
        node.stalls().start();
        node.metadata().start();
        CompletableFuture<Void> controllers = authorizer.open(ListenerRole.CONTROLLER);
        if (controller != null) {
            controller.start(controllerClient);
        }
        BrokerServer localBroker = broker;
        if (localBroker == null) {
            return controllers;
        }
        // The broker starts only after the controller's authorizer is ready, because requests to
        // the broker may reach that authorizer.
        if (controllers.state() == Future.State.SUCCESS) {
            return localBroker.start(firstImage);
        }
        var deadlines = new StepDeadlines(node.lifecycleQueue(), node.clock());
        long startMs = node.config().get(NodeSettings.SERVER_MAX_STARTUP_TIME_MS);
        return deadlines
                .orFail(
                        AuthorizerPart.READY,
                        AuthorizerPart.NEEDS,
                        controllers,
                        deadlines.within(startMs))
                .thenComposeAsync(
                        _ -> localBroker.start(firstImage), node.lifecycleQueue()::execute);
    }

    /// Creates the node's metrics, and passes them to the HTTP port and to custom reporters.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if a reporter cannot be
    ///   used
    Metrics metrics() {
        var metrics = new Metrics(this::addMetrics);
        console.export(metrics);
        plugins.report(
                new ReportedNode(
                        node.clusterId(),
                        metrics,
                        node.clock(),
                        node.lifecycleQueue(),
                        node.tasks()),
                node.config());
        return metrics;
    }

    private void addMetrics(Metrics metrics) {
        core.addMetrics(metrics);
        all.addMetrics(metrics);
    }

    /// See [ControllerContact#isLost].
    boolean hasLostController() {
        return ControllerContact.isLost(node);
    }

    /// Whether this node is the only voter of its quorum.
    boolean isSoleVoter() {
        return node.metadata().isSoleVoter();
    }

    /// See [EmbeddedNode#voters].
    VoterSet voters() {
        return node.metadata().quorum().voters();
    }

    /// Returns the last metadata image that this node has applied.
    ClusterImage image() {
        return node.image();
    }

    /// Completes when this node has applied a metadata image that satisfies `condition`, or
    /// exceptionally if the node stops first.
    CompletableFuture<Void> awaitImage(Predicate<ClusterImage> condition) {
        return node.metadata().publisher().whenImageMatches(condition);
    }

    /// Sends a request to the active controller; completes with its response.
    CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        var response = new CompletableFuture<CreateTopicsResponse>();
        controllerClient.createTopics(request, response::complete);
        return response;
    }

    /// Returns the partitions with a replica on this node; empty if the node is not a broker.
    Collection<Partition> partitions() {
        return broker == null ? List.of() : broker.partitions();
    }

    /// The client of the share coordinators; null if the node is not a broker.
    @Nullable ShareStates shareStates() {
        return broker == null ? null : broker.shareStates();
    }

    /// See [EmbeddedNode#hasRequestedShutdown].
    boolean hasRequestedShutdown() {
        return broker != null && broker.hasRequestedShutdown();
    }

    /// See [EmbeddedNode#registry].
    @Nullable RegistryPart registry() {
        return broker == null ? null : broker.registry();
    }

    /// The state of the balancer; null if the node is not a controller.
    @Nullable BalancerStatus balancerStatus() {
        return controller == null ? null : controller.balancerStatus();
    }

    /// See [EmbeddedNode#unsupportedApis].
    Set<ApiKey> unsupportedApis() {
        Set<ApiKey> apis = core.connections().controllers().unsupportedApis();
        apis.addAll(core.connections().brokers().unsupportedApis());
        return apis;
    }

    /// Returns the first advertised client listener as `host:port`, or the first controller
    /// listener if the node is not a broker.
    String clientAddress() {
        List<Listener> advertised =
                broker == null
                        ? node.config().listeners().advertisedController()
                        : core.connections().listeners().advertised();
        return AdvertisedListeners.resolve(advertised, node.listeners()).getFirst().address();
    }

    /// Returns the listeners that were bound at startup, unless a dynamic config has removed them.
    List<Listener> initialListeners() {
        List<Listener> current = node.live().current().servedListeners();
        return node.config().servedListeners().stream().filter(current::contains).toList();
    }

    /// Returns the port that a listener is bound to.
    int port(String listener) {
        return node.listeners().port(listener);
    }

    /// Performs a controlled shutdown. First moves partition leadership to other brokers, which
    /// requires a controller, and then resigns if this node leads the metadata quorum.
    ///
    /// The future completes when the node may be closed. The node may also be closed sooner, but
    /// other nodes then have to detect its absence.
    CompletableFuture<Void> controlledShutdown() {
        console.onLeaving();
        CompletableFuture<Void> partitions =
                broker == null
                        ? CompletableFuture.completedFuture(null)
                        : broker.controlledShutdown();
        return node.stalls()
                .unlessMetadataStalls(
                        partitions.thenCompose(_ -> node.metadata().quorum().resignGracefully()));
    }

    /// Closes the node, including after a failed startup. Acknowledged records are flushed, and the
    /// shutdown is marked as clean. Steps that wait for a stalled directory are abandoned. Must not
    /// be called on one of the node's queues.
    void close() {
        try (var steps = new ShutdownSteps(node.tasks())) {
            close(steps);
        }
    }

    private void close(ShutdownSteps steps) {
        DirectoryStalls stalls = node.stalls();
        NodePart.Shutdown anyDisk = (what, step) -> steps.run(what, stalls.directories(), step);
        NodePart.Shutdown metadataDisk =
                (what, step) -> steps.run(what, List.of(stalls.metadata()), step);
        NodeConnections connections = core.connections();

        anyDisk.step("the metadata thread", node.metadata()::stopFollowing);
        all.stop();
        connections.closeChannels();
        anyDisk.step("the network", connections::closeNetwork);

        common.close(anyDisk);
        connections.tls().close();
        anyDisk.step("the disk reader threads", node.coldReads()::close);
        node.lifecycleQueue().close();
        if (broker != null) {
            broker.close(anyDisk);
        }
        metadataDisk.step("the metadata log", core::closeMetadata);
        if (controller != null) {
            controller.close(metadataDisk);
        }

        // Authentication is closed after the logs, because closing it may block on an unresponsive
        // KDC.
        core.authentication().close();
        connections.clients().close();
        connections.listeners().close();
        plugins.close();
        anyDisk.step("the open files", node.environment().handles()::close);
        stalls.close(steps);
    }
}
