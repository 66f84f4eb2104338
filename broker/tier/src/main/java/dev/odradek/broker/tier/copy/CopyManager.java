package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Keeps a [TieredPartition] for each partition whose remote segments concern this broker, and
/// passes on the changes of the metadata, the catalog and the settings.
@OwnedBy("the tier queue; the public methods may be called on any thread")
public final class CopyManager implements MetadataPublisher.Subscriber {
    private static final int QUEUE_CAPACITY = 100_000;

    /// An abandoned call loses nothing, so a stop waits only for calls that are about to return.
    private static final long CLOSE_TIMEOUT_MS = 500;

    /// The remote storage of a broker.
    public record Remote(SegmentStore store, SegmentCatalog catalog, StoreHealth health) {}

    /// The parts of the broker that the manager works with.
    ///
    /// @param config supplies the current config, including dynamic updates
    /// @param catchUp completes when the broker has applied all metadata that was committed before
    ///   the call
    public record Broker(
            NodeEnvironment environment,
            Supplier<BrokerConfig> config,
            Partitions partitions,
            BrokerMeters meters,
            Supplier<CompletableFuture<Void>> catchUp) {}

    private final TaskQueue thread;
    private final TierQueue queue;
    private final CopyContext context;
    private final Partitions replicas;
    private final Sweep sweep;
    private final PendingDeletions pendingDeletions;
    // The catalog's listener reads this map on other threads.
    private final Map<RemotePartitionId, TieredPartition> partitions = new ConcurrentHashMap<>();
    // Whether the catalog was told that this broker leads a partition.
    private final Map<RemotePartitionId, Boolean> assigned = new LinkedHashMap<>();
    // The tracked partitions that the image lacks.
    private final Set<RemotePartitionId> absent = new LinkedHashSet<>();
    private TopicsImage topics = TopicsImage.EMPTY;

    public CopyManager(Broker broker, Remote remote) {
        NodeEnvironment environment = broker.environment();
        var settings = new CopySettings(broker.config());
        this.thread = environment.tasks().queue("remote-log-manager", QUEUE_CAPACITY);
        this.queue = new TierQueue(thread, settings, environment.random());
        this.replicas = broker.partitions();
        var metrics = new CopyMetrics(broker.meters());
        WorkerPool disk = environment.tasks().pool("remote-log-disk", settings::diskThreads);
        this.context =
                new CopyContext(
                        settings,
                        environment.clock(),
                        queue,
                        remote.store(),
                        remote.catalog(),
                        lane(broker, remote, Operation.COPY, "copier", settings::copyThreads),
                        lane(broker, remote, Operation.DELETE, "deleter", settings::deleteThreads),
                        disk,
                        new Leases(disk),
                        new CopyQuota(queue, environment.clock(), settings),
                        new MetadataBarrier(queue, settings, broker.catchUp()),
                        new Deadlines(queue, environment.clock(), settings),
                        metrics,
                        environment::randomId);
        this.sweep = new Sweep(context.barrier(), this::exists, this::onSwept);
        this.pendingDeletions =
                new PendingDeletions(
                        queue,
                        disk,
                        environment.disk(),
                        broker.config().get().logDirs().getFirst());
    }

    private StoreLane lane(
            Broker broker, Remote remote, Operation operation, String name, IntSupplier threads) {
        return new StoreLane(
                operation,
                queue,
                broker.environment().tasks().pool("remote-log-" + name, threads),
                new TaskSlots(queue, threads),
                remote.health());
    }

    /// Starts the catalog and tests the store.
    ///
    /// @param loadedLogs the logs that the broker found on its disks. Their topics may have been
    ///   deleted while it was down
    public void start(List<RemotePartitionId> loadedLogs) {
        queue.execute(() -> {
            context.catalog().start(this::onCatalogChange);
            new StoreProbe(context).run();
            loadedLogs.forEach(sweep::examine);
            pendingDeletions.load(this::resumeDeletion);
            context.catalog().custody().forEach(sweep::examine);
            partitions.values().forEach(TieredPartition::wake);
        });
    }

    /// Must be called after the replicas have applied the image.
    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        if (!delta.topics().isEmpty()
                || !delta.topics().recordedDeletions().isEmpty()
                || !delta.configs().isEmpty()) {
            var changes = ImageChanges.of(delta, image, context.settings().brokerId());
            queue.execute(() -> apply(changes, image.topics()));
        }
    }

    /// Reports replicas that were created after their image was applied.
    public void onLateReplicas(Collection<TopicPartition> created) {
        List<TopicPartition> copy = List.copyOf(created);
        queue.execute(() -> refresh(copy));
    }

    private void onCatalogChange(RemotePartitionId id) {
        TieredPartition known = partitions.get(id);
        if (known != null) {
            known.wake();
        } else {
            queue.execute(() -> examineIfInCustody(id));
        }
    }

    private void examineIfInCustody(RemotePartitionId id) {
        var segments = context.catalog().segments(id);
        if (segments != null && !segments.isEmpty()) {
            sweep.examine(id);
        }
    }

    private void apply(ImageChanges changes, TopicsImage latest) {
        topics = latest;
        changes.recordedDeletions().forEach(sweep::onDeletionRecorded);
        changes.createdTopics().forEach(sweep::onCreated);
        absent.stream().filter(this::exists).toList().forEach(this::onReturned);
        if (changes.hasDeletedTopics()) {
            // None of these partitions can be newer than the image.
            partitions.forEach((id, partition) -> {
                if (!exists(id)) {
                    onAbsent(partition, changes.ledBeforeDeletion().contains(id));
                }
            });
            context.catalog().custody().forEach(sweep::examine);
        }
        refresh(changes.replicas());
        if (changes.hasBrokerConfigs()) {
            context.quota().onSettingsChanged();
            context.copies().slots().grant();
            context.deletes().slots().grant();
            partitions.values().forEach(TieredPartition::wake);
        }
    }

    private boolean exists(RemotePartitionId id) {
        return topics.partition(id.topicId(), id.partition()) != null;
    }

    private void resumeDeletion(RemotePartitionId id) {
        if (exists(id)) {
            pendingDeletions.remove(id);
        } else {
            sweep.onDeletionRecorded(id.topicId());
            sweep.examine(id);
        }
    }

    private void onSwept(RemotePartitionId id) {
        if (!partitions.containsKey(id)) {
            assign(Map.of(id, false));
        }
        onAbsent(track(id), false);
    }

    private void onAbsent(TieredPartition partition, boolean wasLeader) {
        absent.add(partition.id());
        if (sweep.isDeleted(partition.id())) {
            pendingDeletions.add(partition.id());
            partition.onTopicDeleted(wasLeader);
        } else {
            partition.onOrphaned();
        }
    }

    private void onReturned(RemotePartitionId id) {
        absent.remove(id);
        pendingDeletions.remove(id);
        track(id).onReturned();
    }

    /// Brings the given partitions in line with the replicas that this broker hosts.
    private void refresh(Collection<TopicPartition> changed) {
        Map<RemotePartitionId, Boolean> roles = new LinkedHashMap<>();
        for (TopicPartition name : changed) {
            TopicImage topic = topics.topic(name.topic());
            PartitionRegistration registration =
                    topic == null ? null : topic.partition(name.partition());
            if (topic == null || registration == null) {
                continue;
            }
            var id = new RemotePartitionId(topic.id(), name);
            int brokerId = context.settings().brokerId();
            Partition replica = replicas.get(name);
            TieredPartition known = partitions.get(id);
            if (!registration.replicas().contains(brokerId)) {
                if (known != null) {
                    known.setReplica(null);
                }
            } else if (replica != null
                    && replica.topicId().equals(topic.id())
                    && (known != null || TieredPartition.mayHaveSegments(replica))) {
                roles.put(id, registration.leader() == brokerId);
                track(id).setReplica(replica);
            }
        }
        assign(roles);
    }

    private TieredPartition track(RemotePartitionId id) {
        return partitions.computeIfAbsent(id, _ -> new TieredPartition(context, id, this::onDone));
    }

    /// @param roles whether this broker leads each partition
    private void assign(Map<RemotePartitionId, Boolean> roles) {
        Set<RemotePartitionId> leaders = new LinkedHashSet<>();
        Set<RemotePartitionId> followers = new LinkedHashSet<>();
        roles.forEach((id, isLeader) -> {
            if (!isLeader.equals(assigned.put(id, isLeader))) {
                (isLeader ? leaders : followers).add(id);
            }
        });
        if (!leaders.isEmpty() || !followers.isEmpty()) {
            context.catalog().assign(leaders, followers);
        }
    }

    private void onDone(TieredPartition partition) {
        RemotePartitionId id = partition.id();
        partitions.remove(id);
        assigned.remove(id);
        absent.remove(id);
        pendingDeletions.remove(id);
        // A change that the catalog reported just before the removal has reached no one.
        examineIfInCustody(id);
        context.catalog().release(Set.of(id));
    }

    /// Returns the delays that the copy quota has imposed.
    public Histogram throttleTimesMs() {
        return context.quota().throttleTimesMs();
    }

    public void addMetrics(Metrics metrics) {
        context.metrics().register(metrics, context.copies().slots());
    }

    /// Starts no further work, and ignores the results of work in flight.
    public void stop() {
        thread.close();
    }

    /// Called after [#stop]. Calls that hang in the store are interrupted and abandoned; the next
    /// leader deletes what they leave.
    public void close(NodePart.Shutdown shutdown) {
        context.copies().pool().close(CLOSE_TIMEOUT_MS);
        context.deletes().pool().close(CLOSE_TIMEOUT_MS);
        shutdown.step(
                "the files of remote copies",
                () -> {
                    context.disk().close();
                    context.leases().closeAll();
                });
    }

    /// Returns the led partitions with offsets that no remote segment has. Thread-safe.
    public Set<RemotePartitionId> partitionsWithGaps() {
        return context.metrics().withGaps();
    }
}
