package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;

import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/// A random schedule of DeleteRecords, truncations, new logs and crashes in a directory that has
/// enough logs for their start offsets to go through the `CheckpointJournal`.
final class CheckpointSchedule {
    private static final int LOGS = CheckpointUpdater.ENTRIES_PER_PERIOD / 8;
    private static final int BUSY_LOGS = 4;
    private static final int STEPS = 300;
    private static final Path JOURNAL =
            SimulatedNode.DIRECTORY.resolve(".odradek-log-start-offset-checkpoint-journal");

    private final SplittableRandom random;
    private final SimulatedNode node;

    // The bounds of each log's start offset after a crash.
    private final long[] acknowledged = new long[BUSY_LOGS];
    private final long[] requested = new long[BUSY_LOGS];
    private int journalsRecovered;

    CheckpointSchedule(long seed) {
        random = new SplittableRandom(seed);
        node =
                new SimulatedNode(
                        random.split(),
                        MetadataOrder.values()[random.nextInt(MetadataOrder.values().length)],
                        LogConfig.defaults());
    }

    /// @return the number of startups that found a journal
    int run() throws IOException {
        node.createDirectory();
        node.boot();
        for (int i = 0; i < LOGS; i++) {
            create(i);
        }
        node.directories.close(1);
        restart();
        for (int i = 0; i < STEPS; i++) {
            int number = random.nextInt(BUSY_LOGS);
            switch (random.nextInt(70)) {
                case 0 -> restart();
                case 1 -> crashWhile(() -> deleteRecords(number));
                case 2 -> crashWhile(AllCheckpoints.of(node.directories)::writeLogStarts);
                case 3 -> stopCleanly();
                case 4 -> replaceCheckpointWhileDown();
                case 5, 6, 7 -> startAgain(number);
                case 8, 9 -> failWhileDeleting(number);
                default -> deleteRecords(number);
            }
        }
        return journalsRecovered;
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("orders", number);
    }

    private PartitionLog log(int number) {
        return Objects.requireNonNull(node.directories.get(partition(number)));
    }

    private void create(int number) {
        node.directories.create(
                partition(number), new Uuid(1, random.nextLong()), LogConfig.defaults());
        if (number < BUSY_LOGS) {
            fill(number);
        }
    }

    private void fill(int number) {
        log(number)
                .appendAsLeader(
                        batch().of(Collections.nCopies(STEPS, "x").toArray(String[]::new)),
                        0,
                        AppendOrigin.CLIENT);
        log(number).maintenance().flush();
    }

    private void deleteRecords(int number) {
        long offset = ++requested[number];
        log(number).highWatermark(log(number).logEndOffset());
        log(number).deleteRecordsBefore(offset);
        log(number)
                .checkpointStartOffset(error -> {
                    if (error == ErrorCode.NONE) {
                        acknowledged[number] = offset;
                    }
                });
        // Otherwise, the next deletion shares the flush.
        if (random.nextInt(4) > 0) {
            node.tasks.runDue();
        }
    }

    /// Gives a partition new records from offset 0 on, to which no earlier entry may apply.
    private void startAgain(int number) {
        node.tasks.runDue();
        if (random.nextBoolean()) {
            node.directories.delete(partition(number));
            create(number);
        } else {
            log(number).truncateFullyAndStartAt(0);
            fill(number);
        }
        acknowledged[number] = 0;
        requested[number] = 0;
    }

    private void failWhileDeleting(int number) {
        node.disk.fail(
                DiskCall.WRITE,
                path -> path.toString().contains("log-start"),
                1,
                DiskError.NO_SPACE);
        deleteRecords(number);
        node.disk.cancelFailures();
    }

    private void crashWhile(Runnable work) {
        node.disk.crashIn(1 + random.nextInt(12));
        try {
            work.run();
        } catch (NodeCrashed _) {
            node.disk.note("crashed");
        }
        node.disk.cancelCrash();
        restart();
    }

    private void stopCleanly() throws IOException {
        node.directories.close(1);
        Map<TopicPartition, Long> forKafka =
                OffsetCheckpoint.LOG_START.read(node.mount, SimulatedNode.DIRECTORY);
        for (int i = 0; i < BUSY_LOGS; i++) {
            check(i, forKafka.getOrDefault(partition(i), 0L));
        }
        restart();
    }

    /// As if Kafka had run on the directory, and had replaced all records.
    private void replaceCheckpointWhileDown() throws IOException {
        node.disk.kill();
        OffsetCheckpoint.LOG_START.write(node.disk.mount(), SimulatedNode.DIRECTORY, Map.of());
        Arrays.fill(acknowledged, 0);
        Arrays.fill(requested, 0);
        restart();
    }

    private void restart() {
        if (random.nextBoolean()) {
            node.disk.cutPower();
        } else {
            node.disk.kill();
        }
        journalsRecovered += node.disk.peek(JOURNAL) == null ? 0 : 1;
        if (random.nextBoolean()) {
            // The journal cannot be merged, which must not prevent the startup.
            for (int nth = 1; nth <= 2; nth++) {
                node.disk.fail(
                        DiskCall.WRITE,
                        path -> path.toString().contains("log-start-offset"),
                        nth,
                        DiskError.NO_SPACE);
            }
        }
        node.boot();
        node.disk.cancelFailures();
        for (int i = 0; i < BUSY_LOGS; i++) {
            check(i, log(i).logStartOffset());
        }
    }

    private void check(int number, long start) {
        LogInvariant.LOG_START_KEPT.check(
                start >= acknowledged[number],
                "log %d starts at %d, but %d was acknowledged",
                number,
                start,
                acknowledged[number]);
        LogInvariant.FLUSHED_RECORDS_KEPT.check(
                start <= requested[number],
                "log %d starts at %d, but only %d was requested",
                number,
                start,
                requested[number]);
    }
}
