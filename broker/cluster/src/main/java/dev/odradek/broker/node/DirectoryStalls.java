package dev.odradek.broker.node;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.disk.ShutdownSteps;
import dev.odradek.base.disk.Stall;
import dev.odradek.base.disk.StallWatchdog;
import dev.odradek.base.disk.WatchedDisk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.LogSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the node's log directories and its metadata directory, and logs their stalls.
@OwnedBy("the disk-watchdog queue")
public final class DirectoryStalls {
    private static final Logger log = LoggerFactory.getLogger(DirectoryStalls.class);
    private static final int QUEUE_CAPACITY = 1_000;
    private static final long REPEAT_MS = 60_000;

    private final Disk disk;
    private final boolean isBroker;
    private final long timeoutMs;
    private final List<DiskActivity> directories;
    private final DiskActivity metadata;
    private final TaskQueue queue;
    private final WorkerPool prober;
    private final List<Consumer<DiskActivity>> listeners = new CopyOnWriteArrayList<>();
    private final Map<Path, Reported> reported = new HashMap<>();

    /// The duration of a stall when it was last logged and when it was last sampled.
    private record Reported(long loggedMs, long sampledMs) {}

    /// @param environment the node's environment, whose disk must have been wrapped with [#watched]
    public DirectoryStalls(BrokerConfig config, NodeEnvironment environment) {
        this.disk = environment.disk();
        this.isBroker = config.isBroker();
        this.timeoutMs = timeoutMs(config);
        this.directories = paths(config).stream().map(disk::activity).toList();
        this.metadata = disk.activity(config.metadataLogDir());
        this.queue = environment.tasks().queue("disk-watchdog", QUEUE_CAPACITY);
        this.prober = environment.tasks().pool("disk-probe", directories.size());
    }

    /// Wraps the node's disk so that the stalls of its directories can be detected.
    public static Disk watched(Disk disk, BrokerConfig config) {
        return new WatchedDisk(disk, paths(config));
    }

    private static List<Path> paths(BrokerConfig config) {
        return Stream.concat(
                        config.isBroker() ? config.logDirs().stream() : Stream.empty(),
                        Stream.of(config.metadataLogDir()))
                .map(Path::toAbsolutePath)
                .distinct()
                .toList();
    }

    /// Returns how long a directory must be stalled before other replicas take over.
    public static long timeoutMs(BrokerConfig config) {
        return Math.max(
                DiskThresholds.STALL_MS, config.get(LogSettings.LOG_DIR_FAILURE_TIMEOUT_MS));
    }

    public void start() {
        for (DiskActivity each : directories) {
            StallWatchdog.start(
                    disk, each.directory(), queue, prober, stall -> onSample(each, stall));
        }
    }

    /// All watched directories. May be called on any thread.
    public List<DiskActivity> directories() {
        return directories;
    }

    /// The watched directory that holds the metadata log. May be called on any thread.
    public DiskActivity metadata() {
        return metadata;
    }

    /// The queue on which the listeners run. It never waits for a disk.
    public TaskQueue queue() {
        return queue;
    }

    /// Adds a listener that is notified each time the watchdog finds a directory stalled, and once
    /// more when the stall ends. May be called on any thread.
    public void subscribe(Consumer<DiskActivity> listener) {
        listeners.add(listener);
    }

    /// Bounds the wait for a shutdown step that needs the metadata log. The returned future
    /// completes when `step` does, or earlier if the metadata directory has been stalled for too
    /// long. May be called on any thread.
    public CompletableFuture<Void> unlessMetadataStalls(CompletableFuture<Void> step) {
        CompletableFuture<Void> bounded = step.copy();
        subscribe(_ -> {
            if (metadata.stalledMs() >= DiskThresholds.SHUTDOWN_WAIT_MS && bounded.complete(null)) {
                log.warn(
                        "Skipping controlled shutdown because the metadata directory {} is"
                                + " stalled",
                        metadata.directory());
            }
        });
        return bounded;
    }

    private void onSample(DiskActivity directory, @Nullable Stall stall) {
        report(directory, stall);
        listeners.forEach(listener -> listener.accept(directory));
    }

    private void report(DiskActivity directory, @Nullable Stall stall) {
        Path path = directory.directory();
        Reported before = reported.remove(path);
        if (stall == null) {
            if (before != null) {
                log.info(
                        "Log directory {} is responding again after a stall of about {} ms",
                        path,
                        before.sampledMs());
            }
            return;
        }
        long ms = stall.durationMs();
        boolean isDue =
                before == null
                        || ms - before.loggedMs() >= REPEAT_MS
                        || (before.loggedMs() < timeoutMs && ms >= timeoutMs);
        if (isDue) {
            log.warn(
                    "Log directory {} is {}stalled: {}. {}",
                    path,
                    before == null ? "" : "still ",
                    stall,
                    consequences(directory, ms));
        }
        reported.put(path, new Reported(isDue || before == null ? ms : before.loggedMs(), ms));
    }

    private String consequences(DiskActivity directory, long stalledMs) {
        if (!isBroker) {
            return "This controller cannot participate in the quorum until the disk responds";
        }
        String waiting =
                directory.equals(metadata)
                        ? "Requests that need it are blocked, and so are metadata updates. "
                        : "Requests that need it are blocked. ";
        return stalledMs < timeoutMs
                ? waiting
                        + "After "
                        + timeoutMs
                        + " ms (log.dir.failure.timeout.ms) other ISR members will take"
                        + " over"
                : "Other ISR members are taking over; partitions without another ISR"
                        + " member keep waiting for the disk. Check the device and the"
                        + " kernel log";
    }

    /// Must be the last shutdown step, because the other steps rely on the watchdog.
    public void close(ShutdownSteps steps) {
        steps.run("the disk probe", directories, prober::close);
        queue.close();
    }
}
