package dev.odradek.broker.metadata;

import dev.odradek.base.disk.DirectoryLock;
import dev.odradek.base.task.QueueLoad;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.controller.Controller;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LockFile;
import dev.odradek.metadata.SnapshotTrigger;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.MetadataQuorumConfig;
import dev.odradek.raft.driver.QuorumPeers;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The cluster metadata on this node: its replica of the metadata log, and the metadata image that
/// the rest of the node uses.
public final class ClusterMetadata implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 1_000_000;

    private final DirectoryLock lock;
    private final MetadataQuorum quorum;
    private final boolean soleVoter;
    private final PartitionLog log;
    private final TaskQueue queue;
    private final QueueLoad load;
    private final MetadataCache cluster = new MetadataCache();
    private final MetadataPublisher publisher;
    private final MeasuredListener follower;
    private @Nullable Controller controller;
    private volatile long reportedOffset = -1;

    /// Decides whether this release can serve the node's directories, before anything is written.
    @FunctionalInterface
    public interface StorageCheck {
        /// Throws if the node must not start.
        ///
        /// @param soleVoter whether this node is the only voter of the quorum
        void run(BrokerConfig config, MetadataStore store, boolean soleVoter) throws IOException;
    }

    private ClusterMetadata(
            DirectoryLock lock,
            MetadataQuorum quorum,
            boolean soleVoter,
            PartitionLog log,
            TaskQueue queue,
            QueueLoad load,
            Clock clock) {
        this.lock = lock;
        this.quorum = quorum;
        this.soleVoter = soleVoter;
        this.log = log;
        this.queue = queue;
        this.load = load;
        this.publisher = new MetadataPublisher(queue, cluster, quorum::catchUpOffset);
        this.follower = new MeasuredListener(publisher, clock);
    }

    /// Locks the metadata directory for this process until [#close()], and loads its content. The
    /// quorum starts with [#start()].
    ///
    /// @param peers sends requests to the quorum's other replicas
    /// @param onFailure called if the metadata directory fails, after which the process must exit
    /// @throws LogDirectoryException if another process has locked the directory
    public static ClusterMetadata open(
            BrokerConfig config,
            NodeEnvironment environment,
            MetadataQuorumConfig settings,
            QuorumPeers peers,
            StorageCheck check,
            Consumer<Throwable> onFailure)
            throws IOException {
        Path directory = config.metadataLogDir();
        DirectoryLock lock =
                LockFile.acquire(
                        environment.disk(),
                        directory,
                        config.logDirs().contains(directory) ? "log.dirs" : "metadata.log.dir");
        boolean opened = false;
        try {
            PartitionMetadataLog log = QuorumSetup.openLog(config, environment);
            MetadataStore store = QuorumSetup.openStore(config, environment, log);
            var quorum =
                    new MetadataQuorum(
                            settings,
                            environment.clock(),
                            environment.tasks(),
                            store,
                            peers,
                            environment.random(),
                            onFailure);
            // The lost records may have added other voters.
            boolean soleVoter =
                    quorum.voters().isOnly(settings.core().local().key()) && !store.isIncomplete();
            check.run(config, store, soleVoter);
            var load = new QueueLoad(environment.clock());
            var metadata =
                    new ClusterMetadata(
                            lock,
                            quorum,
                            soleVoter,
                            log.records(),
                            environment.tasks().queue("metadata", QUEUE_CAPACITY, load),
                            load,
                            environment.clock());
            if (!config.isController()) {
                metadata.publisher.snapshots(metadata.snapshots(config, environment));
            }
            opened = true;
            return metadata;
        } finally {
            if (!opened) {
                lock.close();
            }
        }
    }

    /// Creates the snapshot writer for a node without a controller. A controller writes its own
    /// snapshots.
    private ObserverSnapshots snapshots(BrokerConfig config, NodeEnvironment environment) {
        var trigger =
                new SnapshotTrigger(
                        environment.clock(),
                        config.get(QuorumSettings.METADATA_LOG_MAX_RECORD_BYTES_BETWEEN_SNAPSHOTS),
                        config.get(QuorumSettings.METADATA_LOG_MAX_SNAPSHOT_INTERVAL_MS));
        Quorum writer = Quorum.of(quorum);
        return new ObserverSnapshots(
                trigger,
                quorum::takeSnapshotRequest,
                image -> writer.writeSnapshot(image, _ -> {}));
    }

    /// Attaches this node's controller, which also follows the log. Must be called before
    /// [#start()].
    public void attachController(Controller own) {
        controller = own;
    }

    public MetadataQuorum quorum() {
        return quorum;
    }

    /// Whether this node was the only voter when the metadata log was opened.
    public boolean isSoleVoter() {
        return soleVoter;
    }

    /// The load of the queue that applies metadata images.
    public QueueLoad load() {
        return load;
    }

    /// The metadata log, for reading only.
    public PartitionLog log() {
        return log;
    }

    /// The cache of the current metadata image.
    public MetadataCache cluster() {
        return cluster;
    }

    /// The publisher that delivers metadata images to the rest of the node.
    public MetadataPublisher publisher() {
        return publisher;
    }

    /// The quorum listener that measures the publisher's batch processing.
    public MeasuredListener follower() {
        return follower;
    }

    /// Runs `task` on the metadata queue, so that it never overlaps with the application of an
    /// image.
    public void betweenImages(Runnable task) {
        queue.execute(task);
    }

    /// Like [#betweenImages], but drops the task if the node is shutting down.
    public void tryBetweenImages(Runnable task) {
        var _ = queue.tryExecute(task);
    }

    /// Returns a future that completes when this node has applied everything that it currently
    /// knows to be committed.
    public CompletableFuture<Void> appliedAllCommitted() {
        return publisher.whenApplied(committedOffset());
    }

    /// Returns the offset of the last record that this node knows to be committed. May be called on
    /// any thread.
    public long committedOffset() {
        Controller own = controller;
        return own != null && own.isActive()
                ? own.committedImage().provenance().offset()
                : Math.max(quorum.highWatermark() - 1, reportedOffset);
    }

    /// Records the committed offset that the active controller has reported in a response. It
    /// replaces even a higher one, because controllers can be restored from older metadata.
    public void onReportedCommit(long offset) {
        reportedOffset = offset;
    }

    /// Starts participating in the quorum, as a voter or an observer.
    public void start() {
        if (controller != null) {
            quorum.register(controller);
        }
        quorum.register(follower);
        quorum.start();
    }

    /// Stops applying images. The quorum and the controller keep running.
    public void stopFollowing() {
        queue.close();
    }

    @Override
    public void close() throws IOException {
        try {
            quorum.close();
        } finally {
            lock.close();
        }
    }
}
