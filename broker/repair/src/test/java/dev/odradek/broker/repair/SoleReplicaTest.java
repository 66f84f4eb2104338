package dev.odradek.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.sim.Seeds;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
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

    private void runLoggedCommand(Replicas replicas) {
        String range = errors.lines().getLast().replaceFirst(".*give-up ", "");
        replicas.givenUp.add(PartitionRange.parse(range).orElseThrow());
        replicas.tasks.runForMs(60_000);
        assertThat(replicas.get(1).log().isDamaged()).as("%s", errors.lines()).isFalse();
    }
}
