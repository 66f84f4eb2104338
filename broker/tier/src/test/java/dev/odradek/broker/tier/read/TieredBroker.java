package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.PurgatoryMetrics;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.broker.tier.store.MemoryCatalog;
import dev.odradek.broker.tier.store.MemoryStore;
import dev.odradek.broker.tier.store.MemoryStore.Call;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongSupplier;

/// The fetch path of a broker with tiered storage, in virtual time. Its disk and its store are in
/// memory.
final class TieredBroker implements AutoCloseable {
    static final int MIB = 1024 * 1024;

    private static final Path DATA = Path.of("/data");

    final SimClock clock = new SimClock();
    final SimTasks tasks;
    final MemoryStore store = new MemoryStore();
    final MemoryCatalog catalog = new MemoryCatalog();
    final StoreHealth health = new StoreHealth(clock);
    final RemoteReads reads;
    final FetchService fetches;
    final TaskQueue loop;

    /// Returns the duration of the next task on a reader thread.
    LongSupplier latencyMs = () -> 30;

    private final TestLogs logs;
    private final Map<String, String> properties;
    private final Map<Integer, Partition> partitions = new HashMap<>();
    private final Metrics metrics = new Metrics(this::addMetrics);
    private BrokerConfig config;
    private long segmentCount;

    TieredBroker(long seed, Map<String, String> settings) {
        tasks = new SimTasks(clock, new Random(seed));
        loop = tasks.queue("loop", 100_000);
        logs = new TestLogs(DATA, disk(seed));
        properties = new HashMap<>(QuickStart.properties(DATA, List.of()));
        properties.putAll(settings);
        config = BrokerConfig.of(properties);
        reads = new RemoteReads(new DelayedPools(), clock, () -> config, store, catalog, health);
        PartitionLookup lookup =
                (_, _, index, _) ->
                        partitions.containsKey(index)
                                ? new PartitionLookup.Found(partition(index))
                                : new PartitionLookup.NotHosted(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        fetches =
                new FetchService(
                        lookup,
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(1_000, 100, new Random(seed)),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        clock,
                        new FetchService.Limits(55 * MIB, 300_000, true));
    }

    private Disk disk(long seed) {
        Disk disk = new SimDisk(new Random(seed), clock, MetadataOrder.JOURNALLED).mount();
        try {
            disk.createDirectories(DATA);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return disk;
    }

    /// Changes a setting of the running broker.
    void set(String name, String value) {
        properties.put(name, value);
        config = BrokerConfig.of(properties);
    }

    static RemotePartitionId id(int index) {
        return new RemotePartitionId(TestLogs.TOPIC_ID, new TopicPartition(TestLogs.TOPIC, index));
    }

    /// Creates a partition whose local log starts after the last of the segments.
    Partition tiered(int index, TestSegment... segments) {
        for (TestSegment segment : segments) {
            upload(index, segment);
        }
        return tiered(index, segments[segments.length - 1].nextOffset());
    }

    Partition tiered(int index, long localStartOffset) {
        partitions.put(index, logs.tiered(index, localStartOffset, reads.reader()));
        return partition(index);
    }

    Partition local(int index) {
        partitions.put(index, logs.led(index));
        return partition(index);
    }

    Partition partition(int index) {
        return Objects.requireNonNull(partitions.get(index));
    }

    RemoteSegment upload(int index, TestSegment segment) {
        RemoteSegment metadata = segment.metadata(id(index), new Uuid(1, ++segmentCount));
        store.put(metadata, segment.bytes(), segment.indexes());
        catalog.add(metadata);
        return metadata;
    }

    void append(int index, ByteBuf batch, AppendOrigin origin) {
        assertThat(partition(index).append(batch, origin, true))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    void append(int index) {
        append(index, TestLogs.batch("local"), AppendOrigin.CLIENT);
    }

    TestConsumer consumer() {
        return new TestConsumer(this);
    }

    /// Returns the requests for records so far.
    List<Call> downloads() {
        return store.calls(Operation.READ).stream().filter(call -> call.index() == null).toList();
    }

    long downloadedBytes() {
        return downloads().stream().mapToLong(Call::sizeBytes).sum();
    }

    long indexRequests(IndexType type) {
        return store.calls(Operation.READ).stream().filter(call -> call.index() == type).count();
    }

    long bufferBytes() {
        return (Long)
                Objects.requireNonNull(
                        metrics().value("odradek.server:type=RemoteReads,name=BufferBytes"));
    }

    MetricReader metrics() {
        return new MetricReader(metrics);
    }

    private void addMetrics(Metrics target) {
        BrokerMeters meters = logs.meters();
        reads.addMetrics(target);
        TrafficMetrics.addTiered(target, meters);
        PurgatoryMetrics.add(target, meters, fetches);
        PurgatoryMetrics.addTiered(target, meters, fetches);
    }

    /// Checks that all memory is freed once the readers have been idle.
    @Override
    public void close() {
        try {
            tasks.runForMs(10 * ReadStreams.IDLE_MS);
            assertThat(bufferBytes()).as("memory held while idle").isZero();
        } finally {
            reads.close();
            logs.close();
            // A thread that has used a page pool keeps one of its chunks until it ends.
            FastThreadLocal.removeAll();
        }
    }

    /// Pools whose tasks occupy a thread for the store's latency.
    private final class DelayedPools implements Tasks {
        @Override
        public TaskQueue queue(String name, int capacity) {
            return tasks.queue(name, capacity);
        }

        @Override
        public WorkerPool pool(String name, int threads) {
            TaskQueue timers = tasks.queue(name, 1);
            var freeAtMs = new long[threads];
            return new WorkerPool() {
                @Override
                public String name() {
                    return name;
                }

                @Override
                public void execute(Runnable task) {
                    Arrays.sort(freeAtMs);
                    long nowMs = clock.monotonicMs();
                    freeAtMs[0] = Math.max(freeAtMs[0], nowMs) + latencyMs.getAsLong();
                    timers.schedule(freeAtMs[0] - nowMs, task);
                }

                @Override
                public void close() {}
            };
        }
    }
}
