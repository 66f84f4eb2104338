package dev.odradek.broker.coordinator.cluster;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorLog.AppendResult;
import dev.odradek.broker.coordinator.TestFeatures;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionCoordinatorLogTest {
    @Test
    void ignoresHighWatermarkOfNextLeader(@TempDir Path path) {
        var logs = new TestLogs(path);
        Partition partition = logs.partition(0);
        partition.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER, 2)));
        var log = new PartitionCoordinatorLog(partition, 0, TestFeatures::latest);
        log.append(batch("a"), VerificationGuard.NONE, 0);

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        partition.log().highWatermark(1);

        assertThat(partition.log().highWatermark()).isEqualTo(1);
        assertThat(log.highWatermark()).isZero();
        logs.close();
    }

    @Test
    void notifiesOfCommitsAndLeaderChangesUntilUnwatched() {
        try (var logs = TestLogs.inMemory()) {
            Partition partition = logs.led(0);
            var log = new PartitionCoordinatorLog(partition, 0, TestFeatures::latest);
            var notifications = new AtomicInteger();
            log.watchHighWatermark(notifications::incrementAndGet);

            log.append(batch("a"), VerificationGuard.NONE, 0);
            assertThat(notifications.getAndSet(0)).isPositive();
            partition.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
            assertThat(notifications.getAndSet(0)).isPositive();

            log.unwatchHighWatermark();
            partition.apply(registration(BROKER, 2, List.of(BROKER), List.of(BROKER)));
            assertThat(notifications).hasValue(0);
        }
    }

    @Test
    void readLeavesNoFileOpen() throws IOException {
        var clock = new SimClock();
        var disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
        try (var logs =
                new TestLogs(Path.of("/data"), disk.mount(), new SimTasks(clock, new Random(1)))) {
            var log = new PartitionCoordinatorLog(logs.led(0), 0, TestFeatures::latest);
            log.append(batch("a"), VerificationGuard.NONE, 0);

            assertThat(log.read(0, 1_000, Unpooled.buffer())).isEqualTo(batch("a").readableBytes());
        }

        assertThat(disk.openFiles()).isEmpty();
    }

    @Test
    void batchLimitFollowsASmallerSegmentSize(@TempDir Path path) {
        try (var logs = new TestLogs(path)) {
            Partition partition = logs.led(0);
            var log = new PartitionCoordinatorLog(partition, 0, TestFeatures::latest);
            LogConfig defaults = LogConfig.defaults();
            String value = "x".repeat(2_000);
            int sizeBytes = batch(value).readableBytes();
            assertThat(log.maxBatchBytes()).isEqualTo(defaults.messages().bytesMax());

            partition.reconfigure(defaults.with(defaults.segments().withSegmentBytes(sizeBytes)));

            assertThat(log.maxBatchBytes()).isEqualTo(sizeBytes);
            assertThat(log.append(batch(value), VerificationGuard.NONE, 0))
                    .isInstanceOf(AppendResult.Written.class);
            assertThat(log.append(batch(value + "x"), VerificationGuard.NONE, 0))
                    .isInstanceOf(AppendResult.Rejected.class);
        }
    }
}
