package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.timestampOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;

import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.compact.LogSnapshot;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.Segment;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the state that a log publishes, and the calls that it rejects in each state.
final class LogStateTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final PartitionLog log = orders.log;

    static Stream<Named<Consumer<PartitionLog>>> changes() {
        return Stream.of(
                named(
                        "append as leader",
                        log -> log.appendAsLeader(batchAt(0), 0, AppendOrigin.CLIENT)),
                named("append as follower", log -> log.appendAsFollower(batchAt(9))),
                named("roll", PartitionLog::roll),
                named("skip", log -> log.maintenance().skipTo(9)),
                named("truncate", log -> log.truncateTo(1)),
                named("truncate fully", log -> log.truncateFullyAndStartAt(9)),
                named("set aside", log -> log.setAsideFrom(1)));
    }

    private void assertRejectedWithoutDiskAccess(Consumer<PartitionLog> call, String reason) {
        assertThat(
                        orders.files.callsOf(() ->
                                assertThatThrownBy(() -> call.accept(log))
                                        .isInstanceOf(LogFailureException.class)
                                        .hasMessageContaining(reason)))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("changes")
    void frozenFailedOrClosedLogRejectsEveryChange(Consumer<PartitionLog> change) {
        orders.append(2);

        log.maintenance().freeze(true);
        assertRejectedWithoutDiskAccess(change, "is being moved");
        assertRejectedWithoutDiskAccess(each -> each.deleteRecordsBefore(1), "is being moved");
        log.maintenance().freeze(false);

        orders.files.fail(DiskCall.WRITE, "0.log", DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> orders.append(1)).isInstanceOf(LogFailureException.class);
        assertRejectedWithoutDiskAccess(change, "earlier failure");

        log.maintenance().abandon();
        assertRejectedWithoutDiskAccess(change, "is closed");
    }

    @Test
    void closedLogRejectsReads() {
        orders.append(2);
        log.maintenance().close();

        assertRejectedWithoutDiskAccess(
                each -> each.read(0, 100, ReadBound.LOG_END, true), "is closed");
        assertRejectedWithoutDiskAccess(each -> each.offsetForTimestamp(0), "is closed");
        assertRejectedWithoutDiskAccess(
                each -> each.tiering().abortedTransactions(0, 2), "is closed");
        assertRejectedWithoutDiskAccess(
                each -> each.tiering().restartFromLocalStartOf(each), "is closed");
    }

    @Test
    void highWatermarkDoesNotAdvanceBeyondTheLogEnd() {
        orders.append(2);

        assertThat(log.highWatermark(3)).isFalse();
    }

    @Test
    void publishesTheOldestOpenTransactionAndTheProducers() throws IOException {
        var script = new LogScript(orders).append("t1 t2");
        assertThat(log.oldestTransactionMs()).isEqualTo(timestampOf(0));
        assertThat(log.activeProducer(2))
                .isEqualTo(new ActiveProducer(2, (short) 0, 0, timestampOf(1), -1, 1));
        assertThat(log.activeProducer(3)).isNull();

        script.append("c1");
        orders.log.appendAsFollower(batch().offset(3).producer(3, 0, 0).of("a"));
        assertThat(log.producerCount()).isEqualTo(3);

        orders.restart();
        assertThat(orders.log.lastStableOffset()).isEqualTo(1);
    }

    @Test
    void loadedLogCountsItsProducersBeforeAnyRequest() throws IOException {
        log.reconfigure(log.config().with(SimulatedLog.TIERED));
        new LogScript(orders).append("t1 c1 /");
        log.tiering().tieredUpTo(1);
        log.maintenance().applyRetention();

        orders.restart();

        assertThat(orders.log.producerCount()).isEqualTo(1);
    }

    @Test
    void expiresIdleProducersWithoutAnOpenTransaction() {
        new LogScript(orders).append("t1 c1 t2");
        orders.advanceMs(SimulatedLog.PRODUCER_EXPIRATION_MS);

        log.maintenance().expireProducers();

        assertThat(log.activeProducers()).map(ActiveProducer::producerId).containsExactly(2L);
        assertThat(log.producerCount()).isEqualTo(1);
    }

    @Test
    void movedLogTakesOverTheStateOfDeletedRecordsAndLateChanges() {
        new LogScript(orders).append("t1 d");
        log.maintenance().freeze(true);
        try (var future = new SimulatedLog()) {
            future.log.truncateFullyAndStartAt(1);
            future.append(1);

            future.log.maintenance().copyStateFrom(log);
            assertThat(future.log.lastStableOffset()).isEqualTo(1);

            log.reconfigure(log.config().with(SimulatedLog.TIERED));
            log.tiering().tieredUpTo(1);
            future.log.maintenance().copyLateChangesFrom(log);
            assertThat(future.log.tiering().lastTieredOffset()).isEqualTo(1);
        }
    }

    @Test
    void mergedSegmentKeepsOnlyASnapshotOutsideTransactions() throws IOException {
        orders.compact();
        new LogScript(orders).append("t1 / c1 / d / d");
        orders.flushAndCheckpoint();
        CleanableLog cleanable = log.maintenance().cleanable();
        LogSnapshot snapshot = cleanable.snapshot();
        Segment empty = cleanable.newCleaned(1);
        empty.seal();

        assertThat(cleanable.replace(snapshot, List.of(empty), snapshot.segments().subList(1, 4)))
                .as("with the active segment")
                .isFalse();
        assertThat(cleanable.replace(snapshot, List.of(empty), snapshot.segments().subList(1, 3)))
                .isTrue();

        assertThat(orders.files.names())
                .filteredOn(name -> name.endsWith(".snapshot"))
                .containsExactly("3.snapshot");
    }
}
