package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the background flush of data that no caller waits for.
@SuppressWarnings("NullAway.Init") // JUnit calls start()
final class WriteBackTest {
    private static final LogConfig CONFIG = LogConfig.defaults();

    private SimulatedNode node;

    @BeforeEach
    void start() {
        node = new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, CONFIG);
        node.createDirectory();
        node.boot();
    }

    private List<PartitionLog> logs(int count) {
        var logs = new ArrayList<PartitionLog>();
        for (int i = 0; i < count; i++) {
            var partition = new TopicPartition("orders", i);
            logs.add(node.directories.create(partition, new Uuid(1, 2), CONFIG));
        }
        node.tasks.runDue();
        node.disk.keepTrace();
        return logs;
    }

    private void bootWith(FlushWindow window) {
        node.disk.kill();
        node.flushWindow = window;
        node.boot();
    }

    private static void append(PartitionLog log) {
        log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
    }

    private long calls(String name) {
        return node.disk.trace().stream().filter(line -> line.startsWith(name + " ")).count();
    }

    private long forcedSegments() {
        return node.disk.trace().stream()
                .filter(line -> line.startsWith("FORCE ") && line.endsWith(".log"))
                .count();
    }

    /// The checkpoint stays one below the recovery point of the active segment.
    @Test
    void roundCheckpointsTheRecoveryPointsAtMostEveryFiveSeconds() {
        PartitionLog log = logs(1).getFirst();
        node.tasks.runForMs(5_000);

        appendAndFlush(log);
        assertThat(recoveryPoints()).contains("orders 0 1");

        node.tasks.runForMs(4_999);
        appendAndFlush(log);
        assertThat(recoveryPoints()).contains("orders 0 1");

        node.tasks.runForMs(1);
        appendAndFlush(log);
        assertThat(recoveryPoints()).contains("orders 0 5");
    }

    private void appendAndFlush(PartitionLog log) {
        append(log);
        append(log);
        node.writeBack().round();
    }

    private List<String> recoveryPoints() {
        Path file = SimulatedNode.DIRECTORY.resolve(OffsetCheckpoint.RECOVERY_POINT.fileName());
        return new String(requireNonNull(node.disk.durable(file)), UTF_8).lines().toList();
    }

    @Test
    void roundFlushesOnlyDirtyLogs() {
        List<PartitionLog> logs = logs(3);
        append(logs.get(0));
        append(logs.get(0));
        append(logs.get(2));

        node.writeBack().round();

        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsExactly(2L, 0L, 1L);
        assertThat(forcedSegments()).isEqualTo(2);

        node.writeBack().round();
        assertThat(forcedSegments()).isEqualTo(2);

        append(logs.get(1));
        node.writeBack().round();
        assertThat(forcedSegments()).isEqualTo(3);
    }

    @Test
    void roundSkipsLogsThatAnAwaitedFlushCovers() {
        List<PartitionLog> logs = logs(20);
        node.writeBack().round();
        logs.forEach(log -> log.reconfigure(CONFIG.with(new FlushConfig(1, Long.MAX_VALUE))));
        logs.forEach(WriteBackTest::append);
        node.tasks.runDue();
        node.disk.keepTrace();

        logs.forEach(WriteBackTest::append);
        node.writeBack().round();
        node.tasks.runDue();

        assertThat(logs).extracting(PartitionLog::committableOffset).containsOnly(2L);
        assertThat(forcedSegments()).isEqualTo(20);
        assertThat(calls("FORCE") + calls("SYNC_DIRECTORY") + calls("SYNC_FILE_SYSTEM"))
                .as("one flush for each acknowledgement")
                .isEqualTo(20);

        logs.forEach(log -> log.reconfigure(CONFIG));
        logs.forEach(WriteBackTest::append);
        node.writeBack().round();
        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsOnly(3L);
    }

    @Test
    void flushesLogAfterFullTruncation() {
        PartitionLog log = logs(1).getFirst();
        append(log);
        log.truncateFullyAndStartAt(1);
        node.writeBack().round();

        append(log);
        node.writeBack().round();

        assertThat(log.recoveryPoint()).isEqualTo(2);
    }

    @Test
    void flushesManyLogsWithFileSystemSync() {
        List<PartitionLog> logs = logs(40);
        logs.forEach(WriteBackTest::append);

        node.writeBack().round();

        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsOnly(1L);
        // One sync for the records, and one for the renamed leader epoch checkpoints.
        assertThat(calls("SYNC_FILE_SYSTEM")).isEqualTo(2);
        assertThat(forcedSegments()).isZero();

        node.disk.cutPower();
        node.boot();
        assertThat(node.directories.all())
                .hasSize(40)
                .allSatisfy(log -> assertThat(log.logEndOffset()).isEqualTo(1));
    }

    @Test
    void oneSyncMakesManyNewLogsDurableBeforeShutdown() {
        node.disk.keepTrace();
        logs(40);
        assertThat(calls("FORCE") + calls("SYNC_DIRECTORY")).as("syncs for new logs").isZero();

        node.writeBack().round();

        assertThat(calls("SYNC_FILE_SYSTEM")).isEqualTo(1);
        node.disk.cutPower();
        node.boot();
        assertThat(node.directories.all())
                .hasSize(40)
                .allSatisfy(log -> assertThat(log.topicId()).isEqualTo(new Uuid(1, 2)));
        node.writeBack().round();
        node.disk.keepTrace();
        node.directories.close(1);
        assertThat(node.disk.trace())
                .noneMatch(line -> line.startsWith("SYNC_FILE_SYSTEM "))
                .filteredOn(line -> line.contains("/orders-"))
                .allMatch(line -> line.startsWith("LOOK "));
    }

    @Test
    void shutdownMakesUnflushedNewLogDurable() {
        logs(1);
        node.directories.close(1);
        node.disk.cutPower();
        node.boot();
        assertThat(node.directories.all())
                .singleElement()
                .extracting(PartitionLog::topicId)
                .isEqualTo(new Uuid(1, 2));
    }

    @Test
    void failedFallbackFlushOfOneLogFailsDirectory() {
        List<PartitionLog> logs = logs(20);
        logs.forEach(WriteBackTest::append);
        node.disk.fail(DiskCall.SYNC_FILE_SYSTEM, path -> true, 1, DiskError.INPUT_OUTPUT);
        node.disk.fail(DiskCall.FORCE, path -> true, 1, DiskError.INPUT_OUTPUT);

        node.writeBack().round();

        assertThat(logs).allSatisfy(log -> assertThat(log.failure()).contains("flush failed"));
        assertThat(logs.getFirst().recoveryPoint()).isZero();
    }

    @Test
    void unexpectedErrorInOneFlushIsIsolatedAndRetried() {
        List<PartitionLog> logs = logs(3);
        logs.forEach(WriteBackTest::append);
        Path failing = logs.getFirst().directory();
        boolean[] broken = {true};
        node.disk.onCall((call, path) -> {
            if (broken[0] && call == DiskCall.FORCE && path.startsWith(failing)) {
                throw new NoClassDefFoundError("a part of the JDK");
            }
        });

        node.writeBack().round();
        assertThat(logs).extracting(PartitionLog::recoveryPoint).containsExactly(0L, 1L, 1L);

        broken[0] = false;
        node.writeBack().round();
        assertThat(logs.getFirst().recoveryPoint()).isEqualTo(1);
    }

    @Test
    void appendsAwaitOverdueFlushIfConfigured() {
        bootWith(new FlushWindow(1_000, true));
        PartitionLog log = logs(1).getFirst();
        append(log);
        node.tasks.runForMs(2_000);
        append(log);
        assertThat(log.awaitsFlush(2)).isFalse();

        node.tasks.runForMs(1);
        append(log);
        assertThat(log.awaitsFlush(3)).isTrue();
        assertThat(node.writeBack().unflushedMs()).isEqualTo(2_001);

        node.tasks.runDue();
        assertThat(log.committableOffset()).isEqualTo(3);

        node.writeBack().round();
        append(log);
        assertThat(log.awaitsFlush(4)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1000, true"})
    void waitingAppendsMeanOverloadOnlyWithAWindow(long lengthMs, boolean isOverloaded) {
        bootWith(new FlushWindow(lengthMs, true));
        append(logs(1).getFirst());
        node.tasks.runForMs(2_001);

        assertThat(node.writeBack().isBehind()).isTrue();
        assertThat(node.writeBack().isOverloaded()).isEqualTo(isOverloaded);
    }

    @Test
    void schedulesRoundAfterWriteFollowingIdlePeriod() {
        bootWith(FlushWindow.ofMs(1_000));
        PartitionLog log = logs(1).getFirst();
        node.directories.startMaintenance();
        node.tasks.runForMs(1_000);
        for (int end = 1; end <= 3; end++) {
            append(log);
            assertThat(log.recoveryPoint()).isEqualTo(end - 1);
            node.tasks.runForMs(500);
            assertThat(log.recoveryPoint()).isEqualTo(end);
            node.tasks.runForMs(60_000);
        }
    }

    @Test
    void appendsDoNotAwaitOverdueFlushByDefault() {
        bootWith(FlushWindow.ofMs(1_000));
        PartitionLog log = logs(1).getFirst();
        append(log);
        node.tasks.runForMs(60_000);

        append(log);

        assertThat(log.awaitsFlush(2)).isFalse();
        assertThat(node.writeBack().unflushedMs()).isEqualTo(60_000);
        node.writeBack().round();
        assertThat(node.writeBack().unflushedMs()).isZero();
    }
}
