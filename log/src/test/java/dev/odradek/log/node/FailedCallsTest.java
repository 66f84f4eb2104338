package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.node.SimulatedNode.DIRECTORY;
import static dev.odradek.log.node.SimulatedNode.ORDERS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fails each disk call of an operation in turn. The operation may fail, but it must not lose a
/// flushed record, or leave a lock held or a file open.
final class FailedCallsTest {
    private static final long BROKER_EPOCH = 7;
    private static final List<DiskCall> CALLS =
            List.of(
                    DiskCall.OPEN,
                    DiskCall.READ,
                    DiskCall.WRITE,
                    DiskCall.FORCE,
                    DiskCall.TRUNCATE,
                    DiskCall.LIST,
                    DiskCall.RENAME,
                    DiskCall.DELETE,
                    DiskCall.SYNC_DIRECTORY);

    enum Operation {
        START_AFTER_SHUTDOWN,
        START_AFTER_KILL,
        START_AFTER_POWER_CUT,
        READ,
        AWAITED_APPEND,
        TRUNCATION,
        SHUTDOWN
    }

    @ParameterizedTest
    @EnumSource
    void survivesABrokenDiskAtAnyCall(Operation operation) throws IOException {
        failEachCall(operation, CALLS, DiskError.INPUT_OUTPUT);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "READ")
    void survivesAFullDiskAtAnyCall(Operation operation) throws IOException {
        failEachCall(operation, List.of(DiskCall.OPEN, DiskCall.WRITE), DiskError.NO_SPACE);
    }

    @ParameterizedTest
    @EnumSource
    void survivesALackOfDescriptorsAtAnyCall(Operation operation) throws IOException {
        failEachCall(
                operation,
                List.of(DiskCall.OPEN, DiskCall.LIST, DiskCall.SYNC_DIRECTORY),
                DiskError.NO_DESCRIPTORS);
    }

    /// The first flush after a crash rewrites the unflushed data of the previous process.
    @Test
    void rewriteClosesTheFileWhoseSizeItCannotRead() {
        LogConfig config = LogConfig.defaults();
        var node = new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, config);
        node.boot();
        node.directories
                .create(ORDERS, new Uuid(1, 2), config)
                .appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
        node.disk.kill();
        PartitionLog log = requireNonNull(node.boot());
        node.disk.fail(
                DiskCall.LOOK, file -> file.toString().endsWith(".log"), 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(log.maintenance()::flush).isInstanceOf(LogFailureException.class);

        node.directories.close(BROKER_EPOCH);
        node.checkFilesClosed();
    }

    private static void failEachCall(Operation operation, List<DiskCall> calls, DiskError error)
            throws IOException {
        int failures = 0;
        for (DiskCall call : calls) {
            for (int nth = 1; new Run(call, nth, error).survives(operation); nth++) {
                failures++;
            }
        }
        assertThat(failures).isPositive();
    }

    /// A log with three segments, two leader epochs and an aborted transaction in each segment.
    private static final class Run {
        private final DiskCall call;
        private final int nth;
        private final DiskError error;
        private final SimulatedNode node;
        // The records that the log must keep.
        private final List<String> values = new ArrayList<>();

        Run(DiskCall call, int nth, DiskError error) {
            this.call = call;
            this.nth = nth;
            this.error = error;
            LogConfig config = LogConfig.defaults().with(new FlushConfig(1, Long.MAX_VALUE));
            node = new SimulatedNode(new SplittableRandom(nth), MetadataOrder.ANY, config);
            node.createDirectory();
            node.boot();
            PartitionLog log = node.directories.create(ORDERS, new Uuid(1, 2), config);
            for (int i = 0; i < 3; i++) {
                log.roll();
                values.add("value " + i);
                var producer = batch().at(SimClock.WALL_START_MS + i).producer(7, 0, i);
                log.appendAsLeader(
                        producer.transactional().of(values.getLast()), i / 2, AppendOrigin.CLIENT);
                log.appendAsLeader(producer.marker(false, 0), i / 2, AppendOrigin.COORDINATOR);
            }
            node.tasks.runDue();
        }

        /// @return false if the operation has fewer such calls
        boolean survives(Operation operation) throws IOException {
            switch (operation) {
                case START_AFTER_SHUTDOWN -> {
                    node.directories.close(BROKER_EPOCH);
                    start();
                }
                case START_AFTER_KILL -> {
                    node.disk.kill();
                    start();
                }
                case START_AFTER_POWER_CUT -> {
                    node.disk.cutPower();
                    start();
                }
                case READ -> read();
                case AWAITED_APPEND -> append();
                case TRUNCATION -> truncate();
                case SHUTDOWN -> {
                    scheduleFailure();
                    node.directories.close(BROKER_EPOCH);
                }
            }
            node.disk.cancelFailures();
            boolean hasFailed = node.disk.hasHadTrouble(DIRECTORY);
            node.checkFilesClosed();
            assertThat(node.disk.mount().tryLock(DIRECTORY.resolve(".lock")))
                    .as("the lock after " + this)
                    .isNotNull();
            node.disk.cutPower();
            assertThat(TestNode.values(requireNonNull(node.boot())))
                    .as(toString())
                    .startsWith(values.toArray(String[]::new));
            return hasFailed;
        }

        private void start() {
            scheduleFailure();
            try {
                node.boot();
            } catch (LogDirectoryException e) {
                assertExpected(e);
                return;
            }
            node.directories.recordBrokerEpoch(BROKER_EPOCH + 1);
            finish();
        }

        private void read() throws IOException {
            node.directories.close(BROKER_EPOCH);
            PartitionLog log = requireNonNull(node.boot());
            log.highWatermark(log.logEndOffset());
            scheduleFailure();
            try {
                assertThat(
                                requireNonNull(log.offsetForTimestamp(SimClock.WALL_START_MS + 1))
                                        .offset())
                        .isEqualTo(2);
                assertThat(TestNode.values(log)).isEqualTo(values);
            } catch (LogFailureException | IOException e) {
                assertExpected(e);
            }
            finish();
        }

        /// The flush that the producer waits for is repeated unless the log has failed.
        private void append() {
            PartitionLog log = requireNonNull(node.directories.get(ORDERS));
            scheduleFailure();
            try {
                log.roll();
                log.appendAsLeader(batch().of("awaited"), 2, AppendOrigin.CLIENT);
                node.tasks.runForMs(10_000);
                if (log.failure() == null) {
                    assertThat(log.committableOffset()).as(toString()).isEqualTo(7);
                    values.add("awaited");
                }
            } catch (LogFailureException e) {
                assertExpected(e);
            }
            finish();
        }

        private void truncate() {
            PartitionLog log = requireNonNull(node.directories.get(ORDERS));
            values.removeLast();
            scheduleFailure();
            try {
                log.truncateTo(3);
                assertThat(log.logEndOffset()).as(toString()).isEqualTo(3);
            } catch (LogFailureException e) {
                assertExpected(e);
            }
            finish();
        }

        private void scheduleFailure() {
            node.disk.fail(call, _ -> true, nth, error);
        }

        private void assertExpected(Exception failure) {
            assertThat(node.disk.hasHadTrouble(DIRECTORY)).as("a cause of " + failure).isTrue();
        }

        private void finish() {
            node.tasks.runDue();
            node.disk.cancelFailures();
            node.directories.close(BROKER_EPOCH);
        }

        @Override
        public String toString() {
            return error + " at " + call + " number " + nth;
        }
    }
}
