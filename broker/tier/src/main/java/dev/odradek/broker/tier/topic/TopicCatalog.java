package dev.odradek.broker.tier.topic;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.client.topic.Brokers;
import dev.odradek.broker.client.topic.ClusterBrokers;
import dev.odradek.broker.client.topic.TopicContext;
import dev.odradek.broker.client.topic.TopicCreator;
import dev.odradek.broker.client.topic.TopicUser;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.InternalTopics;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The catalog on `__remote_log_metadata`, which takes the place of Kafka's
/// `TopicBasedRemoteLogMetadataManager`.
///
/// | class | job |
/// | --- | --- |
/// | [TopicCatalog] | passes calls to the catalog's queue, and bounds their duration |
/// | [CatalogState] | decides which partitions are followed, and publishes their segments |
/// | [ShardRouter] | finds the shard of a partition |
/// | [MetadataShard] | reads and writes one partition of the topic |
/// | [CatalogSnapshot] | spares the replay at startup |
public final class TopicCatalog implements SegmentCatalog {
    private static final Logger log = LoggerFactory.getLogger(TopicCatalog.class);
    private static final int QUEUE_CAPACITY = 10_000;
    private static final long BACKOFF_MS_MAX = 5_000;

    /// The delay after activity before memory is freed and a snapshot is considered.
    static final long MAINTENANCE_DELAY_MS = 60_000;

    /// Fewer records are replayed faster than a large snapshot is written.
    static final int SNAPSHOT_RECORDS_MIN = 5_000;

    /// How long the start waits for a disk that does not deliver the snapshot.
    private static final long SNAPSHOT_WAIT_MS = 30_000;

    private final TaskQueue queue;

    /// Has one thread, so that snapshots are written one at a time.
    private final WorkerPool snapshots;

    private final CatalogContext context;
    private final SnapshotFile file;
    private final CatalogState state;
    private final TopicCreator creator;

    // Owned by the queue.
    private final Set<Call> calls = new LinkedHashSet<>();
    // The calls that have not begun, because their shard is not known yet.
    private final Set<Call> waiting = new LinkedHashSet<>();
    private TopicsImage topics = TopicsImage.EMPTY;
    private @Nullable CatalogSnapshot snapshot;
    private boolean isSnapshotPending = true;
    private boolean isConnected;
    private boolean isMaintenanceScheduled;
    private boolean isClosed;

    /// A pending call of [#latest] or [#record].
    ///
    /// @param start begins the work on a shard that follows the partition
    private record Call(
            RemotePartitionId partition,
            CompletableFuture<?> result,
            Consumer<MetadataShard> start) {}

    /// Creates the catalog of a broker, and starts reading its snapshot. Must be called before the
    /// node starts.
    ///
    /// @throws InvalidSettingException if an `rlmm.config.*` setting cannot be used
    public static TopicCatalog open(NodeContext node, ControllerClient controller) {
        var settings = CatalogSettings.of(node.config());
        PeerChannels producer = node.clients().channels(settings.listener(), settings.producer());
        PeerChannels consumer = node.clients().channels(settings.listener(), settings.consumer());
        var catalog =
                new TopicCatalog(
                        node.nodeId(),
                        settings,
                        node.tasks(),
                        node.clock(),
                        new SnapshotFile(
                                node.environment().disk(), node.config().logDirs().getFirst()),
                        queue ->
                                new ClusterBrokers(
                                        node,
                                        controller,
                                        user(settings),
                                        new CatalogConnector(
                                                node, settings, producer, consumer, queue),
                                        queue));
        node.metadata().publisher().subscribe(catalog::onImage);
        return catalog;
    }

    TopicCatalog(
            int nodeId,
            CatalogSettings settings,
            Tasks tasks,
            Clock clock,
            SnapshotFile file,
            Function<TaskQueue, Brokers> brokers) {
        this.queue = tasks.queue("remote-log-metadata", QUEUE_CAPACITY);
        this.snapshots = tasks.pool("remote-log-metadata-snapshot", 1);
        this.context =
                new CatalogContext(
                        nodeId,
                        settings,
                        new TopicContext(
                                user(settings),
                                brokers.apply(queue),
                                queue,
                                clock,
                                RateLimitedLog.forFailures(log)));
        this.file = file;
        this.state = new CatalogState(context, this::scheduleMaintenance, this::beginWaiting);
        this.creator =
                new TopicCreator(
                        context.client(),
                        new TopicCreator.Definition(
                                settings::newTopic,
                                "rlmm.config.remote.log.metadata.topic.replication.factor"),
                        settings.retryMs(),
                        () -> isClosed || topic() != null);
        ScheduledTask deadline = queue.schedule(SNAPSHOT_WAIT_MS, () -> onSnapshot(null));
        snapshots.execute(() -> {
            CatalogSnapshot read = file.read();
            deadline.cancel();
            queue.tryExecute(() -> onSnapshot(read));
        });
    }

    private static TopicUser user(CatalogSettings settings) {
        return new TopicUser(
                InternalTopics.REMOTE_LOG_METADATA,
                log,
                "Tiered storage",
                "the remote log metadata client",
                "Remote segments whose records were lost cannot be read",
                settings.requestTimeoutMs(),
                settings.pollMs(),
                BACKOFF_MS_MAX);
    }

    private void onSnapshot(@Nullable CatalogSnapshot read) {
        if (isSnapshotPending) {
            isSnapshotPending = false;
            snapshot = read;
            refresh(false);
        }
    }

    /// Called on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image) {
        if (!delta.topics().isEmpty()) {
            boolean hasDeletions = !delta.topics().deleted().isEmpty();
            queue.tryExecute(() -> {
                topics = image.topics();
                refresh(hasDeletions);
            });
        }
    }

    private @Nullable TopicImage topic() {
        return topics.topic(InternalTopics.REMOTE_LOG_METADATA);
    }

    /// Brings the shards in line with the cluster metadata.
    private void refresh(boolean hasDeletions) {
        if (!isConnected || isSnapshotPending || isClosed) {
            return;
        }
        TopicImage topic = topic();
        if (state.closeIfReplaced(topic)) {
            failCalls(InternalTopics.REMOTE_LOG_METADATA + " was deleted or given more partitions");
        }
        if (topic == null) {
            creator.create();
        } else if (state.isOpen()) {
            state.update(topic, topics, hasDeletions);
        } else if (!topic.partitions().isEmpty()) {
            state.open(topic, topics, snapshot);
            snapshot = null;
            beginWaiting();
            scheduleMaintenance();
        }
    }

    @Override
    public void start(Consumer<RemotePartitionId> onChange) {
        queue.tryExecute(() -> {
            state.onChange(onChange);
            context.brokers()
                    .open(() -> {
                        isConnected = true;
                        refresh(false);
                    });
        });
    }

    @Override
    public void assign(Set<RemotePartitionId> leaders, Set<RemotePartitionId> followers) {
        forEach(Stream.concat(leaders.stream(), followers.stream()), state::assign);
    }

    @Override
    public void release(Set<RemotePartitionId> partitions) {
        forEach(partitions.stream(), state::release);
    }

    /// Applies `action` on the queue, in an order that does not depend on the caller's collection.
    private void forEach(Stream<RemotePartitionId> partitions, Consumer<RemotePartitionId> action) {
        List<RemotePartitionId> sorted =
                partitions
                        .sorted(
                                Comparator.comparing(RemotePartitionId::topicId)
                                        .thenComparingInt(RemotePartitionId::partition))
                        .toList();
        queue.tryExecute(() -> sorted.forEach(action));
    }

    @Override
    public @Nullable RemoteSegments segments(RemotePartitionId partition) {
        return state.segments(partition);
    }

    /// Returns a live view of only those partitions that have segments and whose topic this broker
    /// does not know.
    @Override
    public Set<RemotePartitionId> custody() {
        return state.custody();
    }

    /// Also works for a partition that is not assigned.
    @Override
    public CompletableFuture<RemoteSegments> latest(RemotePartitionId partition) {
        var result = new CompletableFuture<RemoteSegments>();
        submit(
                new Call(
                        partition,
                        result,
                        shard -> {
                            Runnable onSynced =
                                    () -> {
                                        if (!result.isDone()) {
                                            result.complete(
                                                    Objects.requireNonNull(
                                                            shard.state().segments(partition)));
                                        }
                                    };
                            shard.reader().sync(onSynced);
                            var _ =
                                    result.exceptionally(_ -> {
                                        queue.tryExecute(() -> shard.reader().cancel(onSynced));
                                        return RemoteSegments.EMPTY;
                                    });
                        }));
        return result;
    }

    /// Also works for a partition that is not assigned. Deleting an unknown segment succeeds; any
    /// other impossible transition fails. Neither writes a record.
    ///
    /// @throws IllegalArgumentException if the segment has no epochs or an invalid offset range
    @Override
    public CompletableFuture<Void> record(RemoteSegment segment) {
        var change =
                new CatalogWriter.Change(
                        segment, CatalogRecords.encode(segment), new CompletableFuture<>());
        submit(new Call(segment.partition(), change.done(), shard -> shard.writer().write(change)));
        return change.done();
    }

    private void submit(Call call) {
        if (!queue.tryExecute(() -> register(call))) {
            fail(call, "The broker is shutting down");
        }
    }

    private void register(Call call) {
        if (isClosed) {
            fail(call, "The broker is shutting down");
            return;
        }
        calls.add(call);
        ScheduledTask timeout =
                queue.schedule(
                        context.settings().timeoutMs(),
                        () ->
                                fail(
                                        call,
                                        "The remote log metadata of %s was not available within %d ms. %s"
                                                .formatted(
                                                        call.partition(),
                                                        context.settings().timeoutMs(),
                                                        problem(call.partition()))));
        var _ =
                call.result()
                        .whenComplete((_, _) -> {
                            timeout.cancel();
                            queue.tryExecute(() -> {
                                calls.remove(call);
                                waiting.remove(call);
                                scheduleMaintenance();
                            });
                        });
        waiting.add(call);
        begin(call);
    }

    private void beginWaiting() {
        List.copyOf(waiting).forEach(this::begin);
    }

    private void begin(Call call) {
        if (!call.result().isDone() && state.isLocated(call.partition())) {
            waiting.remove(call);
            MetadataShard shard = state.shardOf(call.partition());
            shard.state().follow(call.partition());
            call.start().accept(shard);
            shard.load(call.partition());
        }
    }

    private String problem(RemotePartitionId partition) {
        if (state.isOpen()) {
            return state.problem(partition);
        }
        return isConnected
                ? InternalTopics.REMOTE_LOG_METADATA + " does not exist: " + creator.problem()
                : "The broker is not connected to " + InternalTopics.REMOTE_LOG_METADATA + " yet";
    }

    private void failCalls(String message) {
        List.copyOf(calls).forEach(call -> fail(call, message));
    }

    private static void fail(Call call, String message) {
        call.result()
                .completeExceptionally(
                        new StoreException(StoreException.Kind.UNAVAILABLE, message));
    }

    /// No timer runs while the catalog is idle.
    private void scheduleMaintenance() {
        if (isMaintenanceScheduled) {
            return;
        }
        isMaintenanceScheduled = true;
        var _ =
                queue.schedule(
                        MAINTENANCE_DELAY_MS,
                        () -> {
                            isMaintenanceScheduled = false;
                            state.trim(
                                    calls.stream().map(Call::partition).collect(Collectors.toSet())
                                            ::contains);
                            save(SNAPSHOT_RECORDS_MIN);
                        });
    }

    private void save(int recordsMin) {
        CatalogSnapshot saved = state.save(recordsMin);
        if (saved != null) {
            snapshots.tryExecute(() -> file.write(saved));
        }
    }

    /// Fails the pending calls, and writes the snapshot. Waits for the disk for a limited time.
    @Override
    public void close() {
        context.brokers().close();
        queue.tryExecute(() -> {
            isClosed = true;
            state.close();
            failCalls("The broker is shutting down");
            save(1);
        });
        queue.close();
        snapshots.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
