package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The logs of a node on a simulated disk, in virtual time, run entirely on the calling thread.
@SuppressWarnings("NullAway.Init") // boot() sets the fields at each startup
public final class SimulatedNode {
    public static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    public static final Path DIRECTORY = Path.of("/data");
    public static final Path PARTITION = DIRECTORY.resolve("orders-0");

    // Larger than the number of files, because the order of cache evictions does not depend on the
    // seed.
    private static final int HANDLES = 10_000;

    public final SimClock clock = new SimClock();
    public final SimDisk disk;
    private final SplittableRandom random;
    private final LogConfig config;
    private HandleCache handles;
    public Disk mount;
    public SimTasks tasks;
    public LogDirectories directories;
    public FlushWindow flushWindow = FlushWindow.NONE;
    public boolean trustsPageCache = true;

    public SimulatedNode(SplittableRandom random, MetadataOrder order, LogConfig config) {
        this.random = random;
        this.disk = new SimDisk(random.split(), clock, order);
        this.config = config;
    }

    /// Creates the log directory durably, as if it had existed long before the broker starts.
    public void createDirectory() {
        try {
            Disk mount = disk.mount();
            mount.createDirectories(DIRECTORY);
            mount.syncDirectory(Path.of("/"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Starts the node.
    ///
    /// @return the log of [#ORDERS], or null if it does not exist
    public @Nullable PartitionLog boot() {
        return boot(clock);
    }

    /// Starts the node with a different clock from the one that drives its timers.
    @Nullable PartitionLog boot(Clock nodeClock) {
        if (directories != null && directories.isClosed()) {
            checkFilesClosed();
        }
        tasks = new SimTasks(clock, random.split());
        mount = disk.mount();
        handles = new HandleCache(mount, HANDLES);
        directories =
                LogDirectories.open(
                        nodeClock, tasks, handles, random.split(), settings(), _ -> config);
        return directories.get(ORDERS);
    }

    /// Checks that the node, which has stopped, has left no file open outside its cache.
    void checkFilesClosed() {
        handles.close();
        disk.checkFilesClosed(mount);
    }

    WriteBack writeBack() {
        return directories.writeBack(DIRECTORY);
    }

    private LogDirectorySettings settings() {
        return new LogDirectorySettings(
                List.of(DIRECTORY),
                null,
                -1,
                DirectoryIo.Threads.fixed(1, 8),
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                30_000,
                flushWindow,
                trustsPageCache,
                new ProducerSettings(86_400_000, false));
    }

    /// Returns the last offset of each batch in the segment files, without a call to the disk.
    Set<Long> storedLastOffsets() {
        return disk.peekNames(PARTITION).stream()
                .filter(name -> name.endsWith(".log"))
                .map(name -> Unpooled.wrappedBuffer(disk.peek(PARTITION.resolve(name))))
                .flatMap(bytes -> ModelBatch.read(bytes).stream())
                .map(ModelBatch::lastOffset)
                .collect(Collectors.toSet());
    }
}
