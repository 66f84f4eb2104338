package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the search for logs with remote segments, which a node without tiered storage must not
/// load.
final class TieredLogSearchTest {
    private static final Path ROOT = Path.of("/");
    private static final Path PARTITION = Path.of("/orders-0");

    private final Disk disk =
            new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY).mount();

    @BeforeEach
    void createSegmentsFromOffset10() throws IOException {
        disk.createDirectories(PARTITION);
        for (String name : List.of("05.snapshot", "05.log.deleted", "10.log", "20.log")) {
            disk.writeAtomically(PARTITION.resolve("0".repeat(18) + name), new byte[0]);
        }
    }

    private @Nullable TieredLog find() throws IOException {
        return TieredLog.find(disk, ROOT, _ -> true);
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void logIsRemoteIfItsFirstEpochPrecedesItsSegments(long start, boolean isRemote)
            throws IOException {
        EpochCheckpoint.write(disk, PARTITION, List.of(new EpochEntry(0, start)));

        assertThat(find()).isEqualTo(isRemote ? new TieredLog(PARTITION, start, 10) : null);
    }

    @Test
    void logWithoutEpochsIsLocal() throws IOException {
        EpochCheckpoint.write(disk, PARTITION, List.of());

        assertThat(find()).isNull();
    }
}
