package dev.odradek.broker;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;

import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.ShutdownSteps;
import dev.odradek.base.measure.MeasuredPool;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ConsumerGroupConfig;
import dev.odradek.broker.config.StreamsGroupConfig;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.NetworkSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.config.table.ReplicationSettings;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.coordinator.AddPartitionsToTxnSender;
import dev.odradek.broker.coordinator.CoordinatorDirectory;
import dev.odradek.broker.coordinator.CoordinatorMetrics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.coordinator.GroupCoordinator;
import dev.odradek.broker.coordinator.GroupMeters;
import dev.odradek.broker.coordinator.InternalTopicCreation;
import dev.odradek.broker.coordinator.LeaderOffsets;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.coordinator.ShareStateRoutes;
import dev.odradek.broker.coordinator.ShareStateSender;
import dev.odradek.broker.coordinator.TransactionCoordinator;
import dev.odradek.broker.coordinator.cluster.ClusterOfTransactions;
import dev.odradek.broker.coordinator.cluster.CoordinatorElections;
import dev.odradek.broker.coordinator.cluster.GroupTopics;
import dev.odradek.broker.coordinator.cluster.ProducerIds;
import dev.odradek.broker.coordinator.cluster.TopicCreation;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.WaitingMetrics;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.FencedBrokers;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.metrics.text.ClusterText;
import dev.odradek.broker.metrics.text.RemoteEnds;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.DirectoryPools;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.metrics.LogGauges;
import dev.odradek.broker.partition.metrics.PartitionGauges;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.replica.FetcherMetrics;
import dev.odradek.broker.replica.Replication;
import dev.odradek.broker.replica.local.CordonedDirectories;
import dev.odradek.broker.replica.local.DirectoryAssignments;
import dev.odradek.broker.replica.local.DirectoryHandover;
import dev.odradek.broker.replica.local.DirectoryMoves;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.replica.local.ReplicaApplier;
import dev.odradek.broker.replica.local.TopicConfigChanges;
import dev.odradek.broker.replica.local.TopicLogs;
import dev.odradek.broker.request.produce.TransactionVerifier;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.share.ShareMetrics;
import dev.odradek.broker.telemetry.ClientMetrics;
import dev.odradek.broker.telemetry.TelemetryGauges;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.OfflineDirectory;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a broker: its logs and the partitions on them, the coordinators, the handlers of what
/// clients ask, and its standing with the controller.
final class BrokerServer {
    private static final Logger log = LoggerFactory.getLogger(BrokerServer.class);

    private static final int QUEUE_CAPACITY = 100_000;
    private static final long CONTROLLED_SHUTDOWN_MS_MAX = 30_000;

    /// How long clients wait for a broker that starts. It may take for ever where there is no
    /// majority of the controllers, and they have other brokers to go to.
    private static final long BACKLOG_MS = 3_000;

    /// Kafka's `min.incremental.fetch.session.eviction.ms`, which is no setting.
    private static final long SESSION_EVICTION_MS = 120_000;

    /// A fetch that asks to wait longer waits so long.
    private static final long FETCH_WAIT_MS_MAX = 5 * 60_000;

    private final SharedParts shared;
    private final BrokerConfig config;
    private final ClusterMetadata metadata;
    private final BrokerLifecycle lifecycle;
    private final StepDeadlines deadlines;
    private final LogDirectories logs;
    private final Partitions partitions = new Partitions();
    private final TaskQueue replicationQueue;
    private final Replication replication;
    private final ReplicaApplier replicas;
    private final SpaceReview spaceReview;
    private final DirectoryAssignments assignments;
    private final GroupMeters groupMeters;
    private final CoordinatorRuntime<GroupCoordinatorShard> groups;
    private final CoordinatorRuntime<?> transactions;
    private final ShareCoordinator shares;
    private final ShareStates shareStates;
    private final MeasuredPool groupWorkers;
    private final WorkerPool requestWorkers;
    private final DirectoryPools directoryPools;
    private final BatchAppender appender;
    private final FetchService fetches;
    private final ShareFetchSetup shareFetches;
    private final NodeClientMetrics clientMetrics;
    private final List<RequestHandler<?, ?>> handlers;

    /// Opens the logs; nothing is served and nobody is told before [#start()].
    ///
    /// @param controller takes what this broker asks on its own behalf
    /// @param unusable log directories that cannot be used, with the reason
    /// @param onStorageLost told when the last log directory is lost: the process must end
    BrokerServer(
            SharedParts shared,
            ControllerClient controller,
            Map<Path, String> unusable,
            Consumer<Throwable> onStorageLost) {
        this.shared = shared;
        this.config = shared.config();
        this.metadata = shared.metadata();
        NodeEnvironment environment = shared.environment();
        LiveConfig live = shared.live();
        TaskQueue lifecycleQueue = shared.lifecycleQueue();
        lifecycleQueue.schedule(BACKLOG_MS, () -> shared.network().turnAway(ListenerRole.BROKER));
        this.deadlines = new StepDeadlines(lifecycleQueue, environment.clock());
        this.lifecycle =
                new BrokerLifecycle(
                        config.nodeId(),
                        config.get(NodeSettings.BROKER_HEARTBEAT_INTERVAL_MS),
                        lifecycleQueue,
                        controller,
                        this::registration,
                        metadata.publisher());

        // Logs, and the partitions on them.
        this.logs = LogSetup.open(live, environment, shared.clusterId(), unusable);
        this.replicationQueue = environment.tasks().queue("replication", QUEUE_CAPACITY);
        this.replication =
                ReplicationSetup.open(
                        live,
                        environment.clock(),
                        replicationQueue,
                        partitions,
                        shared.peers(),
                        controller::alterPartitions,
                        lifecycle::brokerEpoch);
        this.assignments =
                new DirectoryAssignments(
                        config.nodeId(),
                        lifecycleQueue,
                        controller::assignReplicas,
                        lifecycle::brokerEpoch);
        logs.moves().host(new DirectoryMoves(partitions, assignments));
        var handover =
                new DirectoryHandover(
                        config.nodeId(),
                        logs,
                        partitions,
                        assignments,
                        replication.replicator(),
                        new DirectoryHandover.StallPolicy(
                                DirectoryStalls.timeoutMs(config),
                                config.metadataLogDir().toAbsolutePath()));
        this.replicas =
                new ReplicaApplier(
                        replication.context(),
                        handover,
                        logs,
                        partitions,
                        (image, topic) -> TopicLogs.of(live.topic(image, topic)),
                        assignments,
                        lifecycle::brokerEpoch);

        // Coordinators.
        var groupTopics = new GroupTopics();
        var topicCreation = new TopicCreation(metadata.cluster(), live, controller::createTopics);
        this.shares =
                ShareCoordinator.open(
                        config, environment.clock(), environment.tasks(), groupTopics);
        this.shareStates = shareStates(topicCreation);
        this.groupMeters = new GroupMeters(environment.clock());
        Authorization authorization = shared.authorizer().authorization();
        int groupThreads = config.get(GroupSettings.GROUP_COORDINATOR_BACKGROUND_THREADS);
        this.groupWorkers =
                new MeasuredPool(
                        environment.tasks().pool("group-coordinator-background", groupThreads),
                        groupThreads,
                        environment.clock());
        List<Assignor> assignors =
                GroupCoordinator.assignors(
                        config, name -> environment.plugins().assignor(config, name));
        this.groups =
                GroupCoordinator.open(
                        config,
                        environment.clock(),
                        environment.tasks(),
                        environment.random(),
                        new GroupCoordinator.Cluster(
                                groupTopics,
                                id -> ConsumerGroupConfig.of(live.current(), ownConfig(id)),
                                id ->
                                        ConsumerGroupConfig.ofShareGroup(
                                                live.current(), ownConfig(id)),
                                authorization::describable,
                                shareStates,
                                id -> StreamsGroupConfig.of(live.current(), ownConfig(id)),
                                new InternalTopicCreation(
                                        groupWorkers,
                                        environment.clock(),
                                        authorization::creatable,
                                        controller::createTopics,
                                        config.get(NodeSettings.REQUEST_TIMEOUT_MS))),
                        assignors,
                        groupWorkers,
                        groupMeters);
        var lookup = new HostedPartitions(config.nodeId(), metadata.cluster(), partitions);
        ProducerIds producerIds = controller.producerIds(config.nodeId(), lifecycle::brokerEpoch);
        var markers = new MarkerAppender(lookup, groups, environment.clock());
        this.transactions =
                TransactionCoordinator.open(
                        config,
                        environment.clock(),
                        environment.tasks(),
                        new ClusterOfTransactions(
                                metadata.cluster(), groups, producerIds, markerSender(markers)));
        var elections =
                new CoordinatorElections(
                        config.nodeId(),
                        partitions,
                        List.of(groups, transactions, shares.runtime()),
                        metadata::betweenImages);
        this.spaceReview =
                new SpaceReview(replicationQueue, metadata, replicas, elections, handover);

        // Produce, fetch, and all else that clients ask.
        this.directoryPools =
                new DirectoryPools(
                        environment.tasks(), environment.threads(config).blockingHandlerWork());
        this.requestWorkers =
                environment
                        .tasks()
                        .pool("request-worker", environment.threads(config).blockingHandlerWork());
        this.appender =
                new BatchAppender(
                        environment.clock(),
                        PooledByteBufAllocator.DEFAULT,
                        () -> live.current().get(OwnSettings.PRODUCE_RECORDS_CHECKED));
        var fetchLimits =
                new FetchService.Limits(
                        config.get(NetworkSettings.FETCH_MAX_BYTES), FETCH_WAIT_MS_MAX);
        this.fetches = fetches(lookup, fetchLimits);
        this.shareFetches =
                ShareFetchSetup.open(shared, lookup, fetchLimits, directoryPools, shareStates);
        this.clientMetrics = NodeClientMetrics.open(config, environment);
        this.handlers =
                BrokerHandlers.of(
                        config,
                        shared.clusterId(),
                        metadata.cluster(),
                        lookup,
                        appender,
                        fetches,
                        shareFetches.service(),
                        logs,
                        groups,
                        assignors,
                        transactions,
                        shares,
                        shareStates,
                        endOffsets(config.get(NodeSettings.REQUEST_TIMEOUT_MS)),
                        requestWorkers,
                        directoryPools,
                        topicCreation,
                        producerIds,
                        transactionVerifier(),
                        markers,
                        clientMetrics,
                        authorization);

        // Who applies each image of the cluster, in this order.
        MetadataPublisher publisher = metadata.publisher();
        // Not earlier: a start that fails before the first image keeps the clean-shutdown markers.
        publisher.subscribe((_, _) -> logs.markInUse());
        // Before the replicas, which make logs.
        publisher.subscribe(new CordonedDirectories(live, logs, lifecycle::directoriesCordoned));
        publisher.subscribe(replication::onImage);
        // Before the replicas: how many must be in sync comes before who is.
        publisher.subscribe(new TopicConfigChanges(live, replicas));
        publisher.subscribe(replicas);
        publisher.subscribe(groupTopics);
        publisher.subscribe(elections);
        publisher.subscribe(lifecycle);
        publisher.subscribe(clientMetrics.metrics());
        publisher.subscribe(
                new FencedBrokers(config.listeners().interBroker(), publisher, shared.peers()));
        logs.listen(
                new LogDirFailureHandler(
                        config.metadataLogDir(),
                        onStorageLost,
                        gone -> onOffline(gone, onStorageLost)));
    }

    private BrokerRegistrationRequest registration() {
        return shared.registrations().broker(logs.directoryIds(), logs.previousBrokerEpoch());
    }

    /// What was set for a group, by name.
    private Map<String, String> ownConfig(String groupId) {
        return metadata.cluster().image().configs().of(ConfigResource.group(groupId));
    }

    /// @param timeoutMs how long another broker may take to answer
    private EndOffsets endOffsets(int timeoutMs) {
        return new LeaderOffsets(
                config.nodeId(),
                config.listeners().interBroker(),
                metadata.cluster()::image,
                new HostedPartitions(config.nodeId(), metadata.cluster(), partitions),
                shared.peers(),
                timeoutMs);
    }

    private MarkerSender markerSender(MarkerAppender local) {
        return new MarkerSender(
                config.nodeId(),
                config.listeners().interBroker(),
                metadata.cluster()::image,
                shared.peers(),
                config.get(NodeSettings.REQUEST_TIMEOUT_MS),
                local);
    }

    private ShareStates shareStates(CoordinatorDirectory directory) {
        return new ShareStateSender(
                new ShareStateRoutes(
                        config.nodeId(),
                        config.listeners().interBroker(),
                        directory,
                        shares,
                        shared.peers(),
                        shared.environment().clock(),
                        replicationQueue,
                        config.get(NodeSettings.REQUEST_TIMEOUT_MS)));
    }

    private TransactionVerifier transactionVerifier() {
        var coordinators =
                new AddPartitionsToTxnSender(
                        config.nodeId(),
                        config.listeners().interBroker(),
                        metadata.cluster()::image,
                        transactions::partitionFor,
                        shared.peers(),
                        config.get(NodeSettings.REQUEST_TIMEOUT_MS),
                        (request, onResponse) ->
                                transactions.askHere(
                                        Apis.ADD_PARTITIONS_TO_TXN, 5, request, onResponse));
        return new TransactionVerifier(
                coordinators, shared.environment().clock(), shared.live()::current);
    }

    private FetchService fetches(HostedPartitions lookup, FetchService.Limits limits) {
        NodeEnvironment environment = shared.environment();
        return new FetchService(
                lookup,
                replication.selector(config.get(ReplicationSettings.REPLICA_SELECTOR_CLASS)),
                replication.leaderThrottle(),
                new FetchSessions(
                        config.get(NetworkSettings.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS),
                        SESSION_EVICTION_MS,
                        environment.random()),
                shared.coldReads(),
                environment.clock(),
                limits);
    }

    /// Goes on without a log directory that has failed, and tells the controller of it.
    private void onOffline(OfflineDirectory directory, Consumer<Throwable> onStorageLost) {
        metadata.betweenImages(() -> replicas.onOffline(directory));
        Uuid id = directory.id();
        if (id != null) {
            long timeoutMs = config.get(LogSettings.LOG_DIR_FAILURE_TIMEOUT_MS);
            lifecycle.directoryOffline(
                    id,
                    timeoutMs,
                    () ->
                            onStorageLost.accept(
                                    StorageLostException.untold(directory.path(), timeoutMs)));
        }
    }

    /// The log directories that have failed; any thread.
    List<Path> offlineDirectories() {
        return logs.paths().stream().filter(logs::isOffline).toList();
    }

    /// The requests that only a broker answers, one handler each.
    List<RequestHandler<?, ?>> handlers() {
        return handlers;
    }

    /// Joins the cluster: registers, applies its metadata, is unfenced, and serves clients. Those
    /// that came before wait in the backlog: until then the metadata says that this broker is not
    /// there and leads nothing, which they would take for the truth. Completes when clients are
    /// served, exceptionally with a [StartFailedException]. Once it is registered the broker waits
    /// for the quorum as long as the whole start may take.
    CompletableFuture<Void> start() {
        long startMs = config.get(NodeSettings.SERVER_MAX_STARTUP_TIME_MS);
        long registrationMs = config.get(NodeSettings.INITIAL_BROKER_REGISTRATION_TIMEOUT_MS);
        StepDeadlines.Deadline start = deadlines.within(startMs);
        StepDeadlines.Deadline registration = deadlines.within(Math.min(registrationMs, startMs));
        MetadataPublisher publisher = metadata.publisher();
        CompletableFuture<Void> inPlace = publisher.shows(this::hasItsPlace);
        CompletableFuture<Void> open =
                inPlace.thenCompose(_ -> shared.authorizer().open(ListenerRole.BROKER));
        return deadlines
                .orFail("register with the controller", lifecycle.register(), registration)
                .thenCompose(epoch -> {
                    logs.registered(epoch);
                    return deadlines
                            .orFail("read the cluster's metadata", publisher.first(), start)
                            .thenCompose(first -> {
                                onFirstImage(first);
                                return deadlines.orFail(
                                        "follow the cluster's metadata up to the own registration",
                                        publisher.reached(epoch),
                                        start);
                            });
                })
                .thenCompose(_ ->
                        deadlines.orFail(
                                "be unfenced by the controller", lifecycle.becomeReady(), start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "lead its partitions", publisher.shows(this::isUnfenced), start))
                .thenCompose(_ ->
                        deadlines.orFail(
                                "lead its partitions", metadata.appliedAllCommitted(), start))
                .thenCompose(_ -> {
                    inPlace.complete(null);
                    return open.isDone()
                            ? open
                            : deadlines.orFail(
                                    NodeAuthorizer.READY, NodeAuthorizer.NEEDS, open, start);
                })
                .thenRun(() ->
                        shared.stalls()
                                .subscribe(
                                        new SelfFencing(shared, lifecycle, partitions)::onSample));
    }

    /// Sets the logs aside of topics that were deleted while the node was down; the others know
    /// their topics' settings now, so old records may go, and what newer ones of the same key have
    /// made obsolete.
    private void onFirstImage(ClusterImage first) {
        metadata.betweenImages(() -> {
            replicas.setStraysAside(first);
            LogSetup.keepHouse(logs, shared.live());
        });
        spaceReview.begin();
    }

    /// Whether clients that ask this broker for the cluster's metadata find it there. The
    /// controller's word that it is unfenced may come before that, or after it.
    private boolean isUnfenced(ClusterImage image) {
        BrokerRegistration own = image.broker(config.nodeId());
        return own != null && own.epoch() == lifecycle.brokerEpoch() && !own.fenced();
    }

    /// Whether it has its leaderships as well: of very many, some come with a later image.
    private boolean hasItsPlace(ClusterImage image) {
        return isUnfenced(image)
                && partitions.all().stream()
                        .noneMatch(each -> each.leadership().leaderId() == NO_LEADER);
    }

    /// Those with a replica here; any thread.
    Collection<Partition> partitions() {
        return partitions.all();
    }

    /// What the cluster keeps for share groups.
    ShareStates shareStates() {
        return shareStates;
    }

    /// What clients push to this broker.
    ClientMetrics clientMetrics() {
        return clientMetrics.metrics();
    }

    /// What is told of topics and consumer groups.
    ClusterText clusterText() {
        return new ClusterText(
                config.nodeId(),
                metadata.cluster()::image,
                partitions,
                groups,
                new RemoteEnds(endOffsets(RemoteEnds.TIMEOUT_MS)),
                shared.environment().clock());
    }

    /// What the console looks at.
    ///
    /// @param controllerId as in [ConsoleNode]
    ConsoleNode consoleNode(RequestDispatcher dispatcher, IntSupplier controllerId) {
        return new ConsoleNode(
                config.nodeId(),
                shared.clusterId(),
                PeerChannels.SOFTWARE_VERSION,
                config.listeners().interBroker(),
                metadata.cluster()::image,
                controllerId,
                shared.live(),
                partitions,
                endOffsets(RemoteEnds.TIMEOUT_MS),
                replication.context().meters(),
                logs,
                clientMetrics.metrics(),
                () ->
                        dispatcher.counts().stream()
                                .mapToLong(RequestDispatcher.RequestCount::requests)
                                .sum(),
                shared.network()::connectionCount,
                shared.environment().clock());
    }

    void addTo(Metrics metrics) {
        LogGauges.add(metrics, logs);
        CoordinatorMetrics.addGroups(
                metrics, groups, groupMeters, groupWorkers, shared.environment().clock());
        CoordinatorMetrics.addTransactions(metrics, transactions);
        CoordinatorMetrics.addShares(metrics, shares);
        metrics.gauge("kafka.server:type=KafkaServer,name=BrokerState", lifecycle::kafkaState);
        metrics.gauge(
                "kafka.server:type=AssignmentsManager,name=QueuedReplicaToDirAssignments",
                assignments::waiting);
        TrafficMetrics.addConversions(metrics, appender);
        TelemetryGauges.add(metrics, clientMetrics.metrics());
        TrafficMetrics.add(metrics, replication.context().meters());
        WaitingMetrics.add(metrics, replication.context().meters(), fetches);
        ShareMetrics.addSessions(metrics, shareFetches.service());
        ShareMetrics.add(metrics, shareFetches.service().meters());
        ShareMetrics.addPruning(metrics, partitions, shares.runtime()::partitionCount);
        FetcherMetrics.add(metrics, replication.fetchers(), logs);
        PartitionGauges.add(
                metrics,
                partitions,
                replication.context().meters(),
                replicas::offlineReplicas,
                shared.environment().clock(),
                () -> config.get(TransactionSettings.TRANSACTION_MAX_TIMEOUT_MS));
    }

    /// Has its leaderships handed over, if the settings want that; completes when the node may
    /// stop.
    CompletableFuture<Void> leave() {
        if (!config.get(NodeSettings.CONTROLLED_SHUTDOWN_ENABLE)) {
            return CompletableFuture.completedFuture(null);
        }
        return deadlines.orGoOn(
                lifecycle.shutDown(),
                CONTROLLED_SHUTDOWN_MS_MAX,
                () ->
                        log.warn(
                                "The controller did not release this broker in time; stopping all the same"));
    }

    /// Copies nothing from leaders any more. After the last image was applied, before the network
    /// ends.
    void stopReplicating() {
        replication.close();
    }

    /// Closes coordinators and logs; the logs last, so that what they were told is on disk and
    /// marked as cleanly left. Those of a node that never registered are as its last life left
    /// them.
    void close(ShutdownSteps steps) {
        List<DiskActivity> all = shared.stalls().directories();
        replicationQueue.close();
        steps.run("the share partitions", all, shareFetches::close);
        steps.run("the transaction coordinator", all, transactions::close);
        steps.run("the group coordinator", all, groups::close);
        steps.run("the share coordinator", all, shares.runtime()::close);
        groupWorkers.close(WorkerPool.OTHERS_MS_MAX);
        steps.run("the directories' request workers", all, directoryPools::close);
        steps.run("the request workers", all, requestWorkers::close);
        clientMetrics.close();
        logs.close(lifecycle.brokerEpoch());
    }
}
