package dev.odradek.broker.repair;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogCopy;
import dev.odradek.log.Patch;
import dev.odradek.log.SegmentRepair;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two replicas of a compacted log, whose first segments are cleaned.
class CompactedRepairTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final Replicas replicas =
            new Replicas(random, 2, true, new ScrubSettings(60_000, 1 << 24), 60_000);
    private final Replica first = replicas.get(1);
    private final Replica second = replicas.get(2);

    @AutoClose
    private final CapturedLog errors = new CapturedLog(DamagedLog.class.getName(), Level.SEVERE);

    @BeforeEach
    void fill() {
        appendSegments(60);
        replicas.all.forEach(each -> each.logs().cleaner().cleanOne());
        appendSegments(4);
    }

    private void appendSegments(int batches) {
        for (int i = 0; i < batches; i++) {
            replicas.records.append(replicas.clock.wallMs(), false);
        }
        for (Replica replica : replicas.all) {
            replica.catchUp(replicas.records);
            replica.log().roll();
        }
    }

    /// @param fromEnd 1 for the segment that is not cleaned, 2 for the last cleaned one
    private void damage(Replica replica, Damage damage, int fromEnd) throws IOException {
        replica.stop();
        var segment = List.copyOf(replica.segments().descendingMap().entrySet()).get(fromEnd);
        damage.inflict(
                replica, segment.getKey(), Damage.batchesIn(segment.getValue()).getFirst(), random);
        replicas.start(replica);
    }

    private void assertRepaired() {
        replicas.tasks.runForMs(200_000);
        for (Replica replica : replicas.all) {
            assertThat(replica.log().isDamaged()).as("%s", errors.lines()).isFalse();
            var batches = requireNonNull(new ReplicaChecks(replica, replicas.records).readAll());
            ReplicaChecks.checkTable(batches, replicas.records.batches().values());
        }
    }

    @Test
    void replicasWithDifferentDamageRepairEachOther() throws IOException {
        damage(first, Damage.ZEROS, 2);
        damage(second, Damage.DELETED, 1);

        assertRepaired();
    }

    @Test
    void logThatIsNoLongerCompactedIsRepaired() throws IOException {
        damage(first, Damage.DELETED, 2);
        first.log().reconfigure(first.log().config().with(LogConfig.defaults().compaction()));

        assertRepaired();
    }

    @Test
    void copyIsRetriedSoonAfterALongObstacle() throws IOException {
        second.stop();
        damage(first, Damage.DELETED, 2);
        replicas.tasks.runForMs(70 * 60_000);
        replicas.start(second);

        assertRepaired();
    }

    @Test
    void operatorMayAcceptRecordsThatNothingVouchesFor() throws IOException {
        damage(first, Damage.DELETED, 2);
        damage(second, Damage.DELETED, 1);
        replicas.tasks.runForMs(60_000);
        String advice =
                errors.lines().stream()
                        .filter(line -> line.contains("Take their records"))
                        .findFirst()
                        .orElseThrow();

        replicas.givenUp.add(
                PartitionRange.parse(advice.replaceFirst(".*give-up ", "")).orElseThrow());

        assertRepaired();
    }

    /// The other replica may have removed the marker that ends the transaction here.
    @Test
    void neverMixesRecordsIntoAnOpenTransaction() throws IOException {
        while (replicas.records.openAt(replicas.records.endOffset()).isEmpty()) {
            replicas.records.append(replicas.clock.wallMs(), true);
        }
        appendSegments(0);
        appendSegments(4);
        damage(first, Damage.DELETED, 1);
        SegmentRepair segment = first.log().repair().damaged().getFirst();
        assertThat(segment.inspect(() -> false)).isTrue();

        try (Patch patch = segment.newPatch(segment.ranges().getFirst())) {
            assertThat(patch.acceptMix()).isFalse();
        }
    }

    @Test
    void cleanerWaitsWhileARepairReplacesSegments() throws IOException {
        try (LogCopy copy = first.log().repair().copy();
                Patch patch = requireNonNull(copy.next())) {
            assertThat(copy.add(patch, () -> false)).isTrue();

            assertThat(first.logs().cleaner().cleanOne()).isFalse();
        }
        assertThat(first.logs().cleaner().cleanOne()).isTrue();
    }
}
