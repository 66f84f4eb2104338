package dev.odradek.broker;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.ShutdownSteps;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ActiveController;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.ControllerHandlers;
import dev.odradek.broker.forward.EnvelopeHandler;
import dev.odradek.broker.forward.LeaderView;
import dev.odradek.broker.forward.PeerGauges;
import dev.odradek.broker.forward.QuorumHandlers;
import dev.odradek.broker.logging.JdkLoggerLevels;
import dev.odradek.broker.metadata.ClusterChanges;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.metrics.NodeMetrics;
import dev.odradek.broker.metadata.metrics.QuorumMetrics;
import dev.odradek.broker.metrics.text.ClientText;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.net.NetworkGauges;
import dev.odradek.broker.net.NodeNetwork;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.metrics.LogGauges;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerLogin;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.request.cluster.ApiVersionsHandler;
import dev.odradek.broker.request.cluster.DescribeClusterHandler;
import dev.odradek.broker.request.config.AlterConfigsHandler;
import dev.odradek.broker.request.config.BrokerConfigChangeHandler;
import dev.odradek.broker.request.config.DescribeConfigsHandler;
import dev.odradek.broker.request.config.IncrementalAlterConfigsHandler;
import dev.odradek.broker.request.security.DelegationTokenHandler;
import dev.odradek.broker.request.security.DescribeUserScramCredentialsHandler;
import dev.odradek.broker.request.security.LateLoginHandler;
import dev.odradek.broker.request.security.QuotaController;
import dev.odradek.broker.security.quota.ClientQuotas;
import dev.odradek.broker.security.quota.QuotaGauges;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node. Everything is built here or in the constructor of one of its parts:
///
/// | part | what it builds |
/// | --- | --- |
/// | [Server] | what both roles use: ports, connections to other nodes, settings, handlers |
/// | [ClusterMetadata] | the replica of the metadata log, and the cluster's image |
/// | [ControllerServer] | what only the role `controller` needs |
/// | [BrokerServer] | what only the role `broker` needs: logs, partitions, coordinators |
///
/// Starting and stopping are sequences of steps, each of which ends before the next begins:
///
/// ```
///   start: bind ports -> open the metadata log -> open logs -> vote, lead or follow
///          -> the controller's authorizer is ready -> a broker: register -> apply the first image -> be unfenced -> serve
///   leave: hand partitions over -> hand the quorum over
///   close: stop following -> stop serving -> close coordinators -> close logs -> close the metadata log
/// ```
final class Server {
    private static final Logger log = LoggerFactory.getLogger(Server.class);
    private static final int QUEUE_CAPACITY = 10_000;

    /// What monitoring expects of a Kafka node: that release's.
    private static final String VERSION = "4.3.2";

    private static final String COMMIT = "odradek";
    private static final long NETWORK_GRACE_MS = 2_000;

    /// At most how long the answer to a change waits for this broker to have applied it.
    private static final long SETTLE_MS_MAX = 1_000;

    private final NodeFeatures features;
    private final SharedParts shared;
    private final NodePrincipals principals;
    private final NodeLogins logins;
    private final NodeTls tls;
    private final PeerChannels controllers;
    private final ClusterMetadata metadata;
    private final NodeAuthorizer authorizer;
    private final ClientQuotas quotas;
    private final @Nullable ControllerServer controller;
    private final ControllerClient controllerClient;
    private final @Nullable BrokerServer broker;
    private final NodeConsole console;
    private final WorkerPool configValidation;
    private final LargeResponses largeResponses;
    private final long startMs;

    /// Opens everything; nothing is served and nobody is told before [#start()].
    ///
    /// @param directories of this node, checked
    /// @param onStorageLost told when the metadata directory or the last log directory can no
    ///   longer be written: the process must end, at once
    Server(
            BrokerConfig config,
            NodeEnvironment environment,
            NodeDirectories directories,
            Consumer<Throwable> onStorageLost)
            throws IOException, BindFailedException {
        this.startMs = environment.clock().wallMs();
        this.features = new NodeFeatures(config);
        var coldReads =
                ColdReads.open(
                        environment.tasks(),
                        config.logDirs().size(),
                        environment.threads(config).blockingHandlerWork(),
                        environment.clock());
        var dispatcher = new RequestDispatcher();
        String clusterId = directories.requireClusterId();
        environment.plugins().addSecurityProviders(config);
        this.principals = new NodePrincipals(config, environment, dispatcher);
        this.logins = NodeLogins.of(config, environment, clusterId, this::image, principals);
        dispatcher.authenticate(principals.authenticators(logins.clients()));
        this.tls = new NodeTls(config, environment);
        // The ports are taken first: that fails at once, and clients wait in the backlog from now
        // on.
        NodeNetwork network =
                environment
                        .network()
                        .open(
                                NodeListeners.network(config, environment.threads(config)),
                                NodeListeners.limits(config),
                                tls.by(NodeListeners.bindings(config)),
                                dispatcher,
                                coldReads,
                                environment.clock());
        Peers toBrokers = tls.peers(network, config.listeners().interBroker());
        Peers toControllers = tls.peers(network, config.listeners().controllerNames().getFirst());
        var peers = channels(toBrokers, environment.clock(), config, logins.atBrokers());
        this.controllers =
                toControllers.equals(toBrokers)
                                && Objects.equals(logins.atBrokers(), logins.atControllers())
                        ? peers
                        : channels(
                                toControllers, environment.clock(), config, logins.atControllers());
        this.metadata =
                ClusterMetadata.open(
                        config,
                        environment,
                        QuorumSetup.settings(
                                config,
                                clusterId,
                                directories.requireId(config.metadataLogDir()),
                                NodeListeners.resolved(
                                        config.listeners().advertisedController(), network)),
                        QuorumSetup.channels(config, controllers),
                        failure ->
                                onStorageLost.accept(
                                        StorageLostException.ofMetadata(
                                                config.metadataLogDir(), failure)));
        var live =
                new LiveConfig(
                        config.withProviders(System.getenv(), environment.plugins()::valueSource)
                                .judgedBy(wanted -> {
                                    tls.check(wanted);
                                    environment.plugins().check(wanted);
                                }));
        this.authorizer = new NodeAuthorizer(live, environment, metadata, network, clusterId);
        this.shared =
                new SharedParts(
                        config,
                        live,
                        environment,
                        clusterId,
                        coldReads,
                        new DirectoryStalls(config, environment),
                        network,
                        peers,
                        metadata,
                        authorizer,
                        environment.tasks().queue("broker-lifecycle", QUEUE_CAPACITY),
                        new NodeRegistrations(
                                config, network, features, clusterId, environment.randomId()));
        followSettings();
        this.configValidation = environment.tasks().pool("config-validation", 1);
        this.console = new NodeConsole(shared, logins, principals, tls, this::isServing);
        this.quotas =
                new ClientQuotas(
                        environment.clock(),
                        config,
                        NodeQuotas.asked(config, environment, clusterId));
        metadata.publisher().subscribe(quotas::onImage);
        this.controller = config.isController() ? new ControllerServer(shared, quotas) : null;
        ControllerChannel active = activeController();
        this.controllerClient = new ControllerClient(active);
        this.broker =
                config.isBroker()
                        ? new BrokerServer(
                                shared, controllerClient, directories.failed(), onStorageLost)
                        : null;
        metadata.publisher()
                .subscribe(new ClusterChanges(config.nodeId(), shared.lifecycleQueue()));
        List<RequestHandler<?, ?>> handlers =
                handlers(active, new EnvelopeHandler(dispatcher, principals::clients));
        BrokerServer own = broker;
        if (own != null) {
            console.offlineDirectories(own::offlineDirectories);
            console.broker(
                    () -> own.consoleNode(dispatcher, () -> metadata.quorum().leader().leaderId()),
                    dispatcher);
        }
        this.largeResponses =
                new LargeResponses(
                        environment.tasks(),
                        environment.threads(config).handlerWork(),
                        environment.clock());
        dispatcher.install(
                controller == null ? handlers : controller.watchBrokers(handlers),
                quotas,
                largeResponses);
    }

    /// Channels to the nodes that ask for this login, or for none.
    private static PeerChannels channels(
            Peers peers, Clock clock, BrokerConfig config, @Nullable PeerLogin login) {
        return new PeerChannels(peers, clock, config.nodeId(), login);
    }

    private void followSettings() {
        var limits = NodeListeners.limits(shared.config());
        var quotas = new ConnectionQuotas(shared.network()::limits, limits);
        metadata.publisher().subscribe(shared.live());
        metadata.publisher().subscribe(quotas);
        shared.live().onChange(changed -> quotas.settings(NodeListeners.limits(changed)));
        shared.network().slowAfterMs(shared.config().get(OwnSettings.SLOW_REQUEST_MS));
        shared.live()
                .onChange(changed ->
                        shared.network().slowAfterMs(changed.get(OwnSettings.SLOW_REQUEST_MS)));
        shared.live().onChange(tls::settings);
        shared.live().onChange(shared.environment().plugins()::settings);
    }

    /// The way to the active controller, be it on this node or on another.
    private ControllerChannel activeController() {
        BrokerConfig config = shared.config();
        return new ActiveController(
                new LeaderView(
                        config.nodeId(),
                        config.listeners().controllerNames().getFirst(),
                        metadata.quorum()::leader,
                        metadata.quorum()::leaderEndpoints),
                ownController(),
                controllers,
                shared.network().peers().controlLoop(),
                shared.environment().clock(),
                config.get(NodeSettings.BROKER_SESSION_TIMEOUT_MS));
    }

    /// The controller within this process, as brokers and their clients reach it.
    private ControllerChannel ownController() {
        if (controller == null) {
            return ControllerChannel.NONE;
        }
        ControllerChannel own = controller.channel();
        return authorizer.guard(quotas.areAsked() ? new QuotaController(own, quotas) : own);
    }

    /// One handler for each request that the node serves. What it advertises and counts is derived
    /// from this list.
    private List<RequestHandler<?, ?>> handlers(
            ControllerChannel active, EnvelopeHandler envelopes) {
        LiveConfig live = shared.live();
        var cluster = metadata.cluster();
        var quorum = metadata.quorum();
        var settled =
                ControllerChannel.settled(
                        active,
                        metadata::appliedAllCommitted,
                        shared.lifecycleQueue(),
                        SETTLE_MS_MAX);
        var loggers = new JdkLoggerLevels();
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        if (broker != null) {
            handlers.addAll(broker.handlers());
        }
        handlers.add(envelopes);
        handlers.addAll(QuorumHandlers.of(quorum.requests(), active));
        handlers.addAll(LateLoginHandler.all());
        handlers.addAll(authorizer.handlers());
        handlers.add(new DescribeConfigsHandler(live::current, cluster::image, loggers));
        handlers.add(
                new BrokerConfigChangeHandler<>(
                        new AlterConfigsHandler(live::current, cluster::image, settled),
                        configValidation));
        handlers.add(
                new BrokerConfigChangeHandler<>(
                        new IncrementalAlterConfigsHandler(
                                live::current, cluster::image, loggers, settled),
                        configValidation));
        handlers.addAll(DelegationTokenHandler.all(settled));
        handlers.addAll(ControllerHandlers.of(handlers, settled, active));
        handlers.add(new DescribeUserScramCredentialsHandler(cluster::image));
        handlers.add(
                new DescribeClusterHandler(
                        shared.clusterId(), cluster::image, () -> quorum.leader().leaderId()));
        handlers.add(
                new ApiVersionsHandler(
                        handlers, () -> features.view(cluster.image(), quorum::kraftVersion)));
        return authorizer.authorization().guard(handlers);
    }

    /// Joins the cluster and serves. Completes when clients are served, and for a controller alone
    /// when it takes part in the quorum; exceptionally with a [StartFailedException] when that is
    /// not to be.
    CompletableFuture<Void> start() {
        return join().thenRun(console::started);
    }

    private CompletableFuture<Void> join() {
        shared.stalls().start();
        metadata.start();
        CompletableFuture<Void> controllers = authorizer.open(ListenerRole.CONTROLLER);
        if (controller != null) {
            controller.start(controllerClient);
        }
        BrokerServer own = broker;
        if (own == null) {
            return controllers;
        }
        // What clients ask of the broker may reach the controller's authorizer.
        if (controllers.state() == Future.State.SUCCESS) {
            return own.start();
        }
        var deadlines = new StepDeadlines(shared.lifecycleQueue(), shared.environment().clock());
        long startMs = shared.config().get(NodeSettings.SERVER_MAX_STARTUP_TIME_MS);
        return deadlines
                .orFail(
                        NodeAuthorizer.READY,
                        NodeAuthorizer.NEEDS,
                        controllers,
                        deadlines.within(startMs))
                .thenComposeAsync(_ -> own.start(), shared.lifecycleQueue()::execute);
    }

    /// What the node tells of itself, to classes of the user's as well.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when one of them cannot be
    ///   used
    Metrics metrics() {
        var metrics = new Metrics(this::addTo);
        console.metrics(
                broker == null
                        ? new MetricsText(metrics, null, null)
                        : new MetricsText(
                                metrics,
                                broker.clusterText(),
                                new ClientText(broker.clientMetrics()::forEach)));
        NodeEnvironment environment = shared.environment();
        environment
                .plugins()
                .report(
                        new ReportedNode(
                                shared.clusterId(),
                                metrics,
                                environment.clock(),
                                shared.lifecycleQueue(),
                                environment.tasks()),
                        shared.config());
        return metrics;
    }

    private void addTo(Metrics metrics) {
        Clock clock = shared.environment().clock();
        BrokerConfig config = shared.config();
        MetadataQuorum quorum = metadata.quorum();
        var node = new NodeMetrics(metrics, this::image, clock);
        node.addVersion(config.nodeId(), VERSION, COMMIT, startMs);
        node.addFeatures(features.supported(), quorum::kraftVersion);
        node.addMetadata(
                () -> quorum.leader().leaderId(),
                quorum::ignoresStaticVoters,
                metadata.publisher(),
                metadata.follower(),
                metadata.load());
        QuorumMetrics.add(metrics, quorum, clock);
        if (controller != null) {
            node.addRole("ControllerServer", shared.clusterId());
            controller.addTo(metrics);
        }
        NetworkGauges.add(metrics, shared.network(), shared.config());
        console.addTo(metrics);
        QuotaGauges.add(metrics, quotas, clock);
        PeerGauges.add(metrics, config, controllers, shared.peers());
        LogGauges.addStalls(metrics, shared.stalls().directories());
        LogGauges.addMetadata(metrics, metadata.log(), shared.environment().flushes());
        if (broker != null) {
            node.addRole("KafkaServer", shared.clusterId());
            broker.addTo(metrics);
        }
    }

    /// Whether the cluster counts on this node.
    private boolean isServing() {
        int id = shared.config().nodeId();
        BrokerRegistration own = image().broker(id);
        return shared.config().isBroker()
                ? own != null && !own.fenced()
                : metadata.quorum().leader().leaderId() >= 0;
    }

    /// The cluster as this node knows it.
    ClusterImage image() {
        return metadata.cluster().image();
    }

    /// Completes when this node has applied an image that fulfils `condition`; exceptionally when
    /// it stops before.
    CompletableFuture<Void> shows(Predicate<ClusterImage> condition) {
        return metadata.publisher().shows(condition);
    }

    /// Has the active controller create topics; completes with its answer.
    CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        var answer = new CompletableFuture<CreateTopicsResponse>();
        controllerClient.createTopics(request, answer::complete);
        return answer;
    }

    /// The partitions with a replica here; none where the node is no broker.
    Collection<Partition> partitions() {
        return broker == null ? List.of() : broker.partitions();
    }

    /// What the cluster keeps for share groups; null where the node is no broker.
    @Nullable ShareStates shareStates() {
        return broker == null ? null : broker.shareStates();
    }

    /// The address of the first listener for clients, as `host:port`; that of the first listener
    /// for controllers where the node is no broker.
    String clientAddress() {
        var listeners = shared.config().listeners();
        List<Listener> advertised =
                broker == null ? listeners.advertisedController() : listeners.advertisedBroker();
        Listener first = NodeListeners.resolved(advertised, shared.network()).getFirst();
        String host = String.valueOf(first.host());
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + first.port();
    }

    /// The port that a listener is bound to.
    int port(String listener) {
        return shared.network().port(listener);
    }

    /// Hands over what others can do as well: its partitions first, which takes a controller, then
    /// the quorum if it leads that. Completes when the node may be closed, which it may be sooner,
    /// too: others then find out for themselves.
    CompletableFuture<Void> leave() {
        console.leaving();
        CompletableFuture<Void> partitions =
                broker == null ? CompletableFuture.completedFuture(null) : broker.leave();
        return shared.stalls()
                .unlessMetadataStalls(
                        partitions.thenCompose(_ -> metadata.quorum().resignGracefully()));
    }

    /// Ends everything in good order: what was acknowledged is on disk and marked as cleanly left.
    /// Also after a start that failed. Whatever waits for a stalled directory is left behind. Not
    /// called on a queue of the node.
    void close() {
        try (var steps = new ShutdownSteps(shared.environment().tasks())) {
            close(steps);
        }
    }

    private void close(ShutdownSteps steps) {
        List<DiskActivity> all = shared.stalls().directories();
        List<DiskActivity> ofMetadata = List.of(shared.stalls().metadata());
        steps.run("the metadata thread", all, metadata::stopFollowing);
        if (broker != null) {
            broker.stopReplicating();
        }
        shared.peers().close();
        controllers.close();
        steps.run("the network", all, () -> shared.network().close(NETWORK_GRACE_MS));
        steps.run("the console", all, console::close);
        largeResponses.close();
        configValidation.close(WorkerPool.OTHERS_MS_MAX);
        authorizer.close();
        quotas.close();
        tls.close();
        steps.run("the cold reads", all, shared.coldReads()::close);
        shared.lifecycleQueue().close();
        if (broker != null) {
            broker.close(steps);
        }
        steps.run("the metadata log", ofMetadata, this::closeMetadata);
        if (controller != null) {
            steps.run("the controller", ofMetadata, controller::close);
        }
        // Last, since a login may wait for a KDC that does not answer.
        logins.close();
        principals.close();
        shared.environment().plugins().close();
        steps.run("the open files", all, shared.environment().handles()::close);
        shared.stalls().close(steps);
    }

    private void closeMetadata() {
        try {
            metadata.close();
        } catch (IOException e) {
            log.error("Closing the metadata log failed: {}", e.toString());
        }
    }
}
