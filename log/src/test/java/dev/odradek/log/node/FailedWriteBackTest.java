package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Runs random schedules in which writebacks fail. [Seeds] describes the options.
final class FailedWriteBackTest {
    @Test
    void flushedDataSurvivesPowerLoss() {
        var failures = new AtomicInteger();
        Seeds.forEach(50, seed -> failures.addAndGet(new WriteBackSchedule(seed).run()));
        assertThat(failures.get()).as("directories that failed").isPositive();
    }

    @Test
    void rewritesWhatAnEarlierProcessFailedToWrite() {
        Seeds.forEach(20, FailedWriteBackTest::flushAfterFailedCreation);
    }

    private static void flushAfterFailedCreation(long seed) throws IOException {
        LogConfig config = LogConfig.defaults();
        var node = new SimulatedNode(new SplittableRandom(seed), MetadataOrder.JOURNALLED, config);
        node.createDirectory();
        node.boot();
        var topicId = new Uuid(1, 2);
        PartitionLog created = node.directories.create(SimulatedNode.ORDERS, topicId, config);
        if (seed % 2 == 0) {
            // A restarted container has another mount. Its recovery flushes a log with records.
            created.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            node.disk.remount();
        }
        Path file = SimulatedNode.PARTITION.resolve(PartitionMetadata.FILE_NAME);
        node.disk.fail(DiskCall.FORCE, file::equals, 1, DiskError.INPUT_OUTPUT);
        // The process dies with the only report of the failure.
        try (DiskFile opened = node.mount.open(file, Disk.Access.UPDATE)) {
            assertThatIOException().isThrownBy(() -> opened.force(true));
        }
        node.disk.kill();

        PartitionLog log = requireNonNull(node.boot());
        log.appendAsLeader(batch().of("b"), 0, AppendOrigin.CLIENT);
        log.maintenance().flush();
        node.disk.cutPower();

        assertThat(PartitionMetadata.read(node.disk.mount(), SimulatedNode.PARTITION))
                .isEqualTo(topicId);
    }
}
