package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.log.node.TestNode;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ReadErrorTest {
    @Test
    void failsDirectoryOnlyOnBlockingRead() {
        var disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED);
        try (var node = new TestNode(Path.of("/data"), disk.mount())) {
            PartitionLog log = node.start();
            log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            log.highWatermark(log.logEndOffset());
            Runnable read = () -> log.read(0, 1000, ReadBound.LOG_END, true);

            disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);
            assertThat(ResidentReads.attempt(read)).isFalse();
            assertThat(log.failure()).isNull();

            disk.fail(DiskCall.READ, _ -> true, 1, DiskError.INPUT_OUTPUT);
            assertThatThrownBy(read::run).isInstanceOf(LogFailureException.class);
            assertThat(log.failure()).isNotNull();
        }
    }

    @Test
    void diskErrorWhileASliceIsSentFailsDirectory() {
        var disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED);
        try (var node = new TestNode(Path.of("/data"), disk.mount())) {
            PartitionLog log = node.start();
            log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            var slice = (LogSlice) log.read(0, 1000, ReadBound.LOG_END, true);

            slice.onDiskError(new IOException("Input/output error"));
            slice.release();

            assertThat(log.io().health().failure()).contains("0.log", "Input/output error");
        }
    }

    @Test
    void failedTimestampLookupReleasesSegment() throws IOException {
        var disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED);
        try (var node = new TestNode(Path.of("/data"), disk.mount())) {
            node.config = LogConfig.defaults();
            PartitionLog log = node.start();
            for (int i = 0; i < 2; i++) {
                log.appendAsLeader(batch().at(1_000).of("a".repeat(4_200)), 0, AppendOrigin.CLIENT);
            }
            log.roll();
            Path segment = SegmentFiles.path(log.directory(), 0, SegmentFiles.Kind.LOG);
            FileLease lease = node.handles.leaseExisting(segment);
            DiskFile file = lease.file();
            lease.release();

            disk.fail(
                    DiskCall.READ,
                    path -> path.toString().endsWith(".index"),
                    1,
                    DiskError.INPUT_OUTPUT);
            assertThatThrownBy(() -> log.offsetForTimestamp(1_000))
                    .isInstanceOf(LogFailureException.class);

            log.maintenance().abandon();
            assertThatThrownBy(file::sizeBytes).isInstanceOf(ClosedChannelException.class);
        }
    }
}
