package dev.odradek.raft.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BootstrapFileTest {
    private static final Path DIRECTORY = Path.of("/metadata");

    @Test
    void everyReadFailureSurfacesAsIoException() throws IOException {
        var disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.JOURNALLED);
        Disk mount = disk.mount();
        mount.createDirectories(DIRECTORY);
        BootstrapFile.write(mount, DIRECTORY, List.of(), 1);

        int failures = 0;
        boolean isRead = false;
        while (!isRead) {
            disk.fail(DiskCall.READ, _ -> true, failures + 1, DiskError.INPUT_OUTPUT);
            try {
                assertThat(BootstrapFile.read(mount, DIRECTORY)).isEmpty();
                isRead = true;
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("Input/output error");
                failures++;
            }
        }

        // Two of the reads are for the header.
        assertThat(failures).isGreaterThan(2);
    }
}
