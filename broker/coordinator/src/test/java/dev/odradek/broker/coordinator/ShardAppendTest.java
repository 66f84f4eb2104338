package dev.odradek.broker.coordinator;

import static dev.odradek.broker.coordinator.ScriptedRuntime.record;
import static dev.odradek.wire.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static dev.odradek.wire.ErrorCode.NONE;
import static dev.odradek.wire.ErrorCode.UNKNOWN_SERVER_ERROR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.EndTxnMarker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardAppendTest {
    private final ScriptedRuntime coordinator = new ScriptedRuntime();
    private final SimTasks tasks = coordinator.tasks;
    private final MemoryLog log = coordinator.log;

    @ParameterizedTest
    @CsvSource({"1, 1", "0, 2"})
    void stopsBatchingAtHalfAMebibyte(int missingBytes, int batches) {
        int recordBytes = 32 * 1024;
        int keyPrefixBytes = 4;
        coordinator.submit(result -> {
            for (int i = 0; i < 16; i++) {
                result.append(
                        record(
                                "x"
                                        .repeat(
                                                recordBytes
                                                        - keyPrefixBytes
                                                        - (i == 0 ? missingBytes : 0))));
            }
        });

        coordinator.write("next");

        assertThat(log.recordCounts()).hasSize(batches);
    }

    @Test
    void writeSucceedsIfAStallEndsInTime() {
        stallWithOverdueRecords(16 * 1024 * 1024);

        var outcome = coordinator.write("a");
        log.commits(true);
        tasks.runDue();

        assertThat(outcome).containsExactly(ErrorCode.NONE);
    }

    @Test
    void rejectsWritesWhileOverdueRecordsFillTheMemory() {
        stallWithOverdueRecords(8 * 1024 * 1024);

        assertThat(coordinator.write("a")).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(log.logEndOffset()).isEqualTo(40);

        log.commits(true);
        assertThat(coordinator.write("b")).containsExactly(ErrorCode.NONE);
        assertThat(coordinator.budget.isHalfUsed()).isFalse();
    }

    private void stallWithOverdueRecords(long limitBytes) {
        String limit = OwnSettings.COORDINATOR_STATE_MAX_BYTES.name() + "=" + limitBytes;
        coordinator.budget.configure(
                BrokerConfig.of(QuickStart.properties(Path.of("/data"), List.of(limit))));
        log.commits(false);
        for (int i = 0; i < 40; i++) {
            coordinator.write("g".repeat(30_000));
        }
        assertThat(log.logEndOffset()).isEqualTo(40);
        tasks.runForMs(5_000);
    }

    @Test
    void writesTheRecordsOfACommitCallback() {
        log.commits(false);
        coordinator.run(result -> {
            result.append(record("a"));
            result.whenCommitted((_, next) -> next.append(record("b")));
        });

        log.commits(true);
        tasks.runDue();

        assertThat(log.logEndOffset()).isEqualTo(2);
    }

    @Test
    void writesTheRecordsOfACallbackAfterARejectedAppend() {
        var outcome = submitRejectedOnce(next -> next.append(record("b")));
        tasks.runDue();

        assertThat(outcome).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(log.logEndOffset()).isOne();
        assertThat(coordinator.shards).as("no reload").hasSize(1);
    }

    @Test
    void writesAMarkerAfterThePendingRecords() {
        coordinator.submit(result -> result.appendTogether(List.of(record("a"), record("b"))));

        assertThat(commitTransaction()).containsExactly(NONE);
        assertThat(log.recordCounts()).containsExactly(2, 1);
    }

    @Test
    void failsAMarkerIfThePendingRecordsAreRejected() {
        submitRejectedOnce(_ -> {});

        assertThat(commitTransaction()).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(log.logEndOffset()).isZero();
    }

    @Test
    void appendThatThrowsFailsItsRequestAndReloadsTheShard() {
        log.failNextAppend(new OutOfMemoryError("planted"));

        assertThat(coordinator.write("a")).containsExactly(UNKNOWN_SERVER_ERROR);
        tasks.runForMs(10);

        assertThat(coordinator.write("b")).containsExactly(NONE);
        assertThat(coordinator.shards.getLast().groups).containsExactly("b");
    }

    @Test
    void successfulWriteResetsTheReloadDelay() {
        for (int i = 0; i < 3; i++) {
            log.failNextAppend(new OutOfMemoryError("planted"));
            coordinator.write("a");
            tasks.runForMs(10);

            assertThat(coordinator.write("b")).containsExactly(NONE);
        }
    }

    @Test
    void unexpectedExceptionFailsOnlyItsOperation() {
        var failed =
                coordinator.submit(_ -> {
                    throw new IllegalArgumentException("planted");
                });

        assertThat(coordinator.write("a")).containsExactly(NONE);
        assertThat(failed).containsExactly(UNKNOWN_SERVER_ERROR);
    }

    private List<ErrorCode> submitRejectedOnce(Consumer<CoordinatorResult> onRejected) {
        log.reject(0, ErrorCode.NOT_ENOUGH_REPLICAS);
        return coordinator.submit(result -> {
            result.append(record("a"));
            result.whenCommitted((_, next) -> {
                log.reject(0, null);
                onRejected.accept(next);
            });
        });
    }

    private List<ErrorCode> commitTransaction() {
        var outcome = new ArrayList<ErrorCode>();
        var end = new TransactionEnd(7, (short) 0, new EndTxnMarker(true, 0), 0);
        coordinator.runtime.endTransaction(0, end, outcome::add);
        tasks.runDue();
        return outcome;
    }
}
