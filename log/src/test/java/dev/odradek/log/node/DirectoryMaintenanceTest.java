package dev.odradek.log.node;

import static dev.odradek.log.node.MovingNode.A;
import static dev.odradek.log.node.MovingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.FlushConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.sim.DiskCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that each periodic task runs when it is due, and then again.
final class DirectoryMaintenanceTest {
    private static final long INTERVAL_MS = 10_000;

    private final MachineNode node = new MachineNode();

    private enum Task {
        FLUSH,
        RECOVERY_POINT,
        LOG_START,
        HIGH_WATERMARK,
        RETENTION,
        PRODUCER_EXPIRATION
    }

    /// Starts the node with only one task, and without background flushes.
    private void start(Task only) {
        ToLongFunction<Task> interval = task -> task == only ? INTERVAL_MS : Long.MAX_VALUE;
        node.settings =
                new LogDirectorySettings(
                        List.of(A),
                        "cluster",
                        1,
                        node.settings.threads(),
                        interval.applyAsLong(Task.FLUSH),
                        interval.applyAsLong(Task.RECOVERY_POINT),
                        interval.applyAsLong(Task.LOG_START),
                        interval.applyAsLong(Task.HIGH_WATERMARK),
                        interval.applyAsLong(Task.RETENTION),
                        interval.applyAsLong(Task.PRODUCER_EXPIRATION),
                        INTERVAL_MS,
                        FlushWindow.NONE,
                        true,
                        new ProducerSettings(1_000, false));
        node.open();
        node.directories.startMaintenance();
    }

    @ParameterizedTest
    @EnumSource(names = {"RECOVERY_POINT", "LOG_START", "HIGH_WATERMARK"})
    void writesCheckpoint(OffsetCheckpoint kind) throws IOException {
        start(Task.valueOf(kind.name()));
        PartitionLog log = node.create(0, A, 0);

        for (long end = 2; end <= 4; end += 2) {
            MovingNode.append(log, 2, 0);
            log.deleteRecordsBefore(end - 1);
            log.maintenance().flush();
            node.tasks.runForMs(INTERVAL_MS);

            assertThat(kind.read(node.mount(), A).get(ORDERS)).isBetween(end - 1, end);
        }
    }

    @Test
    void flushesOnlyLogsWhoseFlushIntervalHasElapsed() {
        start(Task.FLUSH);
        PartitionLog untimed = node.create(0, A, 1);
        node.config = node.config.with(new FlushConfig(Long.MAX_VALUE, INTERVAL_MS / 2));
        PartitionLog timed = node.create(1, A, 1);

        node.tasks.runForMs(INTERVAL_MS);

        assertThat(timed.recoveryPoint()).isOne();
        assertThat(untimed.recoveryPoint()).isZero();
    }

    @Test
    void expiresIdleProducers() {
        start(Task.PRODUCER_EXPIRATION);
        PartitionLog log = node.create(0, A, 1);

        node.tasks.runForMs(INTERVAL_MS - 1);
        assertThat(log.producerCount()).isOne();

        node.tasks.runForMs(1);
        assertThat(log.producerCount()).isZero();
    }

    @Test
    void retentionOfManyTieredLogsWritesOneCheckpoint() {
        node.config =
                node.config
                        .with(new RetentionConfig(true, 1_000, -1, 0))
                        .with(TieredNode.localRetention(1_000, -1));
        start(Task.RETENTION);
        for (int i = 0; i < 3; i++) {
            node.create(i, A, 2).roll();
        }
        node.tasks.runDue();
        List<Path> renamed = node.record(DiskCall.RENAME);

        node.tasks.runForMs(3 * INTERVAL_MS);

        assertThat(node.directories.all())
                .extracting(PartitionLog::logStartOffset)
                .containsOnly(2L);
        assertThat(renamed)
                .containsOnlyOnce(Disk.staged(A.resolve(OffsetCheckpoint.LOG_START.fileName())));
    }

    @Test
    void watchesTheFileSystemForWriteErrorsSoonAfterStartup() {
        var calls = new ArrayList<String>();
        node.decorator =
                disk -> {
                    var observed = new GatedDisk(disk);
                    observed.block((call, _) -> {
                        calls.add(call);
                        return false;
                    });
                    return observed.disk();
                };
        start(Task.FLUSH);
        assertThat(calls).doesNotContain("watch");

        node.tasks.runForMs(1_000);

        assertThat(calls).contains("watch");
    }

    @Test
    void finishesTheDeletionsOfTheEarlierProcess() {
        start(Task.FLUSH);
        node.create(0, A, 1);
        node.directories.delete(ORDERS);
        start(Task.FLUSH);
        assertThat(node.names(A)).hasSize(1);

        node.tasks.runForMs(INTERVAL_MS);

        assertThat(node.names(A)).isEmpty();
    }
}
