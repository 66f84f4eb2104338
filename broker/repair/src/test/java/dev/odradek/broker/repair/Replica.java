package dev.odradek.broker.repair;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.node.FlushWindow;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A simulated broker with one log, its scrub and its repairs. The test itself replicates.
final class Replica {
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    static final Path LOG_DIR = Path.of("/data");
    static final Path DIRECTORY = LOG_DIR.resolve("orders-0");

    final int id;
    final SimMachine machine;

    private LogConfig config;
    private final long checkpointMs;
    private @Nullable Running running;

    private record Running(
            Disk disk,
            LogDirectories logs,
            PartitionLog log,
            RepairContext context,
            DirectoryGuard guard) {}

    Replica(int id, SimMachine machine, LogConfig config, long checkpointMs) {
        this.id = id;
        this.machine = machine;
        this.config = config;
        this.checkpointMs = checkpointMs;
    }

    void start(ScrubSettings scrub, OtherReplicas others) {
        SimProcess process = machine.start();
        Disk disk = machine.disk().mount();
        long never = Long.MAX_VALUE;
        var settings =
                new LogDirectorySettings(
                        List.of(LOG_DIR),
                        null,
                        id,
                        DirectoryIo.Threads.fixed(1, 2),
                        never,
                        checkpointMs,
                        never,
                        never,
                        never,
                        never,
                        0,
                        FlushWindow.NONE,
                        true,
                        ProducerSettings.defaults());
        var logs =
                LogDirectories.open(
                        machine.clock(),
                        process,
                        new HandleCache(disk, 1_000),
                        new Random(id),
                        settings,
                        _ -> config);
        logs.startMaintenance();
        PartitionLog log = logs.create(PARTITION, new Uuid(7, 7), config);
        log.highWatermark(log.logEndOffset());
        var context = new RepairContext(id, machine.clock(), disk, logs, others);
        var guard = new DirectoryGuard(context, log.io());
        guard.configure(scrub);
        guard.start(0);
        running = new Running(disk, logs, log, context, guard);
    }

    /// Switches `cleanup.policy` between `compact` and `delete`.
    void toggleCompaction() {
        CompactionConfig before = config.compaction();
        config =
                config.with(
                        new CompactionConfig(
                                !before.enabled(),
                                before.deleteRetentionMs(),
                                0,
                                Long.MAX_VALUE,
                                0));
        if (isRunning()) {
            log().reconfigure(config);
        }
    }

    void stop() {
        context().stop();
        logs().close(1);
        machine.exited();
    }

    /// Appends, commits and flushes the batches that the log lacks.
    void catchUp(Records records) {
        for (ByteBuf batch : records.batches().tailMap(log().logEndOffset(), true).values()) {
            if (log().appendAsFollower(batch.duplicate())
                    instanceof AppendOutcome.Rejected rejected) {
                throw new AssertionError(rejected.detail());
            }
        }
        log().highWatermark(log().logEndOffset());
        log().maintenance().flush();
    }

    boolean isRunning() {
        return machine.isRunning();
    }

    /// Returns the disk as the running process sees it, or as a program between two processes does.
    Disk disk() {
        return isRunning() ? requireNonNull(running).disk() : machine.disk().mount();
    }

    LogDirectories logs() {
        return requireNonNull(running).logs();
    }

    PartitionLog log() {
        return requireNonNull(running).log();
    }

    RepairContext context() {
        return requireNonNull(running).context();
    }

    DirectoryGuard guard() {
        return requireNonNull(running).guard();
    }

    /// Returns the content of the `.log` files, by base offset.
    NavigableMap<Long, byte[]> segments() {
        NavigableMap<Long, byte[]> segments = new TreeMap<>();
        for (String fileName : machine.disk().peekNames(DIRECTORY)) {
            if (fileName.endsWith(".log")) {
                segments.put(
                        requireNonNull(SegmentFiles.parse(fileName)).offset(),
                        requireNonNull(machine.disk().peek(DIRECTORY.resolve(fileName))));
            }
        }
        return segments;
    }

    /// Returns the offset below which recovery trusts the segments.
    long checkpointedOffset() {
        byte[] content =
                machine.disk().durable(LOG_DIR.resolve(OffsetCheckpoint.RECOVERY_POINT.fileName()));
        String text = content == null ? "" : new String(content, StandardCharsets.UTF_8).strip();
        return text.contains(" ") ? Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) : 0;
    }

    static Path file(long baseOffset, SegmentFiles.Kind kind) {
        return SegmentFiles.path(DIRECTORY, baseOffset, kind);
    }

    @Override
    public String toString() {
        return "replica " + id;
    }
}
