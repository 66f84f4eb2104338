package dev.odradek.broker.coordinator.cluster;

import dev.odradek.base.measure.MeasuredPool;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ConsumerGroupConfig;
import dev.odradek.broker.config.StreamsGroupConfig;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.coordinator.CoordinatorBudget;
import dev.odradek.broker.coordinator.CoordinatorMetrics;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.coordinator.GroupCoordinator;
import dev.odradek.broker.coordinator.GroupMeters;
import dev.odradek.broker.coordinator.InternalTopicCreation;
import dev.odradek.broker.coordinator.LeaderEndOffsets;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.MarkerSender;
import dev.odradek.broker.coordinator.PatternSearches;
import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.coordinator.ShareStateRoutes;
import dev.odradek.broker.coordinator.ShareStateSender;
import dev.odradek.broker.coordinator.StreamsGroupSupport;
import dev.odradek.broker.coordinator.StreamsGroupSupport.StreamsPlugins;
import dev.odradek.broker.coordinator.TopicPermissions;
import dev.odradek.broker.coordinator.TransactionCoordinator;
import dev.odradek.broker.coordinator.TransactionGate;
import dev.odradek.broker.coordinator.hanging.HangingTransactionMonitor;
import dev.odradek.broker.coordinator.hanging.TransactionHolds;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The group, transaction and share coordinators of a broker, and their clients for the
/// coordinators on other brokers.
public final class CoordinatorsPart implements NodePart {
    private final NodeContext node;
    private final Partitions partitions;
    private final PartitionLookup lookup;
    private final int requestTimeoutMs;
    private final GroupTopics groupTopics;
    private final TopicCreation topicCreation;
    private final CoordinatorBudget budget;
    private final ShareCoordinator shares;
    private final ShareStates shareStates;
    private final GroupMeters groupMeters;
    private final MeasuredPool groupWorkers;
    private final PatternSearches patterns;
    private final StreamsGroupSupport streams;
    private final List<Assignor> assignors;
    private final CoordinatorRuntime<GroupCoordinatorShard> groups;
    private final ProducerIds producerIds;
    private final TransactionHolds holds;
    private final MarkerAppender markers;
    private final CoordinatorRuntime<?> transactions;
    private final HangingTransactionMonitor hanging;
    private final CoordinatorElections elections;

    /// The decisions that the group coordinator delegates to the authorizer and to plug-ins.
    ///
    /// @param describable filters the topics that a member may describe
    /// @param creatable filters the internal topics that a member may create
    /// @param streams the plug-ins of streams groups
    /// @param shareAssignor the assignor of all share groups
    /// @param customAssignor loads a consumer group assignor by its class name
    public record GroupPolicies(
            TopicPermissions describable,
            TopicPermissions creatable,
            StreamsPlugins streams,
            ShareAssignor shareAssignor,
            Function<String, Assignor> customAssignor) {}

    public CoordinatorsPart(
            NodeContext node,
            MembershipPart membership,
            ReplicationPart replication,
            GroupPolicies policies) {
        BrokerConfig config = node.config();
        ControllerClient controller = membership.controller();
        this.node = node;
        this.groupTopics = new GroupTopics(config.get(OwnSettings.LEGACY_REQUESTS));
        this.partitions = replication.partitions();
        this.lookup = replication.lookup();
        this.requestTimeoutMs = config.get(NodeSettings.REQUEST_TIMEOUT_MS);
        this.topicCreation =
                new TopicCreation(node.metadata().cluster(), node.live(), controller::createTopics);

        this.budget = new CoordinatorBudget(node.clock());
        budget.configure(node.live().current());
        node.live().onChange(budget::configure);

        this.shares =
                ShareCoordinator.open(config, node.clock(), node.tasks(), budget, groupTopics);
        this.shareStates = shareStateClient(replication.queue());

        int threads = config.get(GroupSettings.GROUP_COORDINATOR_BACKGROUND_THREADS);
        WorkerPool background = node.tasks().pool("group-coordinator-background", threads);
        this.groupMeters = new GroupMeters(node.clock());
        this.groupWorkers = new MeasuredPool(background, threads, node.clock());
        this.patterns = new PatternSearches(groupWorkers, node.tasks(), node.clock());
        this.assignors = GroupCoordinator.assignors(config, policies.customAssignor());
        this.streams =
                new StreamsGroupSupport(
                        policies.streams(), node.tasks(), replication.queue(), groupMeters);
        this.groups = openGroups(policies);

        this.producerIds = openProducerIds(membership);
        this.holds =
                new TransactionHolds(
                        node.clock(), node::image, replication.logs().previousBrokerEpoch() < 0);
        this.markers = new MarkerAppender(lookup, groups, holds, node.clock());
        var client = BrokerClient.of(node, ChannelNames.TRANSACTION_MARKERS, requestTimeoutMs);
        var markerSender = new MarkerSender(node.nodeId(), client, node.peers(), markers);
        this.transactions = openTransactions(markerSender);
        this.hanging =
                new HangingTransactionMonitor(
                        node,
                        partitions,
                        replication.queue(),
                        markers,
                        markerSender,
                        holds,
                        transactions::partitionFor);

        this.elections =
                new CoordinatorElections(
                        node.nodeId(),
                        partitions,
                        all(),
                        node.metadata()::betweenImages,
                        groupTopics::features);
        replication.onLateLogs(elections::onServed);
    }

    private ShareStates shareStateClient(TaskQueue timers) {
        return new ShareStateSender(
                new ShareStateRoutes(
                        node.nodeId(),
                        node.interBrokerListener(),
                        topicCreation,
                        shares,
                        node.peers(),
                        node.clock(),
                        timers,
                        requestTimeoutMs));
    }

    private CoordinatorRuntime<GroupCoordinatorShard> openGroups(GroupPolicies policies) {
        LiveConfig live = node.live();
        var cluster =
                new GroupCoordinator.Cluster(
                        groupTopics,
                        id -> ConsumerGroupConfig.of(live.current(), overrides(id)),
                        id -> ConsumerGroupConfig.ofShareGroup(live.current(), overrides(id)),
                        policies.describable(),
                        shareStates,
                        streams.settings(
                                node.config(),
                                id -> StreamsGroupConfig.of(live.current(), overrides(id))),
                        new InternalTopicCreation(
                                groupWorkers,
                                node.clock(),
                                policies.creatable(),
                                topicCreation::createForGroup,
                                requestTimeoutMs));
        return GroupCoordinator.open(
                node.config(),
                node.clock(),
                node.tasks(),
                budget,
                node.environment().random(),
                cluster,
                assignors,
                policies.shareAssignor(),
                patterns,
                groupMeters);
    }

    /// Returns the dynamic config overrides of a group, keyed by config name.
    private Map<String, String> overrides(String groupId) {
        return node.image().configs().of(ConfigResource.group(groupId));
    }

    /// Producer IDs come from blocks that the controller allocates.
    private ProducerIds openProducerIds(MembershipPart membership) {
        return new ProducerIds(onBlock ->
                membership
                        .controller()
                        .allocateProducerIds(
                                node.nodeId(),
                                membership.brokerEpoch(),
                                response ->
                                        onBlock.accept(
                                                new ProducerIds.Block(
                                                        ErrorCode.of(response.errorCode()),
                                                        response.producerIdStart(),
                                                        response.producerIdLen()))));
    }

    private CoordinatorRuntime<?> openTransactions(MarkerSender markerSender) {
        return TransactionCoordinator.open(
                node.config(),
                node.clock(),
                node.tasks(),
                budget,
                new BrokerTransactionCluster(
                        node.metadata().cluster(), groups, producerIds, markerSender));
    }

    public CoordinatorRuntime<GroupCoordinatorShard> groups() {
        return groups;
    }

    public CoordinatorRuntime<?> transactions() {
        return transactions;
    }

    public ShareCoordinator shares() {
        return shares;
    }

    /// Returns one coordinator of each type.
    public List<CoordinatorRuntime<?>> all() {
        return List.of(groups, transactions, shares.runtime());
    }

    /// See [CoordinatorRuntime#onDoubt].
    public void onDoubt() {
        all().forEach(CoordinatorRuntime::onDoubt);
    }

    /// Returns the client for the share coordinators, local or remote.
    public ShareStates shareStates() {
        return shareStates;
    }

    public PatternSearches patterns() {
        return patterns;
    }

    /// Returns the assignors of consumer groups, the default first.
    public List<Assignor> assignors() {
        return assignors;
    }

    /// Returns the component that creates internal topics and auto-created topics.
    public TopicCreation topicCreation() {
        return topicCreation;
    }

    public ProducerIds producerIds() {
        return producerIds;
    }

    /// Returns the component that appends transaction markers to this broker's partitions.
    public MarkerAppender markers() {
        return markers;
    }

    public TransactionGate transactionGate() {
        return holds;
    }

    /// Creates a client that queries the leaders of partitions for their end offsets.
    ///
    /// @param timeoutMs how long another broker may take to respond
    public EndOffsets endOffsets(int timeoutMs) {
        return new LeaderEndOffsets(
                node.nodeId(), lookup, BrokerClient.of(node, ChannelNames.END_OFFSETS, timeoutMs));
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        // The order matters: a newly elected coordinator must already see the topics of the image.
        return List.of(groupTopics, elections, this::skipRestoredProducerIds);
    }

    private void skipRestoredProducerIds(ImageDelta delta, ClusterImage image) {
        for (ConfigResource changed : delta.configs().keySet()) {
            TopicRestore restore =
                    changed.type() == ConfigResource.Type.TOPIC
                            ? TopicRestore.of(image, changed.name())
                            : null;
            if (restore != null) {
                producerIds.skipBelow(restore.nextProducerId());
            }
        }
    }

    @Override
    public void onStarted() {
        hanging.start();
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        hanging.addTo(report);
        budget.addTo(report);
    }

    @Override
    public void addMetrics(Metrics metrics) {
        CoordinatorMetrics.addGroups(metrics, groups, groupMeters, groupWorkers, node.clock());
        CoordinatorMetrics.addTransactions(metrics, transactions);
        metrics.gauge(
                "odradek.server:type=Transactions,name=HangingPartitionCount",
                hanging::partitionCount);
        budget.addMetrics(metrics);
        CoordinatorMetrics.addShares(metrics, shares);
        CoordinatorMetrics.addPruning(metrics, partitions, shares.runtime()::partitionCount);
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the transaction coordinator", transactions::close);
        shutdown.step("the group coordinator", groups::close);
        shutdown.step("the share coordinator", shares.runtime()::close);
        patterns.close();
        groupWorkers.close(WorkerPool.CLOSE_TIMEOUT_MS);
        streams.close();
    }
}
