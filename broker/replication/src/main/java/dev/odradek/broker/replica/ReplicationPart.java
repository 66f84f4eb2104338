package dev.odradek.broker.replica;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.config.table.TransactionSettings;
import dev.odradek.broker.liveness.FollowerFetches;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.liveness.PartnerWatch;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.metrics.PartitionGauges;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.local.AddedReplicaPlacement;
import dev.odradek.broker.replica.local.CordonedDirectories;
import dev.odradek.broker.replica.local.DirectoryAssignments;
import dev.odradek.broker.replica.local.DirectoryHandover;
import dev.odradek.broker.replica.local.DirectoryMoves;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.replica.local.LogDirFailureHandler;
import dev.odradek.broker.replica.local.LogDirectoryMonitor;
import dev.odradek.broker.replica.local.LogEndReporter;
import dev.odradek.broker.replica.local.LogsPart;
import dev.odradek.broker.replica.local.ReplacedLogs;
import dev.odradek.broker.replica.local.ReplicaApplier;
import dev.odradek.broker.replica.local.Resignations;
import dev.odradek.broker.replica.local.SelfFencing;
import dev.odradek.broker.replica.local.TopicConfigChanges;
import dev.odradek.broker.replica.local.TopicLogs;
import dev.odradek.broker.replica.usage.UsageReporter;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Manages the replicas on this broker: creates and deletes them according to the metadata, and
/// replicates records from their leaders. When a log directory fills up, stalls or fails, its
/// partitions are handed over to other brokers.
public final class ReplicationPart implements NodePart {
    private static final int QUEUE_CAPACITY = 100_000;
    private static final int QUERY_TIMEOUT_MS = 10_000;

    private final NodeContext node;
    private final LogsPart logs;
    private final BrokerLifecycle lifecycle;
    private final Partitions partitions = new Partitions();
    private final PartitionLookup lookup;
    private final TaskQueue queue;
    private final Replication replication;
    private final DirectoryAssignments assignments;
    private final ReplicaApplier replicas;
    private final ReplacedLogs replaced;
    private final LogDirectoryMonitor spaceReview;
    private final UsageReporter usage;
    private final LogEndReporter logEnds;
    private final Resignations resignations;
    private final FollowerFetches followerFetches;

    public ReplicationPart(
            NodeContext node, LogsPart logs, MembershipPart membership, RemoteTier remote) {
        this.node = node;
        this.logs = logs;
        this.lifecycle = membership.lifecycle();
        this.lookup = new HostedPartitions(node.nodeId(), node.metadata().cluster(), partitions);
        this.followerFetches =
                new FollowerFetches(node.clock(), id -> node.image().broker(id) != null);
        this.queue = node.tasks().queue("replication", QUEUE_CAPACITY);
        this.replication = ReplicationSetup.open(node, queue, partitions, membership, remote);
        this.assignments =
                new DirectoryAssignments(
                        node.nodeId(),
                        node.lifecycleQueue(),
                        membership.controller()::assignReplicas,
                        lifecycle::brokerEpoch);
        LogDirectories directories = logs.directories();
        directories.moves().handler(new DirectoryMoves(partitions, assignments));
        var handover =
                new DirectoryHandover(
                        node.nodeId(),
                        directories,
                        partitions,
                        assignments,
                        replication.replicator(),
                        new DirectoryHandover.StallPolicy(
                                DirectoryStalls.timeoutMs(node.config()),
                                node.config().metadataLogDir().toAbsolutePath()));
        this.resignations = handover.resignations();
        this.replicas =
                new ReplicaApplier(
                        replication.context(),
                        handover,
                        directories,
                        partitions,
                        (image, topic) ->
                                TopicLogs.of(
                                        node.live().current(),
                                        topic,
                                        node.live().topic(image, topic)),
                        assignments,
                        lifecycle::brokerEpoch);
        this.replaced =
                new ReplacedLogs(directories, this::queryEpochs, () -> balancer().mode().acts());
        this.spaceReview =
                new LogDirectoryMonitor(queue, node.metadata(), replicas, handover, replaced);
        this.usage =
                new UsageReporter(node, partitions, replication.context().meters(), directories);
        directories.setListener(new LogDirFailureHandler(node, replicas, lifecycle));
        lifecycle.extendHeartbeats(PrivateTag.SILENT_PARTNERS, partnerWatch());
        this.logEnds =
                new LogEndReporter(
                        node.nodeId(),
                        directories,
                        lifecycle::brokerEpoch,
                        lifecycle::heartbeatNow);
        lifecycle.extendHeartbeats(PrivateTag.LOG_ENDS, logEnds);
    }

    private PartnerWatch partnerWatch() {
        return new PartnerWatch(
                node.lifecycleQueue(),
                node.clock(),
                partnerDeadlines(),
                () -> node.live().current().balancer().fencesEarly(),
                node::image,
                new ReplicationPartners(node.nodeId(), partitions, node::image)::contains,
                lifecycle::heartbeatNow);
    }

    private CompletableFuture<OffsetForLeaderEpochResponse> queryEpochs(
            int leader, OffsetForLeaderEpochRequest request) {
        var result = new CompletableFuture<OffsetForLeaderEpochResponse>();
        BrokerClient.of(node, ChannelNames.END_OFFSETS, QUERY_TIMEOUT_MS)
                .send(
                        leader,
                        Apis.OFFSET_FOR_LEADER_EPOCH,
                        request.replicaId(node.nodeId()),
                        result::complete,
                        _ -> result.complete(new OffsetForLeaderEpochResponse()));
        return result;
    }

    private BalancerSettings balancer() {
        return node.live().current().balancer();
    }

    /// The partitions with a replica on this broker.
    public Partitions partitions() {
        return partitions;
    }

    /// Looks up the partition of a request, or the error to return for it.
    public PartitionLookup lookup() {
        return lookup;
    }

    public LogDirectories logs() {
        return logs.directories();
    }

    public Resignations resignations() {
        return resignations;
    }

    public BrokerMeters meters() {
        return replication.context().meters();
    }

    /// The times by which other brokers must respond or fetch.
    public PartnerDeadlines partnerDeadlines() {
        return replication.fetchers().partnerDeadlines();
    }

    public FollowerFetches followerFetches() {
        return followerFetches;
    }

    public UsageReporter usage() {
        return usage;
    }

    /// The broker's tiered storage.
    public RemoteTier remote() {
        return replication.context().remote();
    }

    /// Runs short tasks and timers until this part closes.
    public TaskQueue queue() {
        return queue;
    }

    Replication replication() {
        return replication;
    }

    /// Adds a listener for partitions whose logs were created late because the disk was full. It
    /// runs on the metadata queue. Must be called before the node starts.
    public void onLateLogs(Consumer<Collection<TopicPartition>> listener) {
        spaceReview.subscribe(listener);
    }

    /// Marks as stray the logs that were deleted or moved away while the broker was down, and
    /// starts the background work that needs the configs of all topics.
    public void onFirstImage(ClusterImage first) {
        node.metadata()
                .tryBetweenImages(() -> {
                    replaced.add(replicas.markStrayLogs(first));
                    logs.startCleanup();
                });
        spaceReview.begin();
    }

    /// Whether every partition on this broker has a leader.
    public boolean allHaveLeaders() {
        return partitions.all().stream()
                .noneMatch(each -> each.leadership().leaderId() == PartitionRegistration.NO_LEADER);
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        // The replica applier comes late for two reasons: the logs that it creates must avoid
        // cordoned directories, and `min.insync.replicas` must be known before it applies the ISR.
        return List.of(
                new CordonedDirectories(node.live(), logs(), lifecycle::directoriesCordoned),
                new AddedReplicaPlacement(node.nodeId(), logs(), partitions, this::balancer),
                replication::onImage,
                new TopicConfigChanges(node.live(), replicas),
                replicas,
                logEnds);
    }

    @Override
    public void addMetrics(Metrics metrics) {
        metrics.gauge(
                "kafka.server:type=AssignmentsManager,name=QueuedReplicaToDirAssignments",
                assignments::pending);
        TrafficMetrics.add(metrics, meters());
        if (replication.context().remote().lookups().isEnabled()) {
            TrafficMetrics.addTiered(metrics, meters());
        }
        FetcherMetrics.add(metrics, replication.fetchers(), logs());
        PartitionGauges.add(
                metrics,
                partitions,
                meters(),
                replicas::offlineReplicas,
                node.clock(),
                () -> node.config().get(TransactionSettings.TRANSACTION_MAX_TIMEOUT_MS));
    }

    @Override
    public void onStarted() {
        node.stalls().subscribe(new SelfFencing(node, lifecycle, partitions)::onSample);
    }

    @Override
    public void stop() {
        replication.close();
    }

    @Override
    public void close(Shutdown shutdown) {
        queue.close();
    }
}
