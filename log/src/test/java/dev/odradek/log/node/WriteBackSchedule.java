package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.LogInvariant.FLUSHED_RECORDS_KEPT;
import static dev.odradek.log.node.LogInvariant.RECOVERED_RECORDS_MATCH;

import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// A random schedule of operations on several logs, generated from a seed. Kernel writebacks fail,
/// and another process may consume the error before the node sees it. Everything that the logs
/// report as flushed must survive a power loss.
final class WriteBackSchedule {
    private static final int STEPS = 40;
    private final SplittableRandom random;
    private final LogConfig config;
    private final SimulatedNode node;
    private final List<List<String>> appended = new ArrayList<>();
    private final long[] flushed;
    private int failures;

    WriteBackSchedule(long seed) {
        random = new SplittableRandom(seed);
        // In one run in three, `flush.messages` makes startup flush recovered data while logs are
        // still loading.
        config =
                LogConfig.defaults()
                        .with(
                                new FlushConfig(
                                        random.nextInt(3) == 0 ? 2 : Long.MAX_VALUE,
                                        Long.MAX_VALUE));
        node = new SimulatedNode(random.split(), MetadataOrder.JOURNALLED, config);
        flushed = new long[GroupFlush.LOGS_MIN + random.nextInt(4)];
        node.disk.reportsFailedWrites(random.nextInt(3) > 0);
        node.disk.reportsIncarnation(random.nextInt(4) > 0);
        node.trustsPageCache = random.nextInt(4) > 0;
        node.createDirectory();
    }

    /// @return the number of directory failures
    int run() throws IOException {
        boot();
        for (int i = 0; i < flushed.length; i++) {
            node.directories.create(partition(i), new Uuid(1, 2), config);
            appended.add(new ArrayList<>());
        }
        for (int i = 0; i < STEPS; i++) {
            step();
            recordRecoveryPoints();
        }
        restart(true);
        return failures;
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    private void step() throws IOException {
        switch (random.nextInt(17)) {
            case 0, 1 -> node.disk.failWriteBack();
            case 2, 3 -> node.disk.syncFromOtherProcess();
            case 4, 5, 6, 7 -> node.writeBack().round();
            case 8 -> restart(random.nextBoolean());
            case 9 -> stop();
            case 10 -> crashAfterFailedWrite();
            default -> append(random.nextInt(4) == 0 ? 1 : flushed.length);
        }
        if (node.directories.offlineCount() > 0) {
            failures++;
            restart(random.nextBoolean());
        }
    }

    /// Fails a writeback, and crashes the process before it can record the failure.
    private void crashAfterFailedWrite() throws IOException {
        node.disk.failWriteBack();
        node.disk.fail(
                DiskCall.OPEN,
                path -> path.endsWith(".odradek-page-cache"),
                1,
                DiskError.INPUT_OUTPUT);
        node.writeBack().round();
        node.disk.cancelFailures();
        restart(false);
    }

    private void append(int logs) {
        for (int i = 0; i < logs; i++) {
            PartitionLog log = node.directories.get(partition(i));
            String value = i + " " + random.nextInt(1_000_000);
            if (log != null && log.failure() == null) {
                log.appendAsLeader(batch().of(value), 0, AppendOrigin.CLIENT);
                appended.get(i).add(value);
            }
        }
    }

    /// Records the recovery points. All records below them must survive.
    private void recordRecoveryPoints() {
        for (int i = 0; i < flushed.length; i++) {
            PartitionLog log = node.directories.get(partition(i));
            if (log != null) {
                flushed[i] = Math.max(flushed[i], log.recoveryPoint());
            }
        }
    }

    private void stop() throws IOException {
        node.directories.close(1);
        if (CleanShutdownMarker.exists(node.mount, SimulatedNode.DIRECTORY)) {
            Arrays.setAll(flushed, i -> appended.get(i).size());
        }
        restart(random.nextBoolean());
    }

    private void restart(boolean cutPower) throws IOException {
        if (cutPower) {
            node.disk.cutPower();
        } else {
            node.disk.kill();
        }
        boot();
        while (node.directories.offlineCount() > 0) {
            // The node learned of an earlier failure only now. The next startup rewrites the
            // affected data.
            failures++;
            node.disk.kill();
            boot();
        }
        for (int i = 0; i < appended.size(); i++) {
            PartitionLog log = node.directories.get(partition(i));
            List<String> found = log == null ? List.of() : TestNode.values(log);
            FLUSHED_RECORDS_KEPT.check(
                    found.size() >= flushed[i],
                    "log %d has %d records, but %d were flushed",
                    i,
                    found.size(),
                    flushed[i]);
            List<String> expected = appended.get(i).stream().limit(found.size()).toList();
            RECOVERED_RECORDS_MATCH.check(
                    found.equals(expected), "log %d has %s instead of %s", i, found, expected);
            appended.set(i, new ArrayList<>(found));
            if (log == null) {
                node.directories.create(partition(i), new Uuid(1, 2), config);
            }
        }
    }

    private void boot() {
        node.boot();
        node.tasks.runDue();
    }
}
