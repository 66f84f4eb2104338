package dev.odradek.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Lost segments that no other replica has.
class SoleReplicaTest {
    private static final ScrubSettings SCRUB = new ScrubSettings(1_000, 16 * 1024 * 1024);

    @AutoClose
    private final CapturedLog errors = new CapturedLog(DamagedLog.class.getName(), Level.SEVERE);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostTransactionIndexShowsNoAbortedRecord(boolean isSnapshotLost) {
        Seeds.forEach(
                20,
                seed -> {
                    Replicas replicas = Replicas.withClosedSegments(seed, 1, SCRUB);
                    Replica replica = replicas.get(1);
                    List<Long> segments = List.copyOf(replica.segments().keySet());
                    replica.stop();
                    for (Kind kind : Kind.values()) {
                        replica.disk().delete(Replica.file(segments.get(2), kind));
                    }
                    if (isSnapshotLost) {
                        replica.disk()
                                .delete(Replica.file(segments.get(3), Kind.PRODUCER_SNAPSHOT));
                    }
                    var checks = new ReplicaChecks(replica, replicas.records);

                    replicas.start(replica);
                    replicas.tasks.runForMs(5_000);
                    assertThat(checks.readCommitted().batches())
                            .isSubsetOf(replicas.records.committed());
                    assertThat(checks.readCommitted().endOffset())
                            .isEqualTo(replica.log().repair().committedReadsEnd());

                    runLoggedCommand(replicas);
                    assertThat(checks.readCommitted().batches())
                            .isSubsetOf(replicas.records.committed());
                    assertThat(checks.readCommitted().endOffset())
                            .isEqualTo(replicas.records.endOffset());
                });
    }

    @ParameterizedTest
    @CsvSource({"1,true", "1,false", "3,true"})
    void logStartsAfterTheOldestFilesIfAllReplicasLackThem(int count, boolean isStopped)
            throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, count, SCRUB);
        long startOffset = Long.MAX_VALUE;
        for (Replica replica : replicas.all) {
            List<Long> segments = List.copyOf(replica.segments().keySet());
            startOffset = Math.min(startOffset, segments.get(2));
            delete(replicas, replica, segments.subList(0, 2), isStopped);
        }

        replicas.tasks.runForMs(60_000);

        for (Replica replica : replicas.all) {
            assertThat(replica.log().logStartOffset()).isEqualTo(startOffset);
            assertThat(replicas.records.batches().tailMap(startOffset).keySet())
                    .allMatch(offset ->
                            Replicas.fetch(replica.log(), offset, ReadBound.LAST_STABLE) != null);
        }
    }

    @Test
    void logStartsAfterOldestSegmentsThatWereDeletedWithTheirIndexes() throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 1, SCRUB);
        Replica replica = replicas.get(1);
        List<Long> segments = List.copyOf(replica.segments().keySet());
        replica.machine.cutPower();
        for (Kind kind : Kind.values()) {
            replica.disk().delete(Replica.file(segments.get(0), kind));
            replica.disk().delete(Replica.file(segments.get(1), kind));
        }

        replicas.start(replica);
        replicas.tasks.runForMs(1_000);

        assertThat(replica.log().logStartOffset()).isEqualTo(segments.get(2));
        assertThat(replica.log().isDamaged()).isFalse();
    }

    @Test
    void logStartStaysWhileAnotherReplicaMayHaveTheRecords() throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 2, SCRUB);
        replicas.get(2).stop();
        delete(replicas, replicas.get(1), List.of(0L), true);

        replicas.tasks.runForMs(60_000);

        assertThat(replicas.get(1).log().logStartOffset()).isZero();
    }

    @Test
    void oneCommandGivesUpAllLostSegments() throws IOException {
        Replicas replicas = Replicas.withClosedSegments(1, 1, SCRUB);
        replicas.append(120);
        Replica replica = replicas.get(1);
        List<Long> segments = List.copyOf(replica.segments().keySet());
        delete(replicas, replica, List.of(segments.get(1), segments.get(2), segments.get(4)), true);
        replicas.tasks.runForMs(5_000);
        assertThat(errors.lines()).hasSize(1);

        runLoggedCommand(replicas);

        NavigableSet<Long> expected = new TreeSet<>(replicas.records.committed());
        expected.subSet(segments.get(1), segments.get(3)).clear();
        expected.subSet(segments.get(4), segments.get(5)).clear();
        assertThat(new ReplicaChecks(replica, replicas.records).readCommitted().batches())
                .isEqualTo(expected);
    }

    private static void delete(
            Replicas replicas, Replica replica, List<Long> segments, boolean isStopped)
            throws IOException {
        if (isStopped) {
            replica.stop();
        }
        for (long baseOffset : segments) {
            replica.disk().delete(Replica.file(baseOffset, Kind.LOG));
        }
        if (isStopped) {
            replicas.start(replica);
        }
    }

    private void runLoggedCommand(Replicas replicas) {
        String range = errors.lines().getLast().replaceFirst(".*give-up ", "");
        replicas.givenUp.add(PartitionRange.parse(range).orElseThrow());
        replicas.tasks.runForMs(60_000);
        assertThat(replicas.get(1).log().isDamaged()).as("%s", errors.lines()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = "BASE_OFFSET_BIT", mode = EnumSource.Mode.EXCLUDE)
    void compactedLogLosesOnlyItsDamagedBatches(Damage damage) {
        Seeds.forEach(
                4,
                seed -> {
                    var random = new SplittableRandom(seed);
                    var replicas = new Replicas(random, 1, true, SCRUB, 60_000);
                    Replica replica = replicas.get(1);
                    var checks = new ReplicaChecks(replica, replicas.records);
                    replicas.append(120);
                    replica.logs().cleaner().cleanOne();
                    replicas.append(60);
                    var expected = new TreeSet<>(checks.readCommitted().batches());
                    replica.stop();
                    var closed =
                            replica
                                    .segments()
                                    .headMap(replica.segments().lastKey())
                                    .entrySet()
                                    .stream()
                                    .filter(each ->
                                            each.getKey() > 0
                                                    && Damage.batchesIn(each.getValue()).size() > 1)
                                    .toList();
                    var segment = closed.get(random.nextInt(closed.size()));
                    List<Damage.Batch> batches = Damage.batchesIn(segment.getValue());
                    Damage.Batch first = batches.get(random.nextInt(batches.size()));
                    damage.inflict(replica, segment.getKey(), first, random);
                    damage.victims(batches, first)
                            .forEach(each -> expected.remove(each.baseOffset()));

                    replicas.start(replica);
                    replicas.tasks.runForMs(5_000);
                    assertThat(checks.readCommitted().batches())
                            .isSubsetOf(replicas.records.committed());
                    if (replica.log().isDamaged()) {
                        runLoggedCommand(replicas);
                        // The command may abort a transaction that was open at the damage.
                        expected.removeAll(
                                replicas.records.openAt(
                                        damage.victims(batches, first).getFirst().baseOffset()));
                    }

                    assertThat(checks.readCommitted().batches())
                            .containsAll(expected)
                            .isSubsetOf(replicas.records.committed());
                    assertThat(checks.readCommitted().endOffset())
                            .isEqualTo(replicas.records.endOffset());
                });
    }

    /// The aborts before the damage are missing from the index too.
    @Test
    void damageBesideALostTransactionIndexShowsNoAbortedRecord() {
        Seeds.forEach(
                10,
                seed -> {
                    Replicas replicas = Replicas.withClosedSegments(seed, 1, SCRUB);
                    Replica replica = replicas.get(1);
                    Damage.Batch last =
                            Damage.batchesIn(replica.segments().firstEntry().getValue()).getLast();
                    for (Damage damage :
                            List.of(Damage.TRANSACTION_INDEX_DELETED, Damage.PAYLOAD_BIT)) {
                        damage.inflict(replica, 0, last, new SplittableRandom(seed));
                    }

                    replicas.tasks.runForMs(5_000);

                    assertThat(
                                    new ReplicaChecks(replica, replicas.records)
                                            .readCommitted()
                                            .batches())
                            .isSubsetOf(replicas.records.committed());
                });
    }
}
