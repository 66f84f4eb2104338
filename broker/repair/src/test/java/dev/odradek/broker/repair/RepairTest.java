package dev.odradek.broker.repair;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.repair.Damage.Batch;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// The repairs that [RepairSchedule] does not reach, because they fail or need an operator.
class RepairTest {
    private static final ScrubSettings SCRUB = new ScrubSettings(1_000, 16 * 1024 * 1024);

    @AutoClose
    private final CapturedLog errors = new CapturedLog(DamagedLog.class.getName(), Level.SEVERE);

    private final SplittableRandom random = new SplittableRandom(1);

    private static Replicas replicas(long seed, int count) {
        return Replicas.withClosedSegments(seed, count, SCRUB);
    }

    /// Damages the batch with this base offset.
    private Batch damage(Replica replica, long offset) {
        var segment = requireNonNull(replica.segments().floorEntry(offset));
        Batch batch =
                Damage.batchesIn(segment.getValue()).stream()
                        .filter(each -> each.baseOffset() == offset)
                        .findAny()
                        .orElseThrow();
        try {
            Damage.PAYLOAD_BIT.inflict(replica, segment.getKey(), batch, random);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batch;
    }

    private static long offsetOfBatch(Replicas replicas, int index) {
        return List.copyOf(replicas.records.batches().keySet()).get(index);
    }

    private static boolean isServed(Replica replica, long offset) {
        return Replicas.fetch(replica.log(), offset, ReadBound.HIGH_WATERMARK) != null;
    }

    private static PartitionRange rangeOf(Replica replica, Batch batch) {
        return new PartitionRange(
                ClusterReplicas.idOf(replica.log()), batch.baseOffset(), batch.nextOffset() - 1);
    }

    private static boolean isOriginal(Replicas replicas, Replica replica) {
        return new ReplicaChecks(replica, replicas.records).hasOriginalBytes();
    }

    @Test
    void fetchesLittleMoreThanTheDamagedBatch() {
        Replicas replicas = replicas(1, 3);
        Replica damaged = replicas.get(1);

        damage(damaged, offsetOfBatch(replicas, 10));
        replicas.tasks.runForMs(10_000);

        assertThat(isOriginal(replicas, damaged)).isTrue();
        assertThat(damaged.context().fetchedBytes.count())
                .isBetween(1L, (long) Replicas.FETCH_BYTES);
        assertThat(replicas.resignations).isEmpty();
        assertThat(errors.lines()).isEmpty();
    }

    @Test
    void resignsAndRetriesWhileTheIntactReplicaIsDown() {
        Replicas replicas = replicas(1, 2);
        replicas.get(2).stop();

        damage(replicas.get(1), offsetOfBatch(replicas, 10));
        replicas.tasks.runForMs(30_000);

        assertThat(replicas.resignations).containsExactly(1);
        assertThat(errors.lines())
                .singleElement()
                .asString()
                .contains("broker 2 did not respond", "the repair is retried")
                .doesNotContain("give-up");

        replicas.start(replicas.get(2));
        replicas.tasks.runForMs(40_000);

        assertThat(isOriginal(replicas, replicas.get(1))).isTrue();
    }

    @Test
    void servesEverythingElseIfNoCopyIsIntact() {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);
        long offset = offsetOfBatch(replicas, 10);
        Batch batch = damage(replica, offset);
        damage(replicas.get(2), offset);

        replicas.tasks.runForMs(30_000);

        assertThat(replicas.records.batches().keySet())
                .filteredOn(each -> !isServed(replica, each))
                .containsExactly(offset);
        assertThat(replicas.resignations).isEmpty();
        assertThat(replica.guard().status().damagedLogs()).isEqualTo(1);
        assertThat(errors.lines())
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(line)
                                .contains(Replica.DIRECTORY.toString())
                                .endsWith("give-up " + rangeOf(replica, batch)));
    }

    /// A lost marker must neither expose aborted records nor hide committed ones.
    @Test
    void givesUpOnlyTheNamedBatch() {
        Seeds.forEach(
                40,
                seed -> {
                    Replicas replicas = replicas(seed, 1);
                    Replica replica = replicas.get(1);
                    long offset = offsetOfBatch(replicas, new SplittableRandom(seed).nextInt(100));
                    Batch batch = damage(replica, offset);
                    replicas.givenUp.add(rangeOf(replica, batch));

                    replicas.tasks.runForMs(10_000);

                    assertThat(replica.log().isDamaged()).as("%s", errors.lines()).isFalse();
                    assertThat(replica.machine.disk().peekNames(Replica.DIRECTORY))
                            .anyMatch(name -> name.contains("damaged"));
                    replicas.records.committed().remove(offset);
                    new ReplicaChecks(replica, replicas.records).checkReadCommitted();
                });
    }

    @Test
    void repairsInsteadOfGivingUpIfAnotherCopyIsIntact() {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);

        replicas.givenUp.add(rangeOf(replica, damage(replica, offsetOfBatch(replicas, 10))));
        replicas.tasks.runForMs(10_000);

        assertThat(isOriginal(replicas, replica)).isTrue();
    }

    @Test
    void rebuildsAnOffsetIndexOfZeros() throws IOException {
        Replicas replicas = replicas(1, 1);
        Replica replica = replicas.get(1);
        Path index = Replica.file(0, Kind.OFFSET_INDEX);
        byte[] original = requireNonNull(replica.machine.disk().peek(index));

        try (var file = replica.disk().open(index, Disk.Access.UPDATE)) {
            file.write(ByteBuffer.allocate(original.length), 0);
        }
        replicas.tasks.runForMs(10_000);

        assertThat(replica.machine.disk().peek(index)).isNotEmpty().isEqualTo(original);
    }

    @Test
    void leavesTheLastFreeSpaceToAppends() {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);
        var disk = replica.machine.disk();
        disk.capacityBytes(disk.usedBytes() + 1_000);

        damage(replica, offsetOfBatch(replicas, 10));
        replicas.tasks.runForMs(10_000);

        assertThat(replica.log().isDamaged()).isTrue();
        assertThat(errors.lines()).anyMatch(line -> line.contains("more free bytes"));

        disk.capacityBytes(1L << 30);
        replicas.tasks.runForMs(40_000);

        assertThat(isOriginal(replicas, replica)).isTrue();
    }

    @Test
    void doesNotFetchTheOldestSegmentAfterAnOperatorHasDeletedIt() throws IOException {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);

        for (Kind kind : Kind.values()) {
            replica.disk().delete(Replica.file(0, kind));
        }
        replicas.tasks.runForMs(10_000);

        assertThat(replica.segments()).doesNotContainKey(0L);
        assertThat(replica.log().isDamaged()).isFalse();
    }

    @Test
    void doesNotAdviseGivingUpRecordsThatAreDeletedDuringTheRepair() {
        Replicas replicas = replicas(1, 2);
        long offset = offsetOfBatch(replicas, 10);
        long later = offsetOfBatch(replicas, 12);
        replicas.all.forEach(each -> damage(each, offset));
        replicas.onRead = () -> replicas.all.forEach(each -> each.log().deleteRecordsBefore(later));

        replicas.tasks.runForMs(10_000);

        assertThat(replicas.get(1).log().logStartOffset()).isEqualTo(later);
        assertThat(errors.lines()).noneMatch(line -> line.contains("give-up"));
    }

    @Test
    void repeatedReadsFindDamageBetweenScrubs() {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);
        replica.guard().configure(new ScrubSettings(Long.MAX_VALUE, SCRUB.bytesPerSecond()));
        replicas.tasks.runForMs(2_000);
        long offset = offsetOfBatch(replicas, 10);
        damage(replica, offset);

        var first = requireNonNull(Replicas.fetch(replica.log(), offset, ReadBound.HIGH_WATERMARK));
        replicas.tasks.runForMs(5_000);
        assertThat(new RecordBatchView().wrap(first.batches(), 0).isCrcValid()).isFalse();
        assertThat(isOriginal(replicas, replica)).isFalse();

        assertThat(isServed(replica, offset)).isTrue();
        replicas.tasks.runForMs(5_000);
        assertThat(isOriginal(replicas, replica)).isTrue();
    }

    /// A record without headers ends with a zero, which is also what a missing byte reads as.
    @Test
    void soleReplicaRestoresALostLastByte() throws IOException {
        Replicas replicas = replicas(1, 1);
        Replica replica = replicas.get(1);
        try (DiskFile file = replica.disk().open(Replica.file(0, Kind.LOG), Disk.Access.UPDATE)) {
            file.truncate(file.sizeBytes() - 1);
            file.force(true);
        }

        replicas.tasks.runForMs(10_000);

        assertThat(isOriginal(replicas, replica)).isTrue();
        assertThat(replica.log().isDamaged()).isFalse();
    }

    @Test
    void neverAdvisesGivingUpABatchThatOnlyContradictsTheOwnEpochs() throws IOException {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);
        replica.stop();
        damage(replica, offsetOfBatch(replicas, 10));

        replicas.start(replica);
        replica.log().assignEpoch(99, 0);
        replicas.tasks.runForMs(30_000);

        assertThat(replicas.resignations).containsExactly(1);
        assertThat(errors.lines())
                .singleElement()
                .asString()
                .contains("instead of 99", "copy this replica again")
                .doesNotContain("give-up");
    }

    /// The second response for the first range starts the installation before the second is filled.
    @Test
    void failedAssertionAbandonsOnlyThatRepairUntilARestart() throws IOException {
        Replicas replicas = replicas(1, 2);
        Replica replica = replicas.get(1);
        damage(replica, offsetOfBatch(replicas, 1));
        damage(replica, offsetOfBatch(replicas, 3));
        var before = replica.segments();
        replicas.respondsTwice = true;

        try (var bugs = new CapturedLog(RepairSteps.class.getName(), Level.SEVERE)) {
            replicas.tasks.runForMs(10_000);
            assertThat(bugs.lines())
                    .singleElement()
                    .asString()
                    .contains("repairing " + Replica.DIRECTORY);
        }
        replicas.respondsTwice = false;
        addDamagedCopy(replicas, replica);
        replicas.tasks.runForMs(60_000);

        assertThat(replica.segments()).containsExactlyEntriesOf(before);
        Path patch = SegmentFiles.patch(Replica.DIRECTORY, offsetOfBatch(replicas, 1));
        assertThat(replica.disk().exists(patch)).isFalse();
        assertThat(errors.lines())
                .singleElement()
                .asString()
                .contains("do not cover", "abandoned until this broker restarts");
        assertThat(replica.context().repairs.count()).isOne();
        assertThat(replica.guard().status().damagedLogs()).isOne();

        replica.stop();
        replicas.start(replica);
        replicas.tasks.runForMs(10_000);

        assertThat(isOriginal(replicas, replica)).isTrue();
    }

    /// Adds another partition with the same batches to the log directory, and damages the first.
    private static void addDamagedCopy(Replicas replicas, Replica replica) throws IOException {
        PartitionLog log =
                replica.logs()
                        .create(
                                new TopicPartition("other", 0),
                                new Uuid(8, 8),
                                replica.log().config());
        replicas.records.batches().values().forEach(each -> log.appendAsFollower(each.duplicate()));
        log.highWatermark(log.logEndOffset());
        log.maintenance().flush();
        Path segment = SegmentFiles.path(log.directory(), 0, Kind.LOG);
        try (DiskFile file = replica.disk().open(segment, Disk.Access.UPDATE)) {
            file.write(ByteBuffer.allocate(4), BatchLayout.MAX_TIMESTAMP_AT + 4);
            file.force(true);
        }
    }

    @Test
    void saysThatDamageStopsACoordinator() {
        Replica replica = replicas(1, 1).get(1);
        PartitionLog offsets =
                replica.logs()
                        .create(
                                new TopicPartition(InternalTopics.GROUP_OFFSETS, 0),
                                new Uuid(8, 8),
                                LogConfig.defaults());
        var lost = new RepairResult.Lost(offsets.directory(), "no copy", 0, 1);

        assertThat(new GiveUpAdvice(replica.context().replicas, offsets).forLosses(List.of(lost)))
                .singleElement()
                .extracting(RepairResult.Failed::line)
                .asString()
                .contains("No coordinator can load")
                .doesNotContain("All other offsets are served");
    }
}
