package dev.odradek.log.compact;

import dev.odradek.log.segment.SimulatedSegments;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A [LogCleaner] of [FakeCleanableLog]s in virtual time. Closing checks that it has released every
/// file.
final class SimulatedCleaner implements CleanerCheckpoints, AutoCloseable {
    static final long BACKOFF_MS = 15_000;
    static final int CHUNK_BYTES = 16 * 1024;

    private final SplittableRandom random = new SplittableRandom(1);
    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, random.split());
    final SimMachine machine =
            new SimMachine(
                    tasks,
                    new SimNetwork(tasks, random.split()),
                    "broker",
                    random.split(),
                    MetadataOrder.ANY);
    final SimProcess process = machine.start();
    final SimulatedSegments files = new SimulatedSegments(machine.disk());
    final List<FakeCleanableLog> logs = new ArrayList<>();
    final Map<TopicPartition, Long> checkpoints = new HashMap<>();
    final LogCleaner cleaner =
            new LogCleaner(clock, process, process.queue("timer", 100), random, () -> logs, this);
    boolean failsCheckpoints;

    FakeCleanableLog log(String topic) throws IOException {
        var log = new FakeCleanableLog(files, topic);
        logs.add(log);
        return log;
    }

    static CleanerLimits limits(int threads, double ioBytesPerSecond) {
        return new CleanerLimits(true, threads, 1 << 20, 0.9, 0, ioBytesPerSecond, BACKOFF_MS);
    }

    /// Returns -1 for a log without a checkpoint.
    long checkpoint(FakeCleanableLog log) {
        return checkpoints.getOrDefault(log.topicPartition(), -1L);
    }

    void checkpoint(FakeCleanableLog log, long offset) {
        checkpoints.put(log.topicPartition(), offset);
    }

    List<UncleanableLog> uncleanable() {
        return List.copyOf(cleaner.status().uncleanable());
    }

    @Override
    public @Nullable Long cleanedUpTo(TopicPartition partition) {
        return checkpoints.get(partition);
    }

    @Override
    public void cleaned(CleanableLog log, LogSnapshot snapshot, long offset) throws IOException {
        if (failsCheckpoints) {
            throw new IOException("No space left on device");
        }
        checkpoints.put(log.topicPartition(), offset);
    }

    @Override
    public void close() {
        try {
            machine.recoverDevices();
            tasks.runDue();
            cleaner.close();
            tasks.runDue();
            logs.forEach(FakeCleanableLog::assertIdle);
            files.close();
        } finally {
            tasks.endBlockedTasks();
        }
    }
}
