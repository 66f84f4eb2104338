package dev.odradek.broker;

import dev.odradek.base.net.Peers;
import dev.odradek.broker.balancer.OrderedMovesPart;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.RegistryListener;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.console.ConsolePart;
import dev.odradek.broker.coordinator.StreamsGroupSupport.StreamsPlugins;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.load.LoadPart;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.FencedBrokerDisconnector;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.net.DynamicListeners;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeParts;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.registry.RegistryPart;
import dev.odradek.broker.repair.RepairPart;
import dev.odradek.broker.replica.HandoverPart;
import dev.odradek.broker.replica.IsolationPart;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.replica.SlowFollowerPart;
import dev.odradek.broker.replica.local.LogsPart;
import dev.odradek.broker.replica.slow.SlownessPart;
import dev.odradek.broker.request.cluster.TopicHandlers;
import dev.odradek.broker.request.group.GroupHandlers;
import dev.odradek.broker.request.log.LogHandlers;
import dev.odradek.broker.request.produce.ProduceHandlers;
import dev.odradek.broker.request.security.AuthorizerPart;
import dev.odradek.broker.request.security.BrokerSecurityHandlers;
import dev.odradek.broker.request.share.ShareHandlers;
import dev.odradek.broker.request.transaction.TransactionHandlers;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.share.ShareDeliveryPart;
import dev.odradek.broker.telemetry.TelemetryPart;
import dev.odradek.broker.tier.TierPart;
import dev.odradek.broker.tier.TierServices;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ClusterImage;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `broker` role of a node. Defines the order of the broker's components (see [NodePart]), and
/// the steps by which the broker joins and leaves the cluster.
final class BrokerServer {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);

    private static final long CONTROLLED_SHUTDOWN_TIMEOUT_MS = 30_000;

    /// How long connections wait in the accept backlog of a starting broker before they are closed.
    /// Without a controller quorum, startup never completes, so closing them lets the clients try
    /// other brokers.
    private static final long BACKLOG_MS = 3_000;

    /// How long a starting broker waits for its stored `listeners` to be applied, which may depend
    /// on DNS or a KDC.
    private static final long STORED_LISTENERS_MS = 10_000;

    private final NodeContext node;
    private final DynamicListeners listeners;
    private final AuthorizerPart authorizer;
    private final StepDeadlines deadlines;
    private final LogsPart logs;
    private final MembershipPart membership;
    private final ReplicationPart replication;
    private final HandoverPart handovers;
    private final RepairPart repair;
    private final CoordinatorsPart coordinators;
    private final IsolationPart isolation;
    private final TelemetryPart telemetry;
    private final @Nullable RegistryPart registry;
    private final NodeParts parts;

    /// Opens the logs. Nothing is served or sent before [#start] is called.
    ///
    /// @param unusable the log directories that cannot be used, with the reason for each
    BrokerServer(
            NodeContext node,
            DynamicListeners listeners,
            Peers peers,
            ControllerClient controller,
            AuthorizerPart authorizer,
            Plugins plugins,
            Map<Path, String> unusable) {
        this.node = node;
        this.listeners = listeners;
        this.authorizer = authorizer;
        this.deadlines = new StepDeadlines(node.lifecycleQueue(), node.clock());
        node.lifecycleQueue()
                .schedule(
                        BACKLOG_MS, () -> node.listeners().rejectConnections(ListenerRole.BROKER));
        Authorization authorization = authorizer.authorization();
        var policies =
                new CoordinatorsPart.GroupPolicies(
                        authorization::describable,
                        authorization::creatable,
                        new StreamsPlugins(
                                plugins.taskAssignors(node.config()),
                                plugins.topologyDescriptions(node.config())),
                        plugins.shareAssignor(node.config()),
                        name -> plugins.assignor(node.config(), name));

        // These parts are created first, because the others depend on them.
        this.logs = new LogsPart(node, unusable);
        this.membership = new MembershipPart(node, controller, logs.directories());
        listeners.onAdvertisedChange(membership.lifecycle()::listenersChanged);
        TierServices tier =
                node.config().get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)
                        ? new TierServices(node, plugins.tierBackends(), controller)
                        : null;
        this.replication =
                new ReplicationPart(
                        node, logs, membership, tier == null ? RemoteTier.NONE : tier.remote());
        var moves = new OrderedMovesPart(node, membership.lifecycle(), logs.directories());
        this.handovers = new HandoverPart(node, membership, replication);
        this.repair = new RepairPart(node, replication);
        this.coordinators = new CoordinatorsPart(node, membership, replication, policies);
        this.isolation = new IsolationPart(node, replication, peers, coordinators::onDoubt);
        var io =
                new PartitionIoPart(
                        node, replication, name -> plugins.replicaSelector(node.config(), name));
        var shares =
                new ShareDeliveryPart(
                        node, replication, io, controller, coordinators.shareStates());
        this.telemetry = new TelemetryPart(node, plugins::metricsReceivers);
        this.registry =
                RegistryListener.of(node.config()) == null
                        ? null
                        : new RegistryPart(
                                node, controller, plugins.schemaFormats(node.environment().disk()));
        var produce =
                new ProduceHandlers(
                        node,
                        replication,
                        io,
                        coordinators,
                        registry == null ? null : registry.validator());

        // Parts apply each metadata image, and close, in this order.
        this.parts =
                NodeParts.of(
                        logs,
                        replication,
                        moves,
                        shares, // Writes to the share coordinator, so it closes first.
                        coordinators, // Load the partitions that replication has applied.
                        membership,
                        handovers,
                        isolation,
                        new SlowFollowerPart(replication),
                        repair,
                        io,
                        new SlownessPart(node, membership, replication),
                        tier == null
                                ? NodeParts.of()
                                : new TierPart(node, tier, membership, replication),
                        telemetry,
                        registry == null ? NodeParts.of() : registry,
                        new LoadPart(node, membership, replication),
                        NodePart.subscribing(
                                new FencedBrokerDisconnector(
                                        node.interBrokerListener(),
                                        node.metadata().publisher(),
                                        node.peers())),
                        produce,
                        new LogHandlers(node, replication, io, authorization),
                        new TopicHandlers(node, coordinators.topicCreation(), isolation),
                        new GroupHandlers(node, coordinators),
                        new TransactionHandlers(
                                node, replication, coordinators, produce.verifier()),
                        new ShareHandlers(node, replication, coordinators, shares, authorization),
                        new BrokerSecurityHandlers(node, io));
    }

    NodeParts parts() {
        return parts;
    }

    /// @param vitals the parts that report problems on a node of any role
    void registerWith(ConsolePart console, NodePart vitals) {
        replication.usage().useParts(NodeParts.of(vitals, parts));
        console.useIsolation(isolation);
        console.addBroker(
                replication,
                repair,
                coordinators,
                telemetry,
                registry == null ? null : registry.forConsole());
    }

    /// Joins the cluster: registers, catches up with the metadata, waits to be unfenced, and then
    /// serves clients. Until then, connections wait in the accept backlog, because clients would
    /// otherwise receive metadata in which this broker is missing.
    ///
    /// The future completes when clients are served, or exceptionally with a
    /// [dev.odradek.broker.node.StartFailedException].
    ///
    /// @param firstImage fails if the node refuses to join, which keeps this broker fenced
    CompletableFuture<Void> start(CompletableFuture<ClusterImage> firstImage) {
        BrokerConfig config = node.config();
        long startMs = config.get(NodeSettings.SERVER_MAX_STARTUP_TIME_MS);
        long registrationMs = config.get(NodeSettings.INITIAL_BROKER_REGISTRATION_TIMEOUT_MS);
        StepDeadlines.Deadline start = deadlines.within(startMs);
        StepDeadlines.Deadline registration = deadlines.within(Math.min(registrationMs, startMs));
        BrokerLifecycle lifecycle = membership.lifecycle();
        ClusterMetadata metadata = node.metadata();
        MetadataPublisher publisher = metadata.publisher();
        // With very many partitions, this broker may become the leader of some of them only in a
        // later metadata image than the one that unfences it.
        CompletableFuture<Void> isLeading =
                publisher.whenImageMatches(
                        image -> membership.isUnfenced(image) && replication.allHaveLeaders());
        CompletableFuture<Void> open =
                isLeading.thenCompose(_ -> authorizer.open(ListenerRole.BROKER));
        return deadlines
                .orFail("register with the controller", lifecycle.register(), registration)
                .thenCompose(epoch -> catchUp(firstImage, epoch, start))
                .thenCompose(_ -> applyStoredListeners())
                .thenCompose(_ ->
                        deadlines.orFail(
                                "be unfenced by the controller", lifecycle.becomeReady(), start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "become the leader of its partitions",
                                publisher.whenImageMatches(membership::isUnfenced),
                                start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "become the leader of its partitions",
                                metadata.appliedAllCommitted(),
                                start))
                .thenCompose(_ -> {
                    isLeading.complete(null);
                    return open.isDone()
                            ? open
                            : deadlines.orFail(
                                    AuthorizerPart.READY, AuthorizerPart.NEEDS, open, start);
                });
    }

    /// Applies the cluster metadata up to this broker's registration.
    private CompletableFuture<Void> catchUp(
            CompletableFuture<ClusterImage> firstImage,
            long brokerEpoch,
            StepDeadlines.Deadline deadline) {
        logs.directories().recordBrokerEpoch(brokerEpoch);
        MetadataPublisher publisher = node.metadata().publisher();
        return deadlines
                .orFail("load the cluster metadata", firstImage, deadline)
                .thenCompose(first -> {
                    replication.onFirstImage(first);
                    return deadlines.orFail(
                            "catch up with the cluster metadata up to its own registration",
                            publisher.whenApplied(brokerEpoch),
                            deadline);
                });
    }

    private CompletableFuture<Void> applyStoredListeners() {
        CompletableFuture<Void> applied = listeners.applied();
        if (!applied.isDone()) {
            applied =
                    deadlines.orContinue(
                            applied,
                            STORED_LISTENERS_MS,
                            () ->
                                    log.warn(
                                            "The dynamic update of listeners was not"
                                                    + " applied within {} ms. Serving the listeners"
                                                    + " of the properties file until it is",
                                            STORED_LISTENERS_MS));
        }
        return applied.thenRun(listeners::endStartup);
    }

    BrokerMeters meters() {
        return replication.meters();
    }

    PartitionLookup lookup() {
        return replication.lookup();
    }

    /// Returns the partitions with a replica on this broker. May be called on any thread.
    Collection<Partition> partitions() {
        return replication.partitions().all();
    }

    /// Returns null unless `odradek.registry.listener` is set.
    @Nullable RegistryPart registry() {
        return registry;
    }

    /// The client of the share coordinators.
    ShareStates shareStates() {
        return coordinators.shareStates();
    }

    boolean hasRequestedShutdown() {
        return membership.lifecycle().hasRequestedShutdown();
    }

    /// Moves partition leadership to other brokers if controlled shutdown is enabled. The future
    /// completes when the node may stop.
    CompletableFuture<Void> controlledShutdown() {
        if (!node.config().get(NodeSettings.CONTROLLED_SHUTDOWN_ENABLE)) {
            return CompletableFuture.completedFuture(null);
        }
        return deadlines.orContinue(
                handovers.prepareShutdown().thenCompose(_ -> membership.lifecycle().shutDown()),
                CONTROLLED_SHUTDOWN_TIMEOUT_MS,
                () ->
                        log.warn(
                                "Controlled shutdown timed out waiting for the controller;"
                                        + " shutting down anyway"));
    }

    /// Closes the parts, and then the logs, so that everything that the parts wrote is flushed.
    void close(NodePart.Shutdown shutdown) {
        parts.close(shutdown);
        logs.closeLogs(membership.brokerEpoch());
    }
}
