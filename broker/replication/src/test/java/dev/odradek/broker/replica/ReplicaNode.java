package dev.odradek.broker.replica;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.replica.local.DirectoryAssignments;
import dev.odradek.broker.replica.local.DirectoryHandover;
import dev.odradek.broker.replica.local.ReplicaApplier;
import dev.odradek.broker.replica.local.Resignations;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;

/// The replication components of one broker, on a simulated disk.
final class ReplicaNode {
    static final int LAG_MS = 10_000;
    private static final Path DATA = Path.of("/data");

    final int id;
    final Fetching fetching;
    final SimDisk disk;
    final LogDirectories logs;
    final TaskQueue loop;
    final TaskQueue metadata;
    final Partitions partitions = new Partitions();
    final FetchService fetches;
    final Replication replication;
    final Resignations resignations;
    private final SimClock clock;
    private final SimTasks tasks;
    private final ReplicaApplier applier;
    private final ArrayDeque<Runnable> unappliedImages = new ArrayDeque<>();
    private ClusterImage image = ClusterImage.EMPTY;

    long leaderBytesPerSecond = Long.MAX_VALUE;
    long followerBytesPerSecond = Long.MAX_VALUE;
    BalancerSettings balancer = BalancerSettings.DEFAULTS;

    /// The time after which this broker learns of a change.
    long metadataDelayMs;

    /// The config of logs that are created from now on.
    LogConfig config = LogConfig.defaults();

    /// The fetch settings that tests vary.
    record Fetching(int partitionBytesMax, long pipelineBytesMax, int lagMs) {
        static final Fetching DEFAULTS = new Fetching(1_000_000, 64_000_000, LAG_MS);

        FetcherSettings settings(int brokerId) {
            return new FetcherSettings(
                    brokerId,
                    FetcherCount.fixed(1),
                    500,
                    1,
                    10 * partitionBytesMax,
                    partitionBytesMax,
                    1_000,
                    30_000,
                    pipelineBytesMax);
        }
    }

    ReplicaNode(
            int id,
            SimClock clock,
            SimTasks tasks,
            ReplicaCluster cluster,
            RemoteTier remote,
            Fetching fetching)
            throws IOException {
        this.id = id;
        this.fetching = fetching;
        this.clock = clock;
        this.tasks = tasks;
        disk = new SimDisk(new Random(id), clock, MetadataOrder.JOURNALLED);
        disk.mount().createDirectories(DATA);
        MetaProperties.of("cluster", id, new Uuid(31, id)).write(disk.mount(), DATA);
        loop = tasks.queue("loop-" + id, 10_000);
        metadata = tasks.queue("metadata-" + id, 10_000);
        disk.forbidWaits(loop::isOwner);
        WorkerPool workers = tasks.pool("worker-" + id, 2);
        logs = openLogs(DATA);
        replication =
                new Replication(
                        fetching.settings(id),
                        new ReplicaLimits(
                                fetching::lagMs,
                                () -> 0,
                                () -> leaderBytesPerSecond,
                                () -> followerBytesPerSecond,
                                () -> balancer),
                        clock,
                        tasks.queue("replication-" + id, 10_000),
                        metadata::execute,
                        partitions,
                        ReplicaCluster.LISTENER,
                        address -> cluster.channel(this, address),
                        cluster::alter,
                        () -> cluster.epoch(id),
                        remote);
        fetches =
                new FetchService(
                        (topicId, _, index, _) -> {
                            Partition found =
                                    partitions.get(new TopicPartition(ReplicaCluster.TOPIC, index));
                            return found == null || !topicId.equals(cluster.topicId())
                                    ? new PartitionLookup.NotHosted(ErrorCode.UNKNOWN_TOPIC_ID)
                                    : new PartitionLookup.Found(found);
                        },
                        replication.selector(RackAwareReplicaSelector.KAFKA_CLASS_NAME),
                        replication.leaderThrottle(),
                        new FetchSessions(100, 120_000, new Random(id)),
                        new ColdReads(workers, 4, clock),
                        clock,
                        new FetchService.Limits(
                                10_000_000, 300_000, fetching.pipelineBytesMax() > 0));
        var assignments =
                new DirectoryAssignments(
                        id,
                        tasks.queue("lifecycle-" + id, 10_000),
                        cluster::assign,
                        () -> cluster.epoch(id));
        var handover =
                new DirectoryHandover(
                        id,
                        logs,
                        partitions,
                        assignments,
                        replication.replicator(),
                        new DirectoryHandover.StallPolicy(30_000, Path.of("/metadata")));
        resignations = handover.resignations();
        applier =
                new ReplicaApplier(
                        replication.context(),
                        handover,
                        logs,
                        partitions,
                        (_, _) -> config,
                        assignments,
                        () -> cluster.epoch(id));
        scheduleDirectoryCheck(handover);
    }

    private LogDirectories openLogs(Path directory) {
        return LogDirectories.open(
                clock,
                tasks,
                new HandleCache(disk.mount(), 1_000),
                new Random(5),
                LogDirectorySettings.defaults(List.of(directory), null, -1),
                _ -> config);
    }

    /// Creates an empty log of the same partition, as the destination of a replica move.
    PartitionLog logInOtherDirectory(PartitionLog log) {
        return openLogs(Path.of("/other")).create(log.topicPartition(), log.topicId(), config);
    }

    private void scheduleDirectoryCheck(DirectoryHandover directories) {
        metadata.schedule(
                DirectoryHandover.CHECK_INTERVAL_MS,
                () -> {
                    applier.createMissingLogs(image);
                    directories.check(image);
                    scheduleDirectoryCheck(directories);
                });
    }

    void apply(ImageDelta delta, ClusterImage newer) {
        unappliedImages.add(() -> {
            image = newer;
            replication.onImage(delta, newer);
            applier.onImage(delta, newer);
        });
        Runnable applyOldest = () -> unappliedImages.remove().run();
        if (metadataDelayMs == 0) {
            metadata.execute(applyOldest);
        } else {
            metadata.schedule(metadataDelayMs, applyOldest);
        }
    }

    Partition partition(int index) {
        Partition found = partitions.get(new TopicPartition(ReplicaCluster.TOPIC, index));
        if (found == null) {
            throw new AssertionError("broker " + id + " has no replica of partition " + index);
        }
        return found;
    }
}
