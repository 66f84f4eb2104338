package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.recover.LogRecovery;
import dev.odradek.log.recover.LogStart;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.log.recover.RecoveryRequest;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// One log on a simulated disk, without a node around it. Its background tasks run only in
/// [#runTasks], and the disk keeps any subset of the unsynced directory changes at a power cut.
/// Closing the fixture checks that the log has left no file open, and that it has made the call
/// that a [SimulatedLogFiles#before] step waits for.
final class SimulatedLog implements AutoCloseable {
    static final Path DIRECTORY = Path.of("/data/orders-0");
    static final Uuid TOPIC_ID = new Uuid(1, 2);
    static final long START_MS = 100_000;
    static final long PRODUCER_EXPIRATION_MS = 1_000_000;

    /// The size of every [#batchAt].
    static final int BATCH_BYTES = batchAt(0).readableBytes();

    /// The tiering of a log that copies at once, and keeps no copied segment locally.
    static final TieringConfig TIERED = new TieringConfig(true, false, false, -1, 0, 0, -1);

    final SimClock clock = new SimClock();
    final SimDisk disk;
    final SimulatedLogFiles files;
    final Workers workers = new Workers();
    final StoredOffsets checkpoints = new StoredOffsets();
    PartitionLog log;
    HandleCache handles;
    boolean loadsAsTiered;

    SimulatedLog() {
        this(1);
    }

    SimulatedLog(long seed) {
        clock.skewWallMs(START_MS - clock.wallMs());
        disk = new SimDisk(new SplittableRandom(seed), clock, MetadataOrder.ANY);
        files = new SimulatedLogFiles(disk, DIRECTORY);
        handles = new HandleCache(disk.mount(), 1_000);
        try {
            disk.mount().createDirectories(DIRECTORY);
            disk.syncFromOtherProcess();
            PartitionMetadata.writeUnforced(disk.mount(), DIRECTORY, TOPIC_ID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LogConfig config =
                LogConfig.defaults()
                        .with(SegmentConfig.DEFAULTS.withIndexIntervalBytes(0))
                        .with(RetentionConfig.FOREVER);
        log = newLog(config, LogRecovery.fresh(request(config, Trust.CLEAN_STOP)));
    }

    // --- Records ---------------------------------------------------------------------------------

    static long timestampOf(long offset) {
        return 1_000 + 10 * (offset % 100);
    }

    /// Returns the batch with one record that [#append] writes at an offset.
    static ByteBuf batchAt(long offset) {
        return batchAt(offset, 0);
    }

    static ByteBuf batchAt(long offset, int epoch) {
        return batch().offset(offset)
                .epoch(epoch)
                .at(timestampOf(offset))
                .of("v" + (100 + offset % 100));
    }

    static ByteBuf batches(long... offsets) {
        return Unpooled.copiedBuffer(
                LongStream.of(offsets).mapToObj(SimulatedLog::batchAt).toArray(ByteBuf[]::new));
    }

    /// Appends and commits batches in the latest leader epoch.
    void append(int count) {
        for (int i = 0; i < count; i++) {
            append(batchAt(log.logEndOffset(), Math.max(0, log.latestEpoch())));
        }
    }

    void append(ByteBuf records) {
        assertThat(log.appendAsFollower(records)).isInstanceOf(AppendOutcome.Appended.class);
        log.highWatermark(log.logEndOffset());
    }

    /// Appends a segment for each number of batches. The last stays active.
    void appendSegments(int... counts) {
        for (int count : counts) {
            log.roll();
            append(count);
        }
    }

    /// Returns the result of a read, already released.
    LogSlice read(long offset, int maxBytes, ReadBound bound) {
        var slice = (LogSlice) log.read(offset, maxBytes, bound, false);
        slice.release();
        return slice;
    }

    /// Returns the base offsets of the batches that a follower would fetch.
    List<Long> offsets() throws IOException {
        var offsets = new ArrayList<Long>();
        for (var scanner = new BatchScanner().over(content()); scanner.next(); ) {
            offsets.add(scanner.batch().baseOffset());
        }
        return offsets;
    }

    ByteBuf content() throws IOException {
        return contentFrom(log.localStartOffset());
    }

    ByteBuf contentFrom(long offset) throws IOException {
        ByteBuf all = Unpooled.buffer();
        for (long next = offset; next < log.logEndOffset(); ) {
            var slice = (LogSlice) log.read(next, Integer.MAX_VALUE, ReadBound.LOG_END, true);
            try {
                slice.readInto(all);
                assertThat(slice.wholeBatches().nextOffset()).isGreaterThan(next);
                next = slice.wholeBatches().nextOffset();
            } finally {
                slice.release();
            }
        }
        return all;
    }

    void compact() {
        log.reconfigure(
                log.config().with(new CompactionConfig(true, 60_000, 0, Long.MAX_VALUE, 0.5)));
    }

    /// Inspects the segment that contains this offset, and checks that it is damaged.
    SegmentRepair locateDamage(long offset) throws IOException {
        log.repair().suspect(offset, "a test has changed it");
        SegmentRepair repair = log.repair().damaged().getFirst();
        assertThat(repair.inspect(() -> false)).isTrue();
        return repair;
    }

    // --- Time and restarts -----------------------------------------------------------------------

    /// Advances the clock without running a task.
    void advanceMs(long ms) {
        new SimTasks(clock, new SplittableRandom(1)).runForMs(ms);
    }

    /// Runs the tasks that are due, including those that they submit.
    void runTasks() {
        while (workers.takeDue() instanceof Task task) {
            task.action().run();
        }
    }

    /// Completes the background work, flushes the log, and checkpoints its recovery point.
    void flushAndCheckpoint() {
        runTasks();
        log.maintenance().flush();
        checkpoints.recoveryPoint = log.checkpointOffset();
    }

    void restart() throws IOException {
        log.maintenance().close();
        checkpoints.recoveryPoint = log.checkpointOffset();
        close();
        disk.kill();
        load(Trust.CLEAN_STOP);
    }

    void killAndRestart() throws IOException {
        disk.kill();
        load(Trust.PAGE_CACHE);
    }

    void cutPowerAndRestart() throws IOException {
        disk.cutPower();
        load(Trust.FLUSHED);
    }

    private void load(Trust trust) throws IOException {
        workers.tasks.clear();
        handles = new HandleCache(disk.mount(), 1_000);
        LogConfig config = log.config();
        log =
                newLog(
                        config,
                        LogRecovery.open(request(config, trust), null, RecoveryCheck.REPAIRABLE));
        log.maintenance().markFromEarlierProcess();
        log.highWatermark(log.logEndOffset());
    }

    private RecoveryRequest request(LogConfig config, Trust trust) {
        return new RecoveryRequest(
                handles,
                DIRECTORY,
                config.segments(),
                producerSettings(),
                LogStart.of(config.tiering().enabled(), checkpoints.logStart, null),
                checkpoints.recoveryPoint,
                trust,
                false,
                config.compaction().enabled(),
                clock.wallMs(),
                () -> 0,
                () -> {});
    }

    private PartitionLog newLog(LogConfig config, RecoveredLog recovered) {
        var environment =
                new LogEnvironment(
                        clock,
                        handles,
                        workers,
                        new SplittableRandom(1),
                        producerSettings(),
                        new Timer(clock),
                        _ -> loadsAsTiered);
        Path parent = Path.of("/data");
        return new PartitionLog(
                environment,
                new TopicPartition("orders", 0),
                TOPIC_ID,
                DIRECTORY,
                config,
                new DirectoryHealth(clock, disk.mount(), parent, parent),
                checkpoints,
                recovered);
    }

    private static ProducerSettings producerSettings() {
        return new ProducerSettings((int) PRODUCER_EXPIRATION_MS, false);
    }

    @Override
    public void close() {
        log.maintenance().abandon();
        handles.close();
        disk.checkFilesClosed(handles.disk());
        files.checkStepHasRun();
    }

    /// Returns the result of a call on a thread that holds none of the log's locks.
    static <T> T onOtherThread(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread)
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
    }

    /// Starts a call on another thread, and returns once it waits for a lock or has ended.
    static <T> CompletableFuture<T> startUntilBlocked(Supplier<T> call) {
        var threads = new ArrayList<Thread>();
        var result =
                CompletableFuture.supplyAsync(
                        call, task -> threads.add(Thread.ofPlatform().daemon().start(task)));
        while (!result.isDone() && threads.getFirst().getState() != Thread.State.WAITING) {
            LockSupport.parkNanos(100_000);
        }
        return result;
    }

    private record Task(long dueMs, Runnable action) {}

    /// Queues the log's tasks, and records its notifications.
    final class Workers implements LogScheduler, DamageListener {
        final List<Long> reportedReads = new ArrayList<>();
        int flushRequests;
        int damageReports;
        private final List<Task> tasks = new ArrayList<>();

        @Override
        public void run(Runnable task) {
            schedule(0, task);
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            tasks.add(new Task(clock.monotonicMs() + delayMs, task));
        }

        boolean isIdle() {
            return tasks.isEmpty();
        }

        private @Nullable Task takeDue() {
            for (int i = 0; i < tasks.size(); i++) {
                if (tasks.get(i).dueMs() <= clock.monotonicMs()) {
                    return tasks.remove(i);
                }
            }
            return null;
        }

        @Override
        public void onUnflushedData(PartitionLog unflushed) {
            flushRequests++;
        }

        @Override
        public DamageListener damageListener() {
            return this;
        }

        @Override
        public void onDamage(TopicPartition partition) {
            damageReports++;
        }

        @Override
        public void onRead(PartitionLog from, long offset, int sizeBytes) {
            reportedReads.add(offset);
        }
    }

    /// The log's entries in the checkpoint files. Every change is durable at once.
    static final class StoredOffsets implements PartitionLog.Checkpoints {
        long recoveryPoint;
        long logStart;
        boolean wasCleaned;
        boolean isCleanerReset;
        boolean isDiskFull;
        Runnable afterLogStartWrite = () -> {};

        @Override
        public void truncated(TopicPartition partition, long offset) {
            recoveryPoint = Math.min(recoveryPoint, offset);
            logStart = Math.min(logStart, offset);
        }

        @Override
        public void uncompacted(TopicPartition partition) {
            isCleanerReset = true;
        }

        @Override
        public boolean wasCleaned(TopicPartition partition) {
            return wasCleaned;
        }

        @Override
        public void writeLogStart(PartitionLog changed) {
            if (isDiskFull) {
                throw new LogFailureException(DIRECTORY, "the disk is full", null);
            }
            logStart = changed.logStartOffset();
            afterLogStartWrite.run();
        }
    }
}
