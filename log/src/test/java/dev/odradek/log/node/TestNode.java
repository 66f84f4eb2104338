package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.log.Batches;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/// The logs of a node in a temporary directory, which a test can open and close repeatedly.
@SuppressWarnings("NullAway.Init") // open() sets what start() needs
public final class TestNode implements AutoCloseable {
    public static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    public static final Uuid ORDERS_ID = new Uuid(0x1234_5678_9abc_def0L, 42);

    public final Disk disk;
    public final Path path;
    public LogConfig config =
            LogConfig.defaults().with(RetentionConfig.DEFAULTS.withFileDeleteDelayMs(3_600_000));
    public boolean trustsPageCache;
    public int cleanedBytesMax = Integer.MAX_VALUE;
    public ProducerSettings producers = new ProducerSettings(86_400_000, false);
    public final AtomicLong wallMs = new AtomicLong(1_000);
    public final AtomicLong monotonicAheadMs = new AtomicLong();
    public HandleCache handles;
    public LogDirectories directories;

    public TestNode(Path path) {
        this(path, new RealDisk());
    }

    public TestNode(Path path, Disk disk) {
        this.path = path;
        this.disk = disk;
    }

    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return wallMs.get();
                }

                @Override
                public long nanoTime() {
                    return System.nanoTime() + monotonicAheadMs.get() * 1_000_000;
                }
            };

    /// Advances both clocks.
    public void advanceMs(long ms) {
        monotonicAheadMs.addAndGet(ms);
        wallMs.addAndGet(ms);
    }

    public PartitionLog start() {
        open();
        return directories.create(ORDERS, ORDERS_ID, config);
    }

    public void open() {
        handles = new HandleCache(disk, 100);
        var base = LogDirectorySettings.defaults(List.of(path), null, -1);
        var settings =
                new LogDirectorySettings(
                        base.directories(),
                        null,
                        -1,
                        DirectoryIo.Threads.fixed(1, 8),
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        base.initialDelayMs(),
                        FlushWindow.NONE,
                        trustsPageCache,
                        producers);
        directories =
                LogDirectories.open(
                        clock,
                        new ThreadTasks(
                                clock,
                                (name, failure) -> {
                                    throw new AssertionError(name, failure);
                                }),
                        handles,
                        new Random(1),
                        settings,
                        _ -> config);
    }

    public void stop() {
        directories.close(7);
        handles.close();
    }

    /// Simulates `kill -9`: written data remains, but no shutdown step runs.
    public void kill() {
        directories.abandon();
        handles.close();
    }

    public PartitionLog restart() {
        stop();
        return start();
    }

    public PartitionLog killAndRestart() {
        kill();
        return start();
    }

    /// Leaves the stopped log as Kafka would, or a crash before the first flush.
    public void deleteInventory() throws IOException {
        disk.delete(SegmentInventory.file(partitionPath()));
    }

    public Path partitionPath() {
        return path.resolve("orders-0");
    }

    @Override
    public void close() {
        kill();
    }

    /// Reads everything from `offset` up to `bound`, one slice at a time.
    public static ByteBuf readAll(PartitionLog log, long offset, ReadBound bound)
            throws IOException {
        ByteBuf all = Unpooled.buffer();
        long next = offset;
        while (true) {
            switch (log.read(next, 64 * 1024, bound, true)) {
                case LogSlice slice -> {
                    if (slice.isEmpty()) {
                        return all;
                    }
                    ByteBuf part = Unpooled.buffer();
                    try {
                        slice.readInto(part);
                    } finally {
                        slice.release();
                    }
                    long before = next;
                    var scanner = new dev.odradek.wire.record.BatchScanner().over(part);
                    while (scanner.next()) {
                        if (scanner.batch().lastOffset() >= next) {
                            all.writeBytes(scanner.batch().slice());
                            next = scanner.batch().nextOffset();
                        }
                    }
                    if (next == before) {
                        throw new AssertionError("no complete batch at offset " + next);
                    }
                }
                case LogRead.Remote _ -> throw new AssertionError("offset " + next + " is remote");
                case LogRead.OutOfRange range ->
                        throw new AssertionError("offset " + next + " is out of range: " + range);
            }
        }
    }

    public static List<String> values(PartitionLog log) throws IOException {
        return Batches.values(readAll(log, log.localStartOffset(), ReadBound.LOG_END));
    }
}
