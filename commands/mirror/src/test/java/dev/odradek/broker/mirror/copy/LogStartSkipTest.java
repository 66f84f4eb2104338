package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The source deletes records before they are copied.
class LogStartSkipTest extends CopierFixture {
    /// Kafka pull request 22248.
    @ParameterizedTest
    @ValueSource(ints = {12, Short.MAX_VALUE})
    void continuesAtTheStartOfTheSameTopicAndReportsIt(int fetchVersionMax) {
        useTopicId();
        source.fetchVersionMax = fetchVersionMax;
        copyAndFallBehind();
        try (var log = new CapturedLog(SkipReport.class.getName(), Level.WARNING)) {
            assertSkips(2);
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("offsets 1 to 2 of orders-0");
        }
    }

    @Test
    void keepsTheCopyIfTheTopicIsRecreatedAfterItsMetadataWasRead() {
        useTopicId();
        source.fetchVersionMax = 12;
        original.append("a");
        RecordCopier copier = start();
        source.topicId = new Uuid(2, 2);
        original.append("x").append("y").start = 2;
        tasks.runForMs(10_000);
        assertThat(copy.records()).containsExactly("0=a");
        assertThat(progress(copier).skippedRecords()).isZero();
    }

    @Test
    void deletesTheOldRecordsBeforeItWritesAfterTheHole() {
        useTopicId();
        copyAndFallBehind();
        target.deleteError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        RecordCopier copier = start();
        assertThat(copy.end).isEqualTo(1);
        assertThat(progress(copier).obstacle()).contains("permission DELETE");
        target.deleteError = ErrorCode.NONE;
        assertComplete(copier);
        assertThat(progress(copier).skippedRecords()).isEqualTo(2);
    }

    @Test
    void abortsATransactionWhoseMarkerWasDeleted() {
        useTopicId();
        original.appendTransactional(1, "a").appendTransactional(2, "b");
        start().close();
        original.commit(1).commit(2).append("c").start = 4;
        assertSkips(2);
        assertThat(copy.openTransactions()).isEmpty();
    }

    /// A replica that restarts after the deletion does not list the transaction, while another may.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void abortsBeforeItDeletesAndFinishesAfterARestart(int sourceStart) {
        original.appendTransactional(1, "a");
        RecordCopier first = start();
        target.deleteError = ErrorCode.REQUEST_TIMED_OUT;
        original.commit(1).append("b").append("c").start = sourceStart;
        tasks.runForMs(5_000);
        assertThat(copy.openTransactions()).isEmpty();
        pause(first);
        RecordCopier second = start();
        assertThat(copy.records()).containsExactly("0=a");
        target.deleteError = ErrorCode.NONE;
        assertComplete(second);
    }

    @Test
    void findsTheEndedTransactionIfOnlyOneMarkerFits() {
        useTopicId();
        original.appendTransactional(1, "a").appendTransactional(2, "b");
        start().close();
        original.commit(2).append("c").start = 3;
        RecordCopier copier = start();
        assertThat(progress(copier).obstacle()).contains("still open");
        assertThat(copy.records()).containsExactly("0=a", "1=b");
        original.commit(1);
        assertComplete(copier);
        assertThat(copy.openTransactions()).isEmpty();
    }

    @Test
    void missedTombstonesAreHarmlessOnceAllOlderRecordsAreDeleted() {
        useTopicId();
        compactWith(TOMBSTONE_MS);
        original.append("a");
        pause(start());
        original.append("b").append("tombstone").append("d").batches.remove(2);
        original.start = 2;
        assertSkips(1);
    }

    @Test
    void haltsWithoutATopicIdIfTheTopicMayBeRecreated() {
        copyAndFallBehind();
        start();
        assertHalts("offsets 1 to 2 were deleted", "0=a");
    }

    @Test
    void haltsWithoutATopicIdIfNoBatchIsLeft() {
        copyAndFallBehind();
        original.start = original.end;
        start();
        assertHalts("may be a recreated topic", "0=a");
    }

    @Test
    void doesNotHaltAtOnceBecauseTheTargetsLeaderMayBeDeposed() {
        copyAndFallBehind();
        original.start = original.end;
        start();
        tasks.runForMs(SourceHistory.SHORT_SOURCE_GRACE_MS / 2);
        assertThat(halts).isEmpty();
        assertThat(copy.records()).containsExactly("0=a");
    }

    @Test
    void haltsWithoutATopicIdIfTheFirstBatchIsNotNewerThanTheCopy() {
        original.append("a");
        pause(start());
        original.append("x").append("y").start = 2;
        start();
        assertHalts("may be a recreated topic", "0=a");
    }

    @Test
    void repartitionTopicWithoutAnIdSurvivesARestart() {
        source.name = "counter-by-user-repartition";
        target.name = source.name;
        copyAndFallBehind();
        assertSkips(2);
    }

    @Test
    void continuesWithoutATopicIdIfTheCopyHasExpiredToo() {
        retentionMs = TOMBSTONE_MS;
        copyAndFallBehind();
        assertSkips(2);
    }

    @Test
    void continuesWithoutATopicIdIfTheCopyHasNoRecords() {
        copyAndFallBehind();
        copy.start = 1;
        assertSkips(2);
    }

    @Test
    void continuesWithoutATopicIdIfItHasSeenTheTopicThroughout() {
        original.append("a");
        RecordCopier copier = start();
        original.append("b").append("c").start = 2;
        assertComplete(copier);
        assertThat(progress(copier).skippedRecords()).isEqualTo(1);
    }

    @Test
    void restartedFirstCopyWithoutATopicIdFinishesAfterRetentionOvertookIt() {
        addLongPartitions(1);
        original.timestampMs++;
        appendManyRecords(original);
        start().close();
        tasks.runForMs(1_000);
        long copied = copy.end;
        original.start = 30_000;
        RecordCopier copier = start();
        assertAllComplete(copier);
        assertThat(progress(copier).skippedRecords()).isEqualTo(30_000 - copied);
    }

    /// Copies offset 0. The source then deletes offsets 0 to 2 of 4 while no copier runs.
    private void copyAndFallBehind() {
        original.timestampMs = clock.wallMs();
        original.append("a");
        pause(start());
        original.timestampMs = clock.wallMs();
        original.append("b").append("c").append("d").start = 3;
    }

    private void assertSkips(long count) {
        RecordCopier copier = start();
        assertComplete(copier);
        assertThat(progress(copier).skippedRecords()).isEqualTo(count);
    }
}
