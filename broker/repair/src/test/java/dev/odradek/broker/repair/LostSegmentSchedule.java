package dev.odradek.broker.repair;

import static dev.odradek.broker.repair.RepairInvariant.DAMAGE_IS_REPAIRED;
import static dev.odradek.broker.repair.RepairInvariant.NO_FALSE_DAMAGE;
import static dev.odradek.broker.repair.RepairInvariant.NO_SILENT_GAP;
import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.repair.Damage.Batch;
import dev.odradek.log.ReadBound;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.NodeCrashed;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;

/// One of two replicas loses closed segments, or their last batches, together with their indexes
/// while it is down. In between, it crashes while it removes segments on purpose, which must not
/// count as a loss.
final class LostSegmentSchedule {
    private static final int ROUNDS = 4;
    private static final ScrubSettings NO_SCRUB = new ScrubSettings(1_000, 0);

    private final SplittableRandom random;
    private final boolean isCompacted;
    private final Replicas replicas;
    private final Replica victim;

    LostSegmentSchedule(long seed) {
        this.random = new SplittableRandom(seed);
        this.isCompacted = random.nextBoolean();
        this.replicas = new Replicas(random.split(), 2, isCompacted, NO_SCRUB, 1_000);
        this.victim = replicas.get(1);
    }

    void run() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            replicas.append(60);
            replicas.tasks.runForMs(100);
            crashDuring(this::compactOrTruncate);
            replicas.append(60);
            replicas.tasks.runForMs(100);
            if (isCompacted) {
                any(replicas.all).logs().cleaner().cleanOne();
            }
            loseRecords();
            checkRepaired();
        }
        // The files that the repair has replaced must be deleted first. Beside them, an index that
        // outlives its segment in a power failure counts as a loss; see LeftoverFiles.
        victim.stop();
        replicas.start(victim);
        victim.disk().syncDirectory(Replica.DIRECTORY);
        crashDuring(() -> {
            victim.log().deleteRecordsBefore(anyBatchOffset());
            victim.log().maintenance().applyRetention();
        });
    }

    private void compactOrTruncate() {
        if (isCompacted) {
            victim.logs().cleaner().cleanOne();
        } else if (random.nextInt(4) == 0) {
            victim.log().truncateFullyAndStartAt(0);
        } else {
            victim.log().truncateTo(anyBatchOffset());
        }
    }

    private void crashDuring(Runnable removal) {
        victim.machine.disk().crashIn(1 + random.nextInt(120));
        try {
            removal.run();
            victim.machine.disk().cancelCrash();
            victim.machine.kill();
        } catch (NodeCrashed _) {
            // It is started again below.
        }
        if (random.nextBoolean()) {
            victim.machine.cutPower();
        }
        replicas.start(victim);
        NO_FALSE_DAMAGE.check(
                !victim.log().isDamaged(),
                "%s takes segments that it has removed for lost",
                victim);
    }

    private void loseRecords() throws IOException {
        switch (random.nextInt(3)) {
            case 0 -> victim.stop();
            case 1 -> victim.machine.kill();
            default -> victim.machine.cutPower();
        }
        Disk disk = victim.disk();
        if (random.nextBoolean()) {
            disk.delete(Replica.LOG_DIR.resolve(OffsetCheckpoint.RECOVERY_POINT.fileName()));
        }
        NavigableMap<Long, byte[]> segments = victim.segments();
        segments.pollLastEntry();
        segments.values().removeIf(content -> content.length == 0);
        long baseOffset = any(List.copyOf(segments.keySet()));
        List<Batch> batches = Damage.batchesIn(requireNonNull(segments.get(baseOffset)));
        Batch first = random.nextBoolean() ? batches.getFirst() : any(batches);
        for (Kind kind : Kind.values()) {
            if (kind == Kind.LOG && first.position() > 0) {
                try (DiskFile file =
                        disk.open(Replica.file(baseOffset, kind), Disk.Access.UPDATE)) {
                    file.truncate(first.position());
                    file.force(true);
                }
            } else {
                disk.delete(Replica.file(baseOffset, kind));
            }
        }
        disk.syncDirectory(Replica.DIRECTORY);

        replicas.start(victim);
        NO_SILENT_GAP.check(
                victim.log().logStartOffset() == 0
                        && Replicas.fetch(victim.log(), first.baseOffset(), ReadBound.LOG_END)
                                == null,
                "%s skips the lost offset %d",
                victim,
                first.baseOffset());
    }

    private void checkRepaired() {
        replicas.tasks.runForMs(60_000);
        var checks = new ReplicaChecks(victim, replicas.records);
        DAMAGE_IS_REPAIRED.check(
                !victim.log().isDamaged() && (isCompacted || checks.hasOriginalBytes()),
                "%s is still damaged: %s",
                victim,
                victim.log().repair().unavailable());
        if (isCompacted) {
            checks.checkCommittedTable(requireNonNull(checks.readAll()));
        } else {
            checks.checkReadCommitted();
            checks.checkProducers();
        }
    }

    private long anyBatchOffset() {
        return any(List.copyOf(replicas.records.batches().keySet()));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
