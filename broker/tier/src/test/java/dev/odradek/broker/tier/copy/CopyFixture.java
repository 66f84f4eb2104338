package dev.odradek.broker.tier.copy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.BrokerStates;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.Replicator;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.broker.replica.local.DirectoryAssignments;
import dev.odradek.broker.replica.local.ReplicaApplier;
import dev.odradek.broker.replica.local.TopicConfigChanges;
import dev.odradek.broker.replica.local.TopicLogs;
import dev.odradek.broker.tier.store.MemoryCatalog;
import dev.odradek.broker.tier.store.MemoryStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/// Broker 1 with real logs and a copy manager, in virtual time. The test plays the controller and
/// the other brokers. The topic is tiered and keeps all records; each segment has ten.
final class CopyFixture {
    static final String TOPIC = "orders";
    static final Uuid TOPIC_ID = new Uuid(11, 12);
    static final RemotePartitionId ID =
            new RemotePartitionId(TOPIC_ID, new TopicPartition(TOPIC, 0));
    static final int SEGMENT_BYTES = records(0).readableBytes();
    static final Path DATA = Path.of("/data");
    static final long SETTLE_MS = 10_000;
    static final Map<String, String> PROPERTIES =
            Map.of(
                    "process.roles",
                    "broker",
                    "node.id",
                    "1",
                    "log.dirs",
                    "/data",
                    "controller.quorum.voters",
                    "9@127.0.0.1:9093",
                    "controller.listener.names",
                    "CONTROLLER",
                    "remote.log.storage.system.enable",
                    "true",
                    "remote.log.manager.task.interval.ms",
                    "1000",
                    "remote.log.manager.task.retry.backoff.max.ms",
                    "2000");

    private static final int LEADER_EPOCH_POSITION = 12;

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final SimDisk disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
    final MemoryStore store = new MemoryStore();
    final MemoryCatalog catalog = new MemoryCatalog();
    final StoreHealth health = new StoreHealth(clock);
    final HeldPool copiers = new HeldPool(tasks.pool("copiers", 100));
    final CopyManager manager;
    final Metrics metrics = new Metrics();

    /// Stands for the controller: the broker's metadata is confirmed when this completes.
    CompletableFuture<Void> catchUp = CompletableFuture.completedFuture(null);

    /// The number of tasks and timers that the manager has submitted.
    long managerTasks;

    /// Whether broker 2 is running.
    boolean isOtherAlive;

    private final LiveConfig live;
    private final Partitions partitions = new Partitions();
    private final List<MetadataPublisher.Subscriber> subscribers;
    private ClusterImage image = ClusterImage.EMPTY;
    private long foreignIds;

    CopyFixture() {
        this(Map.of());
    }

    /// @param settings added to [#PROPERTIES]
    CopyFixture(Map<String, String> settings) {
        var properties = new HashMap<>(PROPERTIES);
        properties.putAll(settings);
        live = new LiveConfig(BrokerConfig.of(properties));
        var handles = new HandleCache(disk.mount(), 1_000);
        format();
        var logs =
                LogDirectories.open(
                        clock,
                        tasks,
                        handles,
                        new Random(2),
                        LogDirectorySettings.defaults(List.of(DATA), null, -1),
                        _ -> LogConfig.defaults());
        var replicas =
                new ReplicaContext(
                        1,
                        clock,
                        new OtherBroker(),
                        (_, _) -> {},
                        () -> 30_000,
                        StandaloneBroker.noDelays(clock),
                        new BrokerMeters(clock),
                        RemoteTier.NONE);
        var applier =
                new ReplicaApplier(
                        replicas,
                        Replicator.NONE,
                        logs,
                        partitions,
                        (at, topic) -> TopicLogs.of(live.current(), topic, live.topic(at, topic)),
                        new DirectoryAssignments(
                                1, tasks.queue("lifecycle", 100), (_, _) -> {}, () -> 1),
                        () -> 1);
        manager =
                new CopyManager(
                        new CopyManager.Broker(
                                new NodeEnvironment(clock, new HeldTasks(), handles, new Random(3)),
                                live::current,
                                partitions,
                                replicas.meters(),
                                () -> catchUp),
                        new CopyManager.Remote(store, catalog, health));
        manager.addMetrics(metrics);
        TrafficMetrics.addTiered(metrics, replicas.meters());
        subscribers = List.of(live, new TopicConfigChanges(live, applier), applier, manager);
        publish();
    }

    private void format() {
        try {
            disk.mount().createDirectories(DATA);
            MetaProperties.of("cluster", 1, new Uuid(31, 1)).write(disk.mount(), DATA);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns a started broker that leads the topic's only partition.
    static CopyFixture leader() {
        var fixture = new CopyFixture();
        fixture.start();
        fixture.createTopic(1);
        return fixture;
    }

    void start(RemotePartitionId... loadedLogs) {
        manager.start(List.of(loadedLogs));
        tasks.runDue();
    }

    /// Runs long enough for flushes, retries and the confirmation of the metadata.
    void run() {
        tasks.runForMs(3_000);
    }

    // --- The controller --------------------------------------------------------------------------

    private void publish(Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(VersionedRecord.of(record, 0));
        }
        publish(delta);
    }

    private void publish(ImageDelta delta) {
        image = delta.apply(Provenance.NONE);
        subscribers.forEach(subscriber -> subscriber.onImage(delta, image));
    }

    void createTopic(int partitionCount) {
        publish(topicRecords(partitionCount).toArray(Message[]::new));
        tasks.runDue();
    }

    static List<Message> topicRecords(int partitionCount) {
        List<Message> records = new ArrayList<>();
        records.add(new TopicRecord().name(TOPIC).topicId(TOPIC_ID));
        records.add(topicConfig("remote.storage.enable", "true"));
        records.add(topicConfig("retention.ms", "-1"));
        for (int index = 0; index < partitionCount; index++) {
            records.add(
                    new PartitionRecord()
                            .topicId(TOPIC_ID)
                            .partitionId(index)
                            .leaderEpoch(0)
                            .partitionEpoch(0)
                            .leader(1)
                            .replicas(List.of(1, 2))
                            .isr(List.of(1)));
        }
        return records;
    }

    /// Loads a metadata snapshot that lacks the topic.
    void forgetTopic() {
        publish(ImageDelta.ofSnapshot(image));
    }

    void deleteTopic() {
        publish(new RemoveTopicRecord().topicId(TOPIC_ID));
    }

    /// Starts the next leader epoch of partition 0.
    void elect(int leader) {
        publish(change().leader(leader).isr(List.of(leader)));
    }

    void reassignToOtherBroker() {
        publish(change().leader(2).isr(List.of(2)).replicas(List.of(2)));
    }

    private static PartitionChangeRecord change() {
        return new PartitionChangeRecord().topicId(TOPIC_ID).partitionId(0);
    }

    void configure(String name, Object value) {
        publish(topicConfig(name, value.toString()));
    }

    void disableTiering() {
        publish(
                topicConfig("remote.log.delete.on.disable", "true"),
                topicConfig("remote.storage.enable", "false"));
    }

    void configureBrokers(String name, Object value) {
        publish(
                new ConfigRecord()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName("")
                        .name(name)
                        .value(value.toString()));
    }

    private static ConfigRecord topicConfig(String name, String value) {
        return new ConfigRecord()
                .resourceType(ConfigResource.Type.TOPIC.code())
                .resourceName(TOPIC)
                .name(name)
                .value(value);
    }

    // --- The log ---------------------------------------------------------------------------------

    Partition partition(int index) {
        return requireNonNull(partitions.get(new TopicPartition(TOPIC, index)));
    }

    PartitionLog log() {
        return partition(0).log();
    }

    private static ByteBuf records(long timestampMs) {
        return TestLogs.batchAt(
                timestampMs, -1, -1, Collections.nCopies(10, "value").toArray(String[]::new));
    }

    /// Appends ten records without rolling.
    void append(int index) {
        assertThat(partition(index).append(records(clock.wallMs()), AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    void addSegments(int count) {
        for (int i = 0; i < count; i++) {
            append(0);
            log().roll();
        }
    }

    /// Appends ten committed records as the follower of a leader in `epoch`.
    void replicate(int epoch) {
        ByteBuf batch = records(clock.wallMs());
        batch.setLong(0, log().logEndOffset()).setInt(LEADER_EPOCH_POSITION, epoch);
        Partition follower = partition(0);
        AppendOutcome outcome =
                follower.writeAsFollower(
                        follower.leadership().epoch(),
                        SEGMENT_BYTES,
                        log -> {
                            AppendOutcome appended = log.appendAsFollower(batch);
                            log.highWatermark(log.logEndOffset());
                            return appended;
                        });
        assertThat(outcome).isInstanceOf(AppendOutcome.Appended.class);
    }

    void replicateSegments(int count, int epoch) {
        for (int i = 0; i < count; i++) {
            replicate(epoch);
            log().roll();
        }
    }

    /// Appends one transactional record.
    void beginTransaction(long producerId) {
        Partition leader = partition(0);
        VerificationGuard guard = leader.startVerification(producerId, (short) 0, 0, false).guard();
        ByteBuf batch = TestLogs.transactional(producerId, 0, "open");
        assertThat(leader.append(batch, AppendOrigin.CLIENT, false, Partition.ANY_EPOCH, guard, 0))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    void commitTransaction(long producerId) {
        ByteBuf marker =
                ControlRecords.markerBatch(
                        producerId, (short) 0, clock.wallMs(), new EndTxnMarker(true, 0));
        assertThat(partition(0).append(marker, AppendOrigin.COORDINATOR, false))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Adds segments, and waits until they are copied.
    void tier(int count) {
        addSegments(count);
        run();
        assertThat(lastTieredOffset()).isEqualTo(log().logEndOffset() - 1);
    }

    /// Deletes all local segments that are tiered.
    void deleteLocalCopies() {
        configure("local.retention.bytes", 0);
        log().maintenance().applyRetention();
    }

    /// Leaves only the leader epochs that a restart without their checkpoint would rebuild.
    void loseRemoteEpochs() {
        var epochs = log().epochs();
        assertThat(
                        log().tiering()
                                .extendEpochs(
                                        epochs, epochs.truncateFromStart(log().localStartOffset())))
                .isTrue();
    }

    void deleteRecords(long offset) {
        assertThat(partition(0).deleteRecordsBefore(offset, _ -> {})).isEqualTo(ErrorCode.NONE);
    }

    long lastTieredOffset() {
        return log().tiering().lastTieredOffset();
    }

    // --- Remote storage --------------------------------------------------------------------------

    /// Adds a copy by broker 2 of records in one leader epoch.
    RemoteSegment addForeign(long startOffset, long endOffset, int epoch, SegmentState state) {
        return addForeign(List.of(new EpochEntry(epoch, startOffset)), endOffset, state);
    }

    RemoteSegment addForeign(List<EpochEntry> epochs, long endOffset, SegmentState state) {
        long startOffset = epochs.getFirst().startOffset();
        var segment =
                new RemoteSegment(
                        ID,
                        new Uuid(2, ++foreignIds),
                        startOffset,
                        endOffset,
                        clock.wallMs(),
                        (int) (endOffset + 1 - startOffset) * SEGMENT_BYTES / 10,
                        epochs,
                        true,
                        null,
                        SegmentState.COPY_STARTED,
                        2,
                        clock.wallMs());
        putObjects(segment);
        catalog.add(segment);
        return changeState(segment, state);
    }

    /// Records a state change by broker 2.
    RemoteSegment changeState(RemoteSegment segment, SegmentState state) {
        RemoteSegment changed = segment.withState(state, 2, clock.wallMs());
        catalog.add(changed);
        return changed;
    }

    /// Deletes a segment as broker 2.
    void deleteAsOther(RemoteSegment segment) {
        changeState(segment, SegmentState.DELETE_STARTED);
        store.ids().remove(segment.id());
        changeState(segment, SegmentState.DELETE_FINISHED);
    }

    void putObjects(RemoteSegment segment) {
        store.put(segment, new byte[0], Map.of());
    }

    /// Makes the next upload hang until [HeldPool#resume].
    void holdNextUpload() {
        catalog.gate(segment -> {
            if (segment.state() == SegmentState.COPY_STARTED) {
                copiers.hold();
                openCatalog();
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    void failRecords(SegmentState state) {
        catalog.gate(segment ->
                segment.state() == state
                        ? CompletableFuture.failedFuture(unavailable())
                        : CompletableFuture.completedFuture(null));
    }

    void openCatalog() {
        catalog.gate(_ -> CompletableFuture.completedFuture(null));
    }

    static StoreException unavailable() {
        return new StoreException(Kind.UNAVAILABLE, "injected failure");
    }

    List<RemoteSegment> segments() {
        return List.copyOf(catalog.all(ID).all());
    }

    /// Asserts that the catalog lists exactly these finished copies, such as "0-9", and that the
    /// store has exactly their objects.
    void assertRemote(String... ranges) {
        assertThat(segments())
                .extracting(each -> each.startOffset() + "-" + each.endOffset())
                .containsExactly(ranges);
        assertThat(segments()).allMatch(each -> each.state() == SegmentState.COPY_FINISHED);
        assertThat(store.ids())
                .containsExactlyInAnyOrderElementsOf(
                        segments().stream().map(RemoteSegment::id).toList());
    }

    long storageGauge(String name) throws MalformedObjectNameException {
        return ((Number)
                        requireNonNull(
                                metric("odradek.server:type=RemoteStorage,name=" + name, "Value")))
                .longValue();
    }

    /// Returns null if there is no such metric.
    @Nullable Object metric(String name, String attribute) throws MalformedObjectNameException {
        Metric metric = metrics.find(new ObjectName(name));
        return metric == null ? null : metric.read(attribute);
    }

    private final class OtherBroker implements BrokerStates {
        @Override
        public boolean isEligible(int brokerId) {
            return false;
        }

        @Override
        public boolean isAlive(int brokerId) {
            return isOtherAlive;
        }

        @Override
        public long epoch(int brokerId) {
            return UNKNOWN_EPOCH;
        }
    }

    private final class HeldTasks implements Tasks {
        @Override
        public TaskQueue queue(String name, int capacity) {
            return new CountingQueue(tasks.queue(name, capacity), () -> managerTasks++);
        }

        @Override
        public WorkerPool pool(String name, int threads) {
            return name.equals("remote-log-copier") ? copiers : tasks.pool(name, threads);
        }
    }

    private record CountingQueue(TaskQueue queue, Runnable count) implements TaskQueue {
        @Override
        public String name() {
            return queue.name();
        }

        @Override
        public boolean offer(Runnable task) {
            count.run();
            return queue.offer(task);
        }

        @Override
        public void execute(Runnable task) {
            count.run();
            queue.execute(task);
        }

        @Override
        public ScheduledTask schedule(long delayMs, Runnable task) {
            count.run();
            return queue.schedule(delayMs, task);
        }

        @Override
        public boolean isOwner() {
            return queue.isOwner();
        }

        @Override
        public void close() {
            queue.close();
        }
    }
}
