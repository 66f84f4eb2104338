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
import java.nio.file.Path;
import java.util.List;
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
