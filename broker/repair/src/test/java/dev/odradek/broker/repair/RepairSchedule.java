package dev.odradek.broker.repair;

import static dev.odradek.broker.repair.RepairInvariant.DAMAGE_IS_REPAIRED;
import static dev.odradek.broker.repair.RepairInvariant.NO_FALSE_DAMAGE;
import static dev.odradek.broker.repair.RepairInvariant.SCRUB_IS_PACED;

import dev.odradek.broker.repair.Damage.Batch;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Damages the three replicas of a partition while they append, compact, scrub, repair, restart and
/// lose power. Every batch keeps an intact copy. [RepairInvariant] lists the checks.
final class RepairSchedule {
    private static final int ROUNDS = 40;
    private static final int HEALING_ROUNDS = 400;

    /// At this rate, a segment takes several steps.
    private static final long SLOW_BYTES_PER_SECOND = 1_500;

    private static final long FAST_BYTES_PER_SECOND = 1024 * 1024;

    private final SplittableRandom random;
    private final boolean isCompacted;
    private final boolean hasCrashes;
    private final long roundMs;
    private final Replicas replicas;
    private final Records records;
    private final Map<Replica, Ledger> ledgers = new HashMap<>();

    /// The history of one replica.
    private static final class Ledger {
        // The offsets of all batches that were ever damaged.
        final NavigableSet<Long> damaged = new TreeSet<>();
        boolean isTouched;
        long flushedOffset;
    }

    RepairSchedule(long seed) {
        this.random = new SplittableRandom(seed);
        this.isCompacted = random.nextInt(4) == 0;
        this.hasCrashes = random.nextInt(3) > 0;
        boolean isSlow = random.nextInt(3) == 0;
        this.roundMs = isSlow ? 40_000 : 400;
        var scrub =
                new ScrubSettings(
                        2 * roundMs, isSlow ? SLOW_BYTES_PER_SECOND : FAST_BYTES_PER_SECOND);
        this.replicas = new Replicas(random.split(), 3, isCompacted, scrub, roundMs);
        this.records = replicas.records;
        for (Replica replica : replicas.all) {
            ledgers.put(replica, new Ledger());
            if (random.nextInt(3) == 0) {
                replicas.unchecked.add(replica.id);
            }
        }
    }

    /// @return the number of segments that the last process of each replica has repaired
    long run() {
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = random.nextInt(8); i > 0; i--) {
                records.append(replicas.clock.wallMs(), true);
            }
            replicas.all.forEach(this::replicate);
            act(any(replicas.all));
            passTime();
        }
        records.endTransactions(replicas.clock.wallMs());
        replicas.all.forEach(each -> each.machine.disk().cancelCrash());
        replicas.all.forEach(this::replicate);
        for (int round = 0;
                round < HEALING_ROUNDS && (round < ROUNDS * 2 || !isHealed());
                round++) {
            passTime();
        }
        replicas.all.forEach(this::checkHealed);
        return replicas.all.stream().mapToLong(each -> each.context().repairs.count()).sum();
    }

    private void replicate(Replica replica) {
        Ledger ledger = ledger(replica);
        try {
            if (!replica.isRunning()) {
                if (random.nextBoolean()) {
                    replica.machine.cutPower();
                }
                replicas.start(replica);
                if (!isCompacted) {
                    new ReplicaChecks(replica, records)
                            .checkKept(ledger.flushedOffset, ledger.damaged);
                }
            }
            replica.catchUp(records);
            ledger.flushedOffset = records.endOffset();
        } catch (NodeCrashed _) {
            // The next round starts it again.
        }
    }

    private void act(Replica replica) {
        if (!replica.isRunning()) {
            return;
        }
        try {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> damage(replica, false);
                case 3 -> damage(replica, true);
                case 4, 5 -> {
                    if (isCompacted) {
                        replica.logs().cleaner().cleanOne();
                    } else {
                        new ReplicaChecks(replica, records).checkNoGap();
                    }
                }
                case 6 -> {
                    if (isCompacted) {
                        replicas.all.forEach(Replica::toggleCompaction);
                    }
                }
                default -> {}
            }
            if (hasCrashes && replica.isRunning() && random.nextInt(3) == 0) {
                replica.machine.disk().crashIn(1 + random.nextInt(250));
            }
        } catch (NodeCrashed _) {
            // The next round starts it again.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void damage(Replica replica, boolean isStopped) throws IOException {
        replica.machine.disk().cancelCrash();
        if (isStopped && hasCrashes && random.nextBoolean()) {
            replica.machine.kill();
        } else if (isStopped) {
            replica.stop();
        }
        NavigableMap<Long, byte[]> segments = replica.segments();
        if (segments.isEmpty()) {
            return;
        }
        long baseOffset = any(List.copyOf(segments.keySet()));
        byte[] content = Objects.requireNonNull(segments.get(baseOffset));
        List<Batch> batches = Damage.batchesIn(content);
        Damage damage = any(List.of(Damage.values()));
        Long next = segments.higherKey(baseOffset);
        // A missing first segment after a power failure looks like an interrupted deletion.
        boolean isNoticed =
                (damage != Damage.DELETED || baseOffset > 0)
                        && !Exemption.DAMAGE_LIKE_COMPACTION.appliesIf(
                                isCompacted && looksCompacted(replica, damage));
        if (!isNoticed || batches.size() < 2 || !isOriginal(content, next)) {
            return;
        }
        Batch first = any(batches);
        List<Batch> victims = damage.victims(batches, first);
        // In the segments that it scans, recovery keeps only damage before a flushed batch.
        long flushedOffset = replica.checkpointedOffset();
        boolean isTrusted = next != null && next < flushedOffset;
        if (!isTrusted
                && Exemption.DAMAGE_LIKE_TORN_WRITE.appliesIf(
                        victims.isEmpty()
                                || victims.contains(batches.getLast())
                                || victims.getLast().nextOffset() > flushedOffset)) {
            return;
        }
        // A compacted log may need a replica that is intact as a whole.
        if (isCompacted
                ? replica.id > 1
                : victims.stream().noneMatch(each -> isLastCopy(replica, each))) {
            damage.inflict(replica, baseOffset, first, random);
            ledger(replica).isTouched = true;
            victims.forEach(each -> {
                for (long offset = each.baseOffset(); offset < each.nextOffset(); offset++) {
                    ledger(replica).damaged.add(offset);
                }
            });
        }
    }

    private boolean looksCompacted(Replica replica, Damage damage) {
        return switch (damage) {
            case BASE_OFFSET_BIT -> true;
            case LENGTH_BIT, MAGIC_BIT, ZEROS, SHORTENED, DELETED ->
                    replicas.unchecked.contains(replica.id);
            default -> false;
        };
    }

    private boolean isOriginal(byte[] content, @Nullable Long nextOffset) {
        long end = records.endOffset();
        var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(content));
        while (scanner.next()) {
            if (isCompacted
                    ? !scanner.batch().isCrcValid()
                    : !scanner.batch()
                            .slice()
                            .equals(records.batches().get(scanner.batch().baseOffset()))) {
                return false;
            }
            end = scanner.batch().nextOffset();
        }
        return scanner.end() == BatchScanner.End.COMPLETE
                && (isCompacted || nextOffset == null || nextOffset == end);
    }

    private boolean isLastCopy(Replica victim, Batch batch) {
        return replicas.all.stream()
                .filter(each -> !each.equals(victim))
                .allMatch(each -> ledger(each).damaged.contains(batch.baseOffset()));
    }

    private void passTime() {
        Map<RepairContext, Long> before = new HashMap<>();
        replicas.all.forEach(
                each -> before.put(each.context(), each.context().scrubbedBytes.count()));
        replicas.tasks.runForMs(roundMs);
        for (Replica replica : replicas.all) {
            long steps =
                    (replica.context().scrubbedBytes.count()
                                    - before.getOrDefault(replica.context(), 0L))
                            / 4_000;
            // A step counts as 64 KiB. It reads at most one segment of 4,000 bytes, unless it has
            // to search for the end of damage.
            SCRUB_IS_PACED.check(
                    ledger(replica).isTouched
                            || steps
                                    <= 2
                                            + replicas.scrub.bytesPerSecond()
                                                    * roundMs
                                                    / 1000
                                                    / 65_536
                                                    * 3,
                    "%s has scrubbed %d segments in %d ms",
                    replica,
                    steps,
                    roundMs);
            if (replica.isRunning()) {
                checkNoFalseDamage(replica);
            }
        }
    }

    private void checkNoFalseDamage(Replica replica) {
        Ledger ledger = ledger(replica);
        NO_FALSE_DAMAGE.check(
                ledger.isTouched
                        || (!replica.log().isDamaged() && replica.context().repairs.count() == 0),
                "%s has found damage that it does not have",
                replica);
        for (DamagedRange range : replica.log().repair().unavailable()) {
            long damaged = ledger.damaged.subSet(range.fromOffset(), range.untilOffset()).size();
            NO_FALSE_DAMAGE.check(
                    isCompacted ? damaged > 0 : damaged == range.untilOffset() - range.fromOffset(),
                    "%s does not serve %s, but only has damage at %s",
                    replica,
                    range,
                    ledger.damaged);
        }
    }

    private boolean isHealed() {
        return replicas.all.stream().allMatch(this::isRepaired);
    }

    private boolean isRepaired(Replica replica) {
        return !replica.log().isDamaged()
                && (isCompacted || new ReplicaChecks(replica, records).hasOriginalBytes());
    }

    private void checkHealed(Replica replica) {
        var checks = new ReplicaChecks(replica, records);
        if (!isCompacted) {
            DAMAGE_IS_REPAIRED.check(
                    isRepaired(replica),
                    "%s is still damaged: %s, in the segments %s",
                    replica,
                    replica.log().repair().unavailable(),
                    replica.segments().keySet());
            checks.checkReadCommitted();
            checks.checkProducers();
        } else {
            List<ByteBuf> batches = checks.readAll();
            DAMAGE_IS_REPAIRED.check(
                    batches != null,
                    "%s is still damaged: %s",
                    replica,
                    replica.log().repair().unavailable());
            checks.checkCommittedTable(Objects.requireNonNull(batches));
        }
    }

    private Ledger ledger(Replica replica) {
        return Objects.requireNonNull(ledgers.get(replica));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
