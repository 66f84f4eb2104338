package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.node.SimulatedNode;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests `flush.messages`: appended records become committable once they are flushed, and one flush
/// covers all waiting appends. The test decides when workers run.
@SuppressWarnings("NullAway.Init") // JUnit calls start()
final class GroupCommitTest {
    private SimulatedNode node;
    private PartitionLog log;
    private int flushCallbacks;

    @BeforeEach
    void start() {
        start(1);
    }

    private void start(long flushMessages) {
        start(LogConfig.defaults().with(new FlushConfig(flushMessages, Long.MAX_VALUE)));
    }

    private void start(LogConfig config) {
        node = new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, config);
        node.createDirectory();
        node.boot();
        log = node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), config);
        node.tasks.runDue();
        log.listeners().onRequiredFlush(() -> flushCallbacks++);
    }

    private void append(int batches) {
        for (int i = 0; i < batches; i++) {
            log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
        }
    }

    private long forces() {
        return node.disk.trace().stream()
                .filter(line -> line.startsWith("FORCE") && line.contains(".log"))
                .count();
    }

    @Test
    void appendReturnsBeforeFlushAndIsCommittableAfterIt() {
        append(1);

        assertThat(log.logEndOffset()).isEqualTo(1);
        assertThat(log.committableOffset()).isZero();
        assertThat(log.awaitsFlush(1)).isTrue();

        node.tasks.runDue();
        assertThat(log.committableOffset()).isEqualTo(1);
        assertThat(log.recoveryPoint()).isEqualTo(1);
        assertThat(log.awaitsFlush(1)).isFalse();
        assertThat(flushCallbacks).isEqualTo(1);
    }

    @Test
    void oneFlushCoversAllEarlierAppends() {
        node.disk.keepTrace();
        append(100);

        node.tasks.runDue();

        assertThat(log.recoveryPoint()).isEqualTo(100);
        assertThat(forces()).isEqualTo(1);
    }

    /// The model: a sync covers exactly the appends that were made before it began. Further ones
    /// arrive while it runs.
    @Test
    void eachFlushCommitsWhatItsSyncHasCovered() {
        var random = new SplittableRandom(1);
        var covered = new ArrayList<Long>();
        var committable = new ArrayList<Long>();
        node.disk.onCall((call, path) -> {
            if (call == DiskCall.FORCE && path.toString().endsWith(".log")) {
                covered.add(log.logEndOffset());
                append(random.nextInt(2));
            }
        });
        log.listeners().onRequiredFlush(() -> committable.add(log.committableOffset()));

        for (int round = 0; round < 100; round++) {
            append(random.nextInt(1, 4));
            node.tasks.runDue();
        }

        assertThat(committable).isEqualTo(covered).endsWith(log.logEndOffset());
    }

    @Test
    void flushedRecordsSurvivePowerLoss() {
        append(3);
        node.tasks.runDue();
        node.disk.cutPower();

        PartitionLog again = Objects.requireNonNull(node.boot());

        assertThat(again.logEndOffset()).isEqualTo(3);
    }

    @Test
    void needsNoFlushBelowFlushMessages() {
        start(3);

        append(2);
        assertThat(log.committableOffset()).isEqualTo(2);
        assertThat(log.awaitsFlush(2)).isFalse();

        append(1);
        assertThat(log.awaitsFlush(3)).isTrue();
        node.tasks.runDue();
        assertThat(log.recoveryPoint()).isEqualTo(3);
    }

    @Test
    void appendAwaitsFlushAfterFlushInterval() {
        start(LogConfig.defaults().with(new FlushConfig(Long.MAX_VALUE, 50)));
        append(1);
        assertThat(log.awaitsFlush(1)).isFalse();

        node.tasks.runForMs(50);
        append(1);
        assertThat(log.awaitsFlush(2)).isTrue();
        node.tasks.runDue();
        assertThat(log.committableOffset()).isEqualTo(2);
    }

    @Test
    void nothingIsCommittableAfterFailedFlush() {
        append(2);
        node.disk.fail(
                DiskCall.FORCE,
                path -> path.toString().endsWith(".log"),
                1,
                DiskError.INPUT_OUTPUT);

        node.tasks.runDue();

        assertThat(log.failure()).contains("flush failed");
        assertThat(log.committableOffset()).isZero();
        assertThat(flushCallbacks).isEqualTo(1);
    }

    @Test
    void offsetsOutOfOrderFailOnlyTheirLog() throws ReflectiveOperationException {
        PartitionLog other =
                node.directories.create(
                        new TopicPartition("other", 0), new Uuid(3, 4), LogConfig.defaults());
        append(2);
        field(LogFlush.class, "checkpointOffset").setLong(flush(), 5);

        node.tasks.runDue();

        assertThat(log.failure()).contains("the offset to checkpoint is above the recovery point");
        assertThat(log.committableOffset()).isZero();
        assertThat(flushCallbacks).isEqualTo(1);
        assertThatThrownBy(() -> append(1)).isInstanceOf(LogFailureException.class);
        other.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
        other.maintenance().flush();
        assertThat(other.recoveryPoint()).isEqualTo(1);
    }

    @Test
    void recoveryPointNeverPassesTheLogEnd() throws ReflectiveOperationException {
        append(2);
        LogFlush flush = flush();

        assertThatThrownBy(() -> flush.complete(new LogFlush.Round(3, List.of(), 0, 0)))
                .isInstanceOf(LogFailureException.class);

        assertThat(log.recoveryPoint()).isZero();
        assertThat(log.failure()).contains("the recovery point is above the log end offset");
    }

    private LogFlush flush() throws ReflectiveOperationException {
        return (LogFlush) field(PartitionLog.class, "flush").get(log);
    }

    /// Only a bug can put the offsets out of order, so the tests change them by reflection.
    private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Test
    void truncatedRecordsNeedNoFlush() {
        append(2);
        log.truncateTo(0);

        assertThat(log.committableOffset()).isZero();
        assertThat(log.awaitsFlush(1)).isFalse();
    }
}
