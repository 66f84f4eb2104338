package dev.odradek.broker;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.console.ConsolePart;
import dev.odradek.broker.coordinator.cluster.CoordinatorsPart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.FencedBrokers;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeParts;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.replica.local.LogsPart;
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
import dev.odradek.groups.sharestate.ShareStates;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role `broker` of a node: the order of its parts, and the steps by which it joins and leaves
/// the cluster.
final class BrokerServer {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);

    private static final long CONTROLLED_SHUTDOWN_MS_MAX = 30_000;

    /// How long clients wait for a broker that is starting. Without a majority of the controllers
    /// the start never ends, and they have other brokers to try.
    private static final long BACKLOG_MS = 3_000;

    private final NodeContext node;
    private final AuthorizerPart authorizer;
    private final StepDeadlines deadlines;
    private final LogsPart logs;
    private final MembershipPart membership;
    private final ReplicationPart replication;
    private final CoordinatorsPart coordinators;
    private final TelemetryPart telemetry;
    private final NodeParts parts;

    /// Opens the logs. Nothing is served or sent before [#start()].
    ///
    /// @param unusable log directories that cannot be used, with the reason
    BrokerServer(
            NodeContext node,
            ControllerClient controller,
            AuthorizerPart authorizer,
            Plugins plugins,
            Map<Path, String> unusable) {
        this.node = node;
        this.authorizer = authorizer;
        this.deadlines = new StepDeadlines(node.lifecycleQueue(), node.clock());
        node.lifecycleQueue()
                .schedule(BACKLOG_MS, () -> node.listeners().turnAway(ListenerRole.BROKER));
        Authorization authorization = authorizer.authorization();
        var policies =
                new CoordinatorsPart.GroupPolicies(
                        authorization::describable,
                        authorization::creatable,
                        name -> plugins.assignor(node.config(), name));

        // Parts that others are built from.
        this.logs = new LogsPart(node, unusable);
        this.membership = new MembershipPart(node, controller, logs.directories());
        this.replication = new ReplicationPart(node, logs, membership);
        this.coordinators = new CoordinatorsPart(node, membership, replication, policies);
        var io = new PartitionIoPart(node, replication);
        var shares = new ShareDeliveryPart(node, replication, io, coordinators.shareStates());
        this.telemetry = new TelemetryPart(node, plugins::metricsReceivers);
        var produce = new ProduceHandlers(node, replication, io, coordinators);

        // The order in which parts apply each image, and in which they close.
        this.parts =
                NodeParts.of(
                        logs,
                        replication,
                        shares, // writes to the share coordinator until it closes
                        coordinators, // load the partitions that replication has applied
                        membership,
                        io,
                        telemetry,
                        NodePart.subscribing(
                                new FencedBrokers(
                                        node.interBrokerListener(),
                                        node.metadata().publisher(),
                                        node.peers())),
                        produce,
                        new LogHandlers(node, replication, io, authorization),
                        new TopicHandlers(node, coordinators.topicCreation()),
                        new GroupHandlers(node, coordinators),
                        new TransactionHandlers(
                                node, replication, coordinators, produce.verifier()),
                        new ShareHandlers(node, replication, coordinators, shares, authorization),
                        new BrokerSecurityHandlers(node, io));
    }

    NodeParts parts() {
        return parts;
    }

    void showIn(ConsolePart console) {
        console.showBroker(replication, coordinators, telemetry);
    }

    /// Joins the cluster: registers, applies its metadata, is unfenced, and serves clients. Clients
    /// wait in the backlog until then, because they would believe metadata in which this broker is
    /// missing. Completes when clients are served, or exceptionally with a
    /// [dev.odradek.broker.node.StartFailedException].
    CompletableFuture<Void> start() {
        BrokerConfig config = node.config();
        long startMs = config.get(NodeSettings.SERVER_MAX_STARTUP_TIME_MS);
        long registrationMs = config.get(NodeSettings.INITIAL_BROKER_REGISTRATION_TIMEOUT_MS);
        StepDeadlines.Deadline start = deadlines.within(startMs);
        StepDeadlines.Deadline registration = deadlines.within(Math.min(registrationMs, startMs));
        BrokerLifecycle lifecycle = membership.lifecycle();
        ClusterMetadata metadata = node.metadata();
        MetadataPublisher publisher = metadata.publisher();
        // Of very many leaderships, some arrive in a later image than the unfencing.
        CompletableFuture<Void> inPlace =
                publisher.shows(
                        image -> membership.isUnfenced(image) && replication.allHaveLeaders());
        CompletableFuture<Void> open =
                inPlace.thenCompose(_ -> authorizer.open(ListenerRole.BROKER));
        return deadlines
                .orFail("register with the controller", lifecycle.register(), registration)
                .thenCompose(epoch -> catchUp(epoch, start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "be unfenced by the controller", lifecycle.becomeReady(), start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "lead its partitions",
                                publisher.shows(membership::isUnfenced),
                                start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "lead its partitions", metadata.appliedAllCommitted(), start))
                .thenCompose(_ -> {
                    inPlace.complete(null);
                    return open.isDone()
                            ? open
                            : deadlines.orFail(
                                    AuthorizerPart.READY, AuthorizerPart.NEEDS, open, start);
                });
    }

    /// Applies the cluster's metadata up to this broker's registration.
    private CompletableFuture<Void> catchUp(long brokerEpoch, StepDeadlines.Deadline deadline) {
        logs.directories().registered(brokerEpoch);
        MetadataPublisher publisher = node.metadata().publisher();
        return deadlines
                .orFail("read the cluster's metadata", publisher.first(), deadline)
                .thenCompose(first -> {
                    replication.onFirstImage(first);
                    return deadlines.orFail(
                            "follow the cluster's metadata up to the own registration",
                            publisher.reached(brokerEpoch),
                            deadline);
                });
    }

    /// The partitions with a replica on this broker; any thread.
    Collection<Partition> partitions() {
        return replication.partitions().all();
    }

    /// The client of the share coordinators.
    ShareStates shareStates() {
        return coordinators.shareStates();
    }

    /// Hands over its leaderships if controlled shutdown is enabled. Completes when the node may
    /// stop.
    CompletableFuture<Void> leave() {
        if (!node.config().get(NodeSettings.CONTROLLED_SHUTDOWN_ENABLE)) {
            return CompletableFuture.completedFuture(null);
        }
        return deadlines.orGoOn(
                membership.lifecycle().shutDown(),
                CONTROLLED_SHUTDOWN_MS_MAX,
                () ->
                        log.warn(
                                "The controller did not release this broker in time; stopping all the same"));
    }

    /// Closes the parts, and then the logs, so that all that the parts wrote is flushed.
    void close(NodePart.Shutdown shutdown) {
        parts.close(shutdown);
        logs.closeLogs(membership.brokerEpoch());
    }
}
