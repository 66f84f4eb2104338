package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.B;
import static dev.odradek.log.node.MovingNode.C;
import static dev.odradek.log.node.MovingNode.TOPIC;
import static dev.odradek.log.node.MovingNode.id;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.StallWatchdog;
import dev.odradek.base.disk.WatchedDisk;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The logs of a node with the directories of a [MovingNode], each on a device that can stall. A
/// power cut keeps only the directory changes that were synced.
@SuppressWarnings("NullAway.Init") // load() sets the fields at each startup
final class MachineNode implements AutoCloseable {
    static final List<Path> PATHS = List.of(A, B, C);

    /// Longer than it takes to detect a stall.
    static final long STALL_MS = DiskThresholds.STALL_MS + 1_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<TaskExecutor> executors = new ArrayList<>();
    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, random.split());
    final SimMachine machine =
            new SimMachine(
                    tasks,
                    new SimNetwork(tasks, random.split()),
                    "node",
                    random.split(),
                    MetadataOrder.ANY);
    final SimDisk disk = machine.disk();
    LogDirectorySettings settings = LogDirectorySettings.defaults(PATHS, "cluster", 1);
    LogConfig config = LogConfig.defaults();
    UnaryOperator<Disk> decorator = UnaryOperator.identity();
    HandleCache handles;
    LogDirectories directories;

    MachineNode() {
        try {
            for (Path path : PATHS) {
                mount().createDirectories(path);
                MetaProperties.of("cluster", 1, id(path)).write(mount(), path);
            }
            mount().syncDirectory(Path.of("/"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    static TopicPartition orders(int partition) {
        return new TopicPartition("orders", partition);
    }

    Disk mount() {
        return disk.mount();
    }

    /// Kills any running process, and loads the logs in a new one.
    void open() {
        load();
        directories.markInUse();
    }

    /// Like [#open], but leaves the logs read-only.
    void load() {
        if (machine.isRunning()) {
            machine.kill();
        }
        SimProcess process = machine.start();
        var watched = new WatchedDisk(decorator.apply(mount()), PATHS);
        TaskQueue samples = process.queue("watchdog", 100);
        WorkerPool prober = process.pool("prober", PATHS.size());
        PATHS.forEach(path -> StallWatchdog.start(watched, path, samples, prober, _ -> {}));
        handles = new HandleCache(watched, 10_000);
        executors.clear();
        directories =
                new LogStartup(
                                clock,
                                new RecordedTasks(process),
                                handles,
                                random.split(),
                                settings,
                                _ -> config,
                                new Timer(clock))
                        .load(Map.of(), Set.of());
    }

    /// Shuts down cleanly.
    void stop() {
        directories.close(1);
    }

    LogDirectory directory(Path path) {
        return directories.online().stream()
                .filter(each -> each.path().equals(path))
                .findFirst()
                .orElseThrow();
    }

    /// Creates a log of `orders` with committed records.
    PartitionLog create(int partition, Path directory, int records) {
        PartitionLog log = directories.create(orders(partition), TOPIC, config, id(directory));
        MovingNode.append(log, records, 0);
        return log;
    }

    /// Creates a log of `orders` that has no assigned directory, and returns where it is placed.
    Path place(int partition) {
        return directories.create(orders(partition), TOPIC, config).io().path();
    }

    PartitionLog log(int partition) {
        return requireNonNull(directories.get(orders(partition)));
    }

    PartitionLog future(int partition) {
        return requireNonNull(directories.future(orders(partition)));
    }

    ErrorCode move(int partition, Path to) {
        return directories.moves().move(orders(partition), to.toString());
    }

    void awaitMoves() {
        assertThat(tasks.runUntil(() -> directories.moves().count() == 0, 60_000))
                .as("the moves end")
                .isTrue();
        tasks.runDue();
    }

    /// Returns the names of the partition directories.
    List<String> names(Path directory) {
        return disk.peekNames(directory).stream()
                .filter(name -> name.startsWith("orders"))
                .toList();
    }

    /// Returns a live list of the paths of all later calls of one kind.
    List<Path> record(DiskCall recorded) {
        var paths = new ArrayList<Path>();
        disk.onCall((call, path) -> {
            if (call == recorded) {
                paths.add(path);
            }
        });
        return paths;
    }

    /// Runs an action before the next matching disk call.
    void before(DiskCall expected, Predicate<Path> where, Runnable action) {
        disk.onCall((call, path) -> {
            if (call == expected && where.test(path)) {
                disk.onCall((_, _) -> {});
                action.run();
            }
        });
    }

    /// Stalls a device, and waits until the node has noticed. Only tasks block on it.
    void stall(Path directory) {
        machine.device(directory).stall();
        machine.process().pool("caller", 1).execute(() -> handles.disk().exists(directory));
        tasks.runForMs(STALL_MS);
    }

    void resume(Path directory) {
        machine.device(directory).resume();
        tasks.runForMs(1_000);
    }

    /// Makes a call in a task, in which it can block.
    <T extends @Nullable Object> T call(Supplier<T> call) {
        var result = new ArrayList<T>();
        machine.process().pool("caller", 1).execute(() -> result.add(call.get()));
        assertThat(tasks.runUntil(() -> !result.isEmpty(), 600_000))
                .as("the call returns")
                .isTrue();
        return result.getFirst();
    }

    /// Like [#call], but returns how long the action took.
    long timeMs(Runnable action) {
        long startMs = clock.monotonicMs();
        return call(() -> {
            action.run();
            return clock.monotonicMs() - startMs;
        });
    }

    /// Returns the pools and queues of the logs that still accept tasks.
    List<String> openExecutors() {
        return executors.stream()
                .filter(each -> each.tryExecute(() -> {}))
                .map(each ->
                        each instanceof WorkerPool pool ? pool.name() : ((TaskQueue) each).name())
                .toList();
    }

    @Override
    public void close() {
        tasks.endBlockedTasks();
    }

    private final class RecordedTasks implements Tasks {
        private final SimProcess process;

        RecordedTasks(SimProcess process) {
            this.process = process;
        }

        @Override
        public TaskQueue queue(String name, int capacity) {
            TaskQueue queue = process.queue(name, capacity);
            executors.add(queue);
            return queue;
        }

        @Override
        public WorkerPool pool(String name, int threads) {
            WorkerPool pool = process.pool(name, threads);
            executors.add(pool);
            return pool;
        }
    }
}
