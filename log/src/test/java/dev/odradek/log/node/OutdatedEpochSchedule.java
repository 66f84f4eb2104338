package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Writes and truncates a log in many leader epochs, stops its node cleanly or not, and restores
/// the leader epoch checkpoint of an earlier time.
final class OutdatedEpochSchedule {
    /// After a startup, the log and its checkpoint have the epoch of each batch.
    static final NamedInvariant EPOCHS_FOLLOW_BATCHES = NamedInvariant.of("EpochsFollowBatches");

    private final SplittableRandom random;
    private final SimulatedNode node;
    private final List<Integer> epochByOffset = new ArrayList<>();
    private final List<List<EpochEntry>> backups = new ArrayList<>();
    private int epoch;

    OutdatedEpochSchedule(long seed) {
        random = new SplittableRandom(seed);
        node = new SimulatedNode(random.split(), MetadataOrder.JOURNALLED, LogConfig.defaults());
    }

    void run() throws IOException {
        node.createDirectory();
        node.boot();
        PartitionLog log =
                node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), LogConfig.defaults());
        append(log);
        for (int round = 0; round < 3; round++) {
            for (int i = random.nextInt(1, 30); i > 0; i--) {
                step(log);
                backups.add(log.epochs().entries());
            }
            EpochCheckpoint.write(
                    stop(log),
                    SimulatedNode.PARTITION,
                    backups.get(random.nextInt(backups.size())));
            log = requireNonNull(node.boot());
            check(log);
        }
    }

    private void step(PartitionLog log) {
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> log.assignEpoch(++epoch, log.logEndOffset());
            case 3, 4 -> log.roll();
            case 5 -> {
                int offset = random.nextInt((int) log.logStartOffset(), epochByOffset.size()) + 1;
                log.truncateTo(offset);
                epochByOffset.subList(offset, epochByOffset.size()).clear();
                epoch++;
            }
            case 6 -> {
                log.highWatermark(log.logEndOffset() / 3);
                log.deleteRecordsBefore(log.logEndOffset() / 3);
            }
            default -> append(log);
        }
    }

    private void append(PartitionLog log) {
        String value = "v".repeat(random.nextInt(3_000));
        log.appendAsLeader(
                batch().at(SimClock.WALL_START_MS).of(value), epoch, AppendOrigin.CLIENT);
        epochByOffset.add(epoch);
    }

    private Disk stop(PartitionLog log) throws IOException {
        log.maintenance().flush();
        AllCheckpoints.of(node.directories).writeRecoveryPoints();
        switch (random.nextInt(4)) {
            case 0 -> node.disk.cutPower();
            case 1 -> node.disk.kill();
            case 2 -> node.directories.close(1);
            default -> {
                // As after Kafka has run. One batch alone then counts as damaged.
                append(log);
                append(log);
                node.directories.close(1);
                node.mount.delete(SimulatedNode.DIRECTORY.resolve(".odradek-manifest"));
            }
        }
        return node.disk.mount();
    }

    private void check(PartitionLog log) throws IOException {
        List<EpochEntry> stored = EpochCheckpoint.read(node.mount, SimulatedNode.PARTITION);
        for (int offset = (int) log.logStartOffset(); offset < epochByOffset.size(); offset++) {
            ViolationException.check(
                    log.epochs().epochForOffset(offset) == epochByOffset.get(offset)
                            && stored.equals(log.epochs().entries()),
                    EPOCHS_FOLLOW_BATCHES,
                    "%s has %s and the checkpoint %s, but its batches have %s",
                    log,
                    log.epochs(),
                    stored,
                    epochByOffset);
        }
    }
}
