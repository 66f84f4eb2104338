package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.StallWatchdog;
import dev.odradek.base.disk.WatchedDisk;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CleanerLimits;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests log directories on real threads. Calls block in one directory while the others must make
/// progress.
@SuppressWarnings("NullAway.Init") // JUnit calls open()
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DirectoryIsolationTest {
    private static final Path STALLED = Path.of("/stalled");
    private static final Path HEALTHY = Path.of("/healthy");
    private static final Path SPARE = Path.of("/spare");
    private static final List<Path> PATHS = List.of(STALLED, HEALTHY, SPARE);
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final int IO_THREADS = 2;
    private static final long PERIOD_MS = 10;
    private static final LogConfig PLAIN =
            LogConfig.defaults().with(RetentionConfig.DEFAULTS.withFileDeleteDelayMs(0));
    private static final LogConfig FLUSHED = PLAIN.with(new FlushConfig(1, Long.MAX_VALUE));

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return 1_000;
                }

                @Override
                public long nanoTime() {
                    return System.nanoTime();
                }
            };
    private final Tasks tasks = new ThreadTasks(clock, (_, failure) -> failures.add(failure));
    private final Disk files =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED).mount();
    private final GatedDisk gate = new GatedDisk(files);
    private final Disk watched = new WatchedDisk(gate.disk(), PATHS);
    private final ManualTimer watchdogTimer = new ManualTimer();
    private LogDirectories directories;
    private int partitions;

    @BeforeEach
    void open() throws IOException {
        for (Path path : PATHS) {
            files.createDirectories(path);
            new MetaProperties(1, "cluster", 1, idOf(path)).write(files, path);
        }
        var settings =
                new LogDirectorySettings(
                        PATHS,
                        "cluster",
                        1,
                        DirectoryIo.Threads.fixed(1, IO_THREADS),
                        PERIOD_MS,
                        PERIOD_MS,
                        PERIOD_MS,
                        PERIOD_MS,
                        PERIOD_MS,
                        PERIOD_MS,
                        PERIOD_MS,
                        FlushWindow.ofMs(2 * PERIOD_MS),
                        true,
                        ProducerSettings.defaults());
        directories =
                LogDirectories.open(
                        clock,
                        tasks,
                        new HandleCache(watched, 1_000),
                        new Random(1),
                        settings,
                        _ -> PLAIN);
        WorkerPool neverRun =
                new SimTasks(new SimClock(), new SplittableRandom(2)).pool("prober", 1);
        StallWatchdog.start(watched, STALLED, watchdogTimer, neverRun, _ -> {});
    }

    @AfterEach
    void close() {
        gate.release();
        directories.abandon();
        assertThat(failures).isEmpty();
    }

    @Test
    void newLogsAreSpreadEvenlyWhileAllDirectoriesAreBusy() throws Exception {
        gate.block((call, _) -> call.equals("createDirectories"));

        for (int i = 0; i < 10 * PATHS.size(); i++) {
            var partition = new TopicPartition("new", i);
            assertThat(directories.changes().create(partition, TOPIC, PLAIN, null)).isNull();
        }

        gate.release();
        await("the logs", () -> directories.all().size() == 10 * PATHS.size());
        assertThat(directories.describe()).allSatisfy(each -> assertThat(each.logs()).hasSize(10));
    }

    @Test
    void newLogAvoidsAnIdleDirectoryThatDoesNotRespond() throws Exception {
        gate.block((_, file) -> file.startsWith(STALLED));

        for (int i = 0; i < PATHS.size(); i++) {
            directories.changes().create(new TopicPartition("new", i), TOPIC, PLAIN, null);
        }

        await("the logs", () -> directories.all().size() == PATHS.size());
        assertThat(directories.all()).noneMatch(log -> log.directory().startsWith(STALLED));
    }

    @Test
    void failsOnlyTheNamedDirectoryAndOnlyWhileItIsStalled() throws Exception {
        PartitionLog log = logIn(STALLED, FLUSHED);
        directories.failIfStalled(STALLED);
        gate.block((call, file) -> file.startsWith(STALLED) && isFlush(call));
        append(log);
        gate.awaitBlocked(1);
        await("the stall", this::sampleStall);

        directories.failIfStalled(HEALTHY);
        assertThat(log.failure()).isNull();
        directories.failIfStalled(STALLED);

        await("the failure", () -> directories.isOffline(STALLED));
        assertThat(directories.offlineCount()).isOne();
    }

    @Test
    void flushesOfManyLogsOverlap() throws Exception {
        List<PartitionLog> logs = logsIn(STALLED, 8 * IO_THREADS, FLUSHED);
        gate.block((call, file) -> call.equals("force") && file.toString().endsWith(".log"));

        logs.forEach(DirectoryIsolationTest::append);

        gate.awaitBlocked(logs.size());
        assertThat(logs).extracting(PartitionLog::committableOffset).containsOnly(0L);
        gate.release();
        await(
                "acknowledgements",
                () -> logs.stream().allMatch(log -> log.committableOffset() == 1));
    }

    @Test
    void awaitedFlushDoesNotQueueBehindBackgroundWork() throws Exception {
        PartitionLog flushed = logIn(STALLED, FLUSHED);
        List<PartitionLog> deleted = logsIn(STALLED, IO_THREADS, PLAIN);
        gate.block((call, _) -> call.equals("deleteTree"));
        deleted.forEach(log -> directories.delete(log.topicPartition()));
        gate.awaitBlocked(IO_THREADS);

        append(flushed);

        await("the acknowledgement", () -> flushed.committableOffset() == 1);
    }

    @Test
    void blockedFlushesDoNotHoldAppendsInTheLane() throws Exception {
        List<PartitionLog> logs = logsIn(STALLED, 10 * IO_THREADS, FLUSHED);
        gate.block((call, _) -> call.equals("force"));
        logs.forEach(DirectoryIsolationTest::append);
        gate.awaitBlocked(8 * IO_THREADS);

        assertThat(appendOnWorker(logs.getFirst())).isEqualTo(2);
    }

    @Test
    void healthyDirectoryFlushesCheckpointsAndDeletesBesideAStalledOne() throws Exception {
        List<PartitionLog> stalled = logsIn(STALLED, 10 * IO_THREADS, FLUSHED);
        PartitionLog flushed = logIn(HEALTHY, FLUSHED);
        PartitionLog plain = logIn(HEALTHY, PLAIN);
        gate.block((call, file) -> file.startsWith(STALLED) && isFlush(call));
        stalled.forEach(DirectoryIsolationTest::append);
        directories.startMaintenance();
        gate.awaitBlocked(8 * IO_THREADS + 1);

        append(flushed);
        await("the acknowledgement", () -> flushed.committableOffset() == 1);

        append(plain);
        await("the background flush", () -> plain.recoveryPoint() == 1);
        Path firstSegment = plain.directory().resolve("00000000000000000000.log");
        plain.roll();
        plain.highWatermark(1);
        await("high watermarks", () -> checkpointed(OffsetCheckpoint.HIGH_WATERMARK, plain) == 1);
        await("recovery points", () -> checkpointed(OffsetCheckpoint.RECOVERY_POINT, plain) == 1);

        plain.deleteRecordsBefore(1);
        await("retention", () -> !files.exists(firstSegment));
        await("deletion", () -> !files.exists(Path.of(firstSegment + ".deleted")));
        assertThat(stalled).extracting(PartitionLog::committableOffset).containsOnly(0L);
    }

    @Test
    void movedLogUsesTheWorkersOfItsNewDirectory() throws Exception {
        PartitionLog original = logIn(STALLED, FLUSHED);
        PartitionLog resident = logIn(HEALTHY, FLUSHED);
        assertThat(original.io().writes()).isNotSameAs(resident.io().writes());

        directories.moves().move(original.topicPartition(), HEALTHY.toString());

        await("the move", () -> directories.moves().count() == 0);
        assertThat(directories.all())
                .hasSize(2)
                .allSatisfy(log -> assertThat(log.io().writes()).isSameAs(resident.io().writes()));
    }

    @Test
    void appendsContinueWhileRetentionSyncsAndTheirFlushCoversDeletion() throws Exception {
        PartitionLog log = logIn(STALLED, PLAIN);
        append(log);
        log.roll();
        append(log);
        log.maintenance().flush();
        log.highWatermark(2);
        log.deleteRecordsBefore(1);
        gate.block((call, file) -> call.equals("syncDirectory") && file.equals(log.directory()));
        var retention =
                CompletableFuture.supplyAsync(
                        log.maintenance()::applyRetention, Thread.ofPlatform()::start);
        gate.awaitBlocked(1);

        log.reconfigure(FLUSHED);
        append(log);

        gate.awaitBlocked(1);
        assertThat(log.logEndOffset()).isEqualTo(3);
        assertThat(log.committableOffset()).isEqualTo(2);
        gate.release();
        assertThat(retention.get(30, TimeUnit.SECONDS)).isEqualTo(1);
        await("the acknowledgement", () -> log.committableOffset() == 3);
    }

    @Test
    void cleanerContinuesWithHealthyLogsWhileOnlyThreadIsBlocked() throws Exception {
        PartitionLog stalled = dirtyLogIn(STALLED);
        gate.block((_, file) -> file.toString().endsWith(".cleaned") && file.startsWith(STALLED));
        directories.cleaner().start(cleanerLimits(PERIOD_MS));
        gate.awaitBlocked(1);
        detectStall();

        PartitionLog healthy = dirtyLogIn(HEALTHY);
        await("the healthy log's cleaning", () -> isClean(healthy));

        directories.cleaner().start(cleanerLimits(2 * PERIOD_MS));
        PartitionLog another = dirtyLogIn(HEALTHY);
        await("a cleaning with new settings", () -> isClean(another));

        gate.release();
        awaitEndOfStall();
        await("the stalled log's cleaning", () -> isClean(stalled));
    }

    @Test
    void moveBetweenHealthyDirectoriesOvertakesBlockedMove() throws Exception {
        PartitionLog blocked = logIn(HEALTHY, PLAIN);
        PartitionLog passing = logIn(HEALTHY, PLAIN);
        append(blocked);
        append(passing);
        directories.moves().limits(1, Double.MAX_VALUE);
        gate.block((call, file) ->
                call.equals("write")
                        && file.startsWith(STALLED)
                        && file.toString().endsWith(".log"));
        directories.moves().move(blocked.topicPartition(), STALLED.toString());
        gate.awaitBlocked(1);
        directories.moves().move(passing.topicPartition(), SPARE.toString());

        detectStall();

        await("the move between healthy directories", () -> directories.moves().count() == 1);
        assertThat(files.exists(SPARE.resolve(passing.directory().getFileName()))).isTrue();
        gate.release();
        awaitEndOfStall();
        await("the blocked move", () -> directories.moves().count() == 0);
    }

    private void detectStall() throws Exception {
        await("the stall", this::sampleStall);
    }

    private void awaitEndOfStall() throws Exception {
        await("the end of the stall", () -> !sampleStall());
    }

    private boolean sampleStall() {
        watchdogTimer.runNext();
        return watched.activity(STALLED).stall() != null;
    }

    private static CleanerLimits cleanerLimits(long backoffMs) {
        return new CleanerLimits(true, 1, 1 << 20, 0.9, 1 << 16, Double.MAX_VALUE, backoffMs);
    }

    private PartitionLog dirtyLogIn(Path directory) {
        PartitionLog log =
                logIn(directory, PLAIN.with(new CompactionConfig(true, 0, 0, Long.MAX_VALUE, 0.5)));
        log.appendAsLeader(batch().pairs("key=old", "key=new"), 0, AppendOrigin.CLIENT);
        log.roll();
        log.highWatermark(2);
        return log;
    }

    private boolean isClean(PartitionLog log) throws IOException {
        return checkpointed(OffsetCheckpoint.CLEANER, log) == log.logEndOffset();
    }

    private static boolean isFlush(String call) {
        return List.of("force", "flush", "syncDirectory", "writeAtomically").contains(call);
    }

    private static Uuid idOf(Path directory) {
        return new Uuid(1, 1_000 + PATHS.indexOf(directory));
    }

    private PartitionLog logIn(Path directory, LogConfig config) {
        var partition = new TopicPartition("orders", partitions++);
        PartitionLog log = directories.create(partition, TOPIC, config, idOf(directory));
        log.maintenance().flush();
        return log;
    }

    private List<PartitionLog> logsIn(Path directory, int count, LogConfig config) {
        return IntStream.range(0, count).mapToObj(_ -> logIn(directory, config)).toList();
    }

    private static void append(PartitionLog log) {
        log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
    }

    /// @return the log end offset after the append
    private long appendOnWorker(PartitionLog log) throws Exception {
        var end = new CompletableFuture<Long>();
        var write =
                new WriteLane.Write() {
                    @Override
                    public int sizeBytes() {
                        return 1;
                    }

                    @Override
                    public boolean isCostly() {
                        return true;
                    }

                    @Override
                    public void run() {
                        append(log);
                    }

                    @Override
                    public void complete() {
                        end.complete(log.logEndOffset());
                    }

                    @Override
                    public void reject() {
                        end.completeExceptionally(new AssertionError("rejected"));
                    }
                };
        try (TaskQueue loop = tasks.queue("loop", 1)) {
            loop.execute(() -> log.io().writes().submit(loop, write));
            return end.get(30, TimeUnit.SECONDS);
        }
    }

    private long checkpointed(OffsetCheckpoint kind, PartitionLog log) throws IOException {
        return kind.read(files, requireNonNull(log.directory().getParent()))
                .getOrDefault(log.topicPartition(), 0L);
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as("time left for " + what).isPositive();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /// Runs tasks on request, regardless of their delay.
    private static final class ManualTimer implements TaskQueue {
        private final Queue<Runnable> scheduled = new ConcurrentLinkedQueue<>();

        void runNext() {
            Runnable next = scheduled.poll();
            if (next != null) {
                next.run();
            }
        }

        @Override
        public String name() {
            return "manual";
        }

        @Override
        public boolean offer(Runnable task) {
            return scheduled.add(task);
        }

        @Override
        public void execute(Runnable task) {
            scheduled.add(task);
        }

        @Override
        public ScheduledTask schedule(long delayMs, Runnable task) {
            scheduled.add(task);
            return () -> scheduled.remove(task);
        }

        @Override
        public boolean isOwner() {
            return true;
        }

        @Override
        public void close() {
            scheduled.clear();
        }
    }
}
