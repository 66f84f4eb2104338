package dev.odradek.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.repair.Damage.Batch;
import dev.odradek.broker.repair.Replicas.Fetched;
import dev.odradek.log.ReadBound;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.verify.AbortIndexAudit;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage in the segments that recovery scans, and takes indexes, epochs and producer state from.
class DamageAfterCrashTest {
    private static final int SEEDS = 30;
    private static final ScrubSettings SCRUB = new ScrubSettings(Long.MAX_VALUE, 16 * 1024 * 1024);

    /// Returns replicas whose active segments have 12 flushed batches or more.
    private static Replicas replicas(long seed, int count) {
        var replicas = new Replicas(new SplittableRandom(seed), count, false, SCRUB, 1_000);
        while (replicas.all.stream().anyMatch(each -> activeBatches(each).size() < 12)) {
            replicas.records.append(replicas.clock.wallMs(), true);
            replicas.all.forEach(each -> each.catchUp(replicas.records));
        }
        replicas.tasks.runForMs(2_000);
        return replicas;
    }

    private static List<Batch> activeBatches(Replica replica) {
        var active = replica.segments().lastEntry();
        return active == null ? List.of() : Damage.batchesIn(active.getValue());
    }

    /// @param fromEnd the number of batches after the damaged one
    private static Batch crashAndDamage(Replica replica, int fromEnd) {
        if (replica.isRunning()) {
            replica.machine.cutPower();
        }
        Batch batch = activeBatches(replica).reversed().get(fromEnd);
        try {
            Damage.PAYLOAD_BIT.inflict(
                    replica, replica.segments().lastKey(), batch, new SplittableRandom(fromEnd));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batch;
    }

    private static void assertIntact(Replicas replicas, Replica replica) {
        var checks = new ReplicaChecks(replica, replicas.records);
        assertThat(replica.log().isDamaged()).isFalse();
        assertThat(checks.hasOriginalBytes()).isTrue();
        checks.checkReadCommitted();
        checks.checkProducers();
        assertThat(replica.machine.disk().peekNames(Replica.DIRECTORY))
                .noneMatch(name -> name.contains("replay"));
    }

    @Test
    void replicasThatAllCrashWithDifferentDamageLoseNothing() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = replicas(seed, 3);
                    replicas.all.forEach(each -> crashAndDamage(each, 3 * each.id));

                    replicas.all.forEach(replicas::start);

                    assertThat(replicas.all)
                            .allMatch(each ->
                                    each.log().logEndOffset() == replicas.records.endOffset());
                    replicas.tasks.runForMs(10_000);
                    replicas.append(0);
                    replicas.all.forEach(each -> assertIntact(replicas, each));
                });
    }

    @Test
    void damageInAPartlyDeletedSegmentLosesNothing() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = replicas(seed, 2);
                    Replica replica = replicas.get(1);
                    long start = activeBatches(replica).reversed().get(6).baseOffset();
                    replicas.all.forEach(each -> each.log().deleteRecordsBefore(start));
                    replica.log().maintenance().flush();
                    replicas.tasks.runForMs(2_000);
                    crashAndDamage(replica, 1 + (int) (seed % 11));

                    replicas.start(replica);

                    assertThat(replica.log().logEndOffset())
                            .isEqualTo(replicas.records.endOffset());
                    replicas.tasks.runForMs(10_000);
                    assertThat(replica.log().isDamaged()).isFalse();
                    assertThat(replicas.records.batches().tailMap(start).keySet())
                            .allMatch(each ->
                                    Replicas.fetch(replica.log(), each, ReadBound.LOG_END) != null);
                });
    }

    @Test
    void lateRepairCorrectsTheSegmentsThatWereWrittenMeanwhile() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = replicas(seed, 2);
                    Replica damaged = replicas.get(1);
                    crashAndDamage(damaged, 1 + (int) (seed % 5));
                    replicas.start(damaged);
                    damaged.log().roll();
                    replicas.append(80);
                    assertNoWrongOutcomeIsServed(replicas, damaged);
                    damaged.stop();
                    replicas.start(damaged);
                    assertNoWrongOutcomeIsServed(replicas, damaged);

                    replicas.tasks.runForMs(10_000);

                    assertIntact(replicas, damaged);
                    damaged.machine.cutPower();
                    replicas.start(damaged);
                    assertIntact(replicas, damaged);
                });
    }

    private static void assertNoWrongOutcomeIsServed(Replicas replicas, Replica replica) {
        replicas.records
                .batches()
                .forEach((offset, bytes) -> {
                    var batch = new RecordBatchView().wrap(bytes, 0);
                    if (!batch.isControl()
                            && Replicas.fetch(replica.log(), offset, ReadBound.LAST_STABLE)
                                    instanceof Fetched fetched
                            && fetched.batches().isReadable()
                            && new RecordBatchView().wrap(fetched.batches(), 0).isCrcValid()) {
                        boolean isAborted =
                                fetched.aborted().stream()
                                        .anyMatch(each ->
                                                each.producerId() == batch.producerId()
                                                        && each.firstOffset() <= offset);
                        assertThat(isAborted)
                                .as("offset %d counts as aborted", offset)
                                .isNotEqualTo(replicas.records.committed().contains(offset));
                    }
                });
    }

    @Test
    void soleReplicaServesTheLaterBatchesAndCanGiveUpTheDamagedOne() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = replicas(seed, 1);
                    Replica replica = replicas.get(1);
                    // The transaction index of the active segment is not flushed.
                    replica.machine.kill();
                    Batch batch = crashAndDamage(replica, lastBeforeTheEndButNoCommit(replicas));
                    replicas.start(replica);
                    replicas.tasks.runForMs(5_000);

                    assertThat(replicas.records.batches().keySet())
                            .filteredOn(each ->
                                    Replicas.fetch(replica.log(), each, ReadBound.LOG_END) == null)
                            .containsExactly(batch.baseOffset());

                    replicas.givenUp.add(
                            new PartitionRange(
                                    ClusterReplicas.idOf(replica.log()),
                                    batch.baseOffset(),
                                    batch.nextOffset() - 1));
                    replicas.tasks.runForMs(40_000);
                    replicas.append(0);

                    replicas.records.committed().remove(batch.baseOffset());
                    new ReplicaChecks(replica, replicas.records).checkReadCommitted();
                });
    }

    /// Only an abort leaves a trace outside its marker.
    private static int lastBeforeTheEndButNoCommit(Replicas replicas) {
        var batches = List.copyOf(replicas.records.batches().descendingMap().values());
        for (int fromEnd = 2; ; fromEnd++) {
            var batch = new RecordBatchView().wrap(batches.get(fromEnd), 0);
            if (!batch.isControl() || AbortIndexAudit.isAbort(batch)) {
                return fromEnd;
            }
        }
    }

    /// After a crash, the epochs since the last flush come from the batch headers.
    @Test
    void damageInAClosedSegmentHidesNoLaterLeaderEpoch() {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = replicas(seed, 1);
                    Replica replica = replicas.get(1);
                    long baseOffset = replica.segments().lastKey();
                    Batch victim = activeBatches(replica).getLast();
                    while (replica.segments().lastKey() == baseOffset) {
                        replicas.records.append(replicas.clock.wallMs(), true);
                        var _ =
                                replica.log()
                                        .appendAsFollower(
                                                replicas.records
                                                        .batches()
                                                        .lastEntry()
                                                        .getValue()
                                                        .duplicate());
                    }
                    var epochs = replica.log().epochs().entries();
                    replica.machine.kill();
                    Damage.MAGIC_BIT.inflict(
                            replica, baseOffset, victim, new SplittableRandom(seed));

                    replicas.start(replica);

                    assertThat(replica.log().epochs().entries()).isEqualTo(epochs);
                });
    }

    @Test
    void shortenedSegmentIsNoticedWithoutItsOffsetIndex() throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 2, SCRUB);
        Replica replica = replicas.get(1);
        Batch firstLost = Damage.batchesIn(replica.segments().firstEntry().getValue()).get(3);
        replica.machine.kill();
        try (DiskFile file = replica.disk().open(Replica.file(0, Kind.LOG), Disk.Access.UPDATE)) {
            file.truncate(firstLost.position());
        }
        replica.disk().delete(Replica.file(0, Kind.OFFSET_INDEX));

        replicas.start(replica);
        replicas.tasks.runForMs(10_000);

        assertIntact(replicas, replica);
    }

    @Test
    void rebuildingAnIndexKeepsTheCheckpointedEpochs() throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 2, SCRUB);
        Replica replica = replicas.get(1);
        var epochs = replica.log().epochs().entries();
        Batch last = Damage.batchesIn(replica.segments().firstEntry().getValue()).getLast();
        replica.machine.kill();
        raiseEpoch(replica, last);
        replica.disk().delete(Replica.file(0, Kind.OFFSET_INDEX));

        replicas.start(replica);

        assertThat(replica.log().epochs().entries()).isEqualTo(epochs);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAGIC_BIT", "EPOCH_BIT", "LENGTH_BIT", "BASE_OFFSET_BIT"})
    void epochsAreReadPastDamageIfTheirCheckpointIsLost(Damage damage) {
        Seeds.forEach(
                SEEDS,
                seed -> {
                    Replicas replicas = Replicas.withClosedSegments(seed, 1, SCRUB);
                    Replica replica = replicas.get(1);
                    var epochs = replica.log().epochs().entries();
                    Batch victim = firstBatchWithinAnEpoch(replica);
                    replica.machine.kill();
                    replica.disk().delete(Replica.DIRECTORY.resolve(EpochCheckpoint.FILE_NAME));
                    damage.inflict(replica, 0, victim, new SplittableRandom(seed));

                    replicas.start(replica);

                    assertThat(replica.log().epochs().entries()).isEqualTo(epochs);
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void highEpochAtASegmentsEndHidesNoLaterOne(boolean isIndexLost) throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 1, SCRUB);
        Replica replica = replicas.get(1);
        LeaderEpochs epochs = replica.log().epochs();
        Batch last = Damage.batchesIn(replica.segments().firstEntry().getValue()).getLast();
        assertThat(epochs.epochForOffset(last.baseOffset()))
                .isEqualTo(epochs.epochForOffset(last.baseOffset() - 1))
                .isLessThan(epochs.latestEpoch());
        replica.machine.kill();
        replica.disk().delete(Replica.DIRECTORY.resolve(EpochCheckpoint.FILE_NAME));
        if (isIndexLost) {
            replica.disk().delete(Replica.file(0, Kind.OFFSET_INDEX));
        }
        raiseEpoch(replica, last);

        replicas.start(replica);

        assertThat(replica.log().epochs().entries()).isEqualTo(epochs.entries());
    }

    @Test
    void repairRestoresAnEpochWhoseStartTheDamageHasHidden() throws IOException {
        Replicas replicas =
                Replicas.withClosedSegments(1, 2, new ScrubSettings(1_000, SCRUB.bytesPerSecond()));
        Replica replica = replicas.get(1);
        var epochs = replica.log().epochs().entries();
        long offset = epochs.get(1).startOffset();
        var segment = Objects.requireNonNull(replica.segments().floorEntry(offset));
        Batch first =
                Damage.batchesIn(segment.getValue()).stream()
                        .filter(each -> each.baseOffset() == offset)
                        .findAny()
                        .orElseThrow();
        replica.machine.kill();
        replica.disk().delete(Replica.DIRECTORY.resolve(EpochCheckpoint.FILE_NAME));
        Damage.ZEROS.inflict(replica, segment.getKey(), first, new SplittableRandom(1));
        replicas.start(replica);
        assertThat(replica.log().epochs().entries()).isNotEqualTo(epochs);

        replicas.tasks.runForMs(10_000);
        replica.stop();
        replicas.start(replica);

        assertIntact(replicas, replica);
        assertThat(replica.log().epochs().entries()).isEqualTo(epochs);
    }

    private static Batch firstBatchWithinAnEpoch(Replica replica) {
        LeaderEpochs epochs = replica.log().epochs();
        return Damage.batchesIn(replica.segments().firstEntry().getValue()).stream()
                .filter(each ->
                        epochs.epochForOffset(each.baseOffset() - 1)
                                == epochs.epochForOffset(each.baseOffset()))
                .findFirst()
                .orElseThrow();
    }

    /// Sets a high bit in the leader epoch of a batch in the first segment.
    private static void raiseEpoch(Replica replica, Batch batch) throws IOException {
        long position = (long) batch.position() + BatchLayout.LEADER_EPOCH_AT + 1;
        replica.machine.disk().flipBit(Replica.file(0, Kind.LOG), 8 * position);
    }
}
