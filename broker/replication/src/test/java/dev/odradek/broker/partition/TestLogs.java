package dev.odradek.broker.partition;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.node.FlushWindow;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Creates partitions of broker 1 on real logs in a temporary directory.
public final class TestLogs implements AutoCloseable {
    public static final int BROKER = 1;
    public static final Uuid TOPIC_ID = new Uuid(11, 12);
    public static final String TOPIC = "orders";

    public final HandleCache handles;
    public final LogDirectories logs;

    /// Transaction verification is disabled unless a test enables it.
    public final ProducerSettings producers = new ProducerSettings(86_400_000, false);

    /// The wall-clock time that [#clock] returns.
    public volatile long wallMs = 1_000;

    /// Monotonic time is frozen. Otherwise writes would count as slow on a busy machine, and move
    /// to worker threads.
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return wallMs;
                }

                @Override
                public long nanoTime() {
                    return 0;
                }
            };

    private final ReplicaContext context = StandaloneBroker.context(BROKER, clock);

    public TestLogs(Path path) {
        this(path, new RealDisk());
    }

    public TestLogs(Path path, Disk disk) {
        this(path, disk, null);
    }

    /// @param simulated runs the background work of the logs; null for real threads
    public TestLogs(Path path, Disk disk, @Nullable Tasks simulated) {
        this(List.of(path), disk, simulated);
    }

    public TestLogs(List<Path> paths, Disk disk, @Nullable Tasks simulated) {
        handles = new HandleCache(disk, 100);
        var base = LogDirectorySettings.defaults(paths, null, -1);
        var settings =
                new LogDirectorySettings(
                        base.directories(),
                        null,
                        -1,
                        new DirectoryIo.Threads(() -> 1, () -> 8, () -> 8, () -> 1),
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        base.initialDelayMs(),
                        FlushWindow.NONE,
                        false,
                        producers);
        Tasks tasks =
                simulated != null
                        ? simulated
                        : new ThreadTasks(
                                clock,
                                (name, failure) -> {
                                    throw new AssertionError(name, failure);
                                });
        logs =
                LogDirectories.open(
                        clock, tasks, handles, new Random(1), settings, _ -> LogConfig.defaults());
    }

    /// Returns logs on a simulated disk, without threads or background work.
    public static TestLogs inMemory() {
        return inMemory(new SimTasks(new SimClock(), new Random(1)));
    }

    /// Like [#inMemory()], with workers that run on `tasks`.
    public static TestLogs inMemory(SimTasks tasks) {
        var disk = new SimDisk(new Random(1), new SimClock(), MetadataOrder.JOURNALLED);
        return new TestLogs(Path.of("/data"), disk.mount(), tasks);
    }

    /// Returns the clock of the logs. Its wall-clock time is fixed at [#wallMs].
    public Clock clock() {
        return clock;
    }

    public BrokerMeters meters() {
        return context.meters();
    }

    /// Creates a partition without a leader.
    public Partition partition(int index) {
        return partition(TOPIC, index, LogConfig.defaults());
    }

    public Partition partition(String topic, int index, LogConfig config) {
        PartitionLog log = logs.create(new TopicPartition(topic, index), TOPIC_ID, config);
        return new Partition(context, log);
    }

    /// Like [#led], for a partition with [TestTiering#CONFIG] on a broker with these lookups.
    public Partition tiered(int index, RemoteLookups lookups) {
        var tiered =
                new ReplicaContext(
                        BROKER,
                        clock,
                        context.brokers(),
                        context.proposals(),
                        context.lagMsMax(),
                        context.delays(),
                        context.meters(),
                        TestTiering.tier(lookups));
        var id = new TopicPartition(TOPIC, index);
        var partition = new Partition(tiered, logs.create(id, TOPIC_ID, TestTiering.CONFIG));
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        return partition;
    }

    /// Creates a partition that this broker leads in epoch 0 as the only replica.
    public Partition led(int index) {
        Partition partition = partition(index);
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        return partition;
    }

    /// Like [#led], for a partition whose offsets below `localStartOffset` are in remote storage.
    public Partition tiered(int index, long localStartOffset, RemoteReader reader) {
        LogConfig config =
                LogConfig.defaults().with(new TieringConfig(true, false, false, -1, -1, 0, -1));
        PartitionLog log = logs.create(new TopicPartition(TOPIC, index), TOPIC_ID, config);
        log.tiering()
                .restartFrom(0, localStartOffset, LeaderEpochs.EMPTY.assign(0, 0), new byte[0]);
        var partition =
                new Partition(
                        new ReplicaContext(
                                BROKER,
                                clock,
                                context.brokers(),
                                context.proposals(),
                                context.lagMsMax(),
                                context.delays(),
                                context.meters(),
                                new RemoteTier(RemoteStatus.NONE, RemoteLookups.NONE, reader)),
                        log);
        partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        return partition;
    }

    /// Returns the state of a partition that broker 1 leads while a reassignment adds broker 2.
    public static PartitionRegistration addingSecondReplica() {
        return new PartitionRegistration(
                List.of(BROKER, 2),
                List.of(),
                List.of(BROKER),
                List.of(),
                List.of(2),
                BROKER,
                LeaderRecoveryState.RECOVERED,
                0,
                1,
                List.of(),
                List.of());
    }

    public static PartitionRegistration registration(
            int leader, int leaderEpoch, List<Integer> replicas, List<Integer> isr) {
        return new PartitionRegistration(
                replicas,
                List.of(),
                isr,
                List.of(),
                List.of(),
                leader,
                LeaderRecoveryState.RECOVERED,
                leaderEpoch,
                leaderEpoch,
                List.of(),
                List.of());
    }

    /// Returns a batch without a producer ID.
    public static ByteBuf batch(String... values) {
        return batch(-1, -1, values);
    }

    public static ByteBuf batch(long producerId, int sequence, String... values) {
        return batchAt(1_000, producerId, sequence, values);
    }

    /// Returns a transactional batch.
    public static ByteBuf transactional(long producerId, int sequence, String... values) {
        return batchAt(1_000, producerId, sequence, true, values);
    }

    /// @param timestampMs the timestamp of every record
    public static ByteBuf batchAt(
            long timestampMs, long producerId, int sequence, String... values) {
        return batchAt(timestampMs, producerId, sequence, false, values);
    }

    private static ByteBuf batchAt(
            long timestampMs,
            long producerId,
            int sequence,
            boolean transactional,
            String... values) {
        ByteBuf target = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(target, Codec.of(Compression.NONE))
                        .producer(producerId, (short) (producerId < 0 ? -1 : 0), sequence)
                        .transactional(transactional)) {
            for (String value : values) {
                builder.append(timestampMs, (byte[]) null, value.getBytes(StandardCharsets.UTF_8));
            }
            builder.finish();
        }
        return target;
    }

    @Override
    public void close() {
        logs.abandon();
        handles.close();
    }
}
