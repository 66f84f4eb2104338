package dev.odradek.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.DiskVolume;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DirectoryLoadsTest {
    private static final long GIB = 1L << 30;
    private static final long NO_DEVICE = Disk.UNKNOWN_DEVICE;

    private final List<DirectoryLoads.Measured> directories = new ArrayList<>();

    private void add(long totalGib, long usedBytes, long device, long logBytes) {
        int index = directories.size();
        var space = new DiskVolume(totalGib * GIB, totalGib * GIB - usedBytes, 0, device);
        directories.add(
                new DirectoryLoads.Measured(new Uuid(1, index), "/d" + index, space, logBytes));
    }

    private Collection<DirectoryLoad> loads() {
        return DirectoryLoads.of(directories, true).values();
    }

    @Test
    void reservedBlocksAreNeitherCapacityNorUsage() {
        var space = new DiskVolume(100 * GIB, 30 * GIB, 10 * GIB, 1);
        var id = new Uuid(1, 1);

        assertThat(
                        DirectoryLoads.of(
                                List.of(new DirectoryLoads.Measured(id, "/a", space, 0)), true))
                .containsEntry(id, new DirectoryLoad("/a", 90 * GIB, 60 * GIB, 0));
    }

    @Test
    void tellsVolumesByDeviceAndSize() {
        add(100, GIB, 7, 0);
        add(100, GIB, 8, 0);
        add(100, GIB + 4_096, 7, 0);
        add(50, GIB, 7, 0);

        assertThat(loads()).extracting(DirectoryLoad::volume).containsExactly(0, 1, 0, 3);
        assertThat(loads()).extracting(DirectoryLoad::usedBytes).containsOnly(GIB);
    }

    @Test
    void takesEqualFiguresForOneVolumeIfItCanHoldBothDirectories() {
        add(100, 20 * GIB, NO_DEVICE, 10 * GIB);
        add(100, 20 * GIB + 4_096, NO_DEVICE, 10 * GIB);
        add(100, 20 * GIB, NO_DEVICE, 19 * GIB);
        add(100, 30 * GIB, NO_DEVICE, 0);

        assertThat(loads()).extracting(DirectoryLoad::volume).containsExactly(0, 0, 2, 3);
    }

    @Test
    void sumsVolumesWithoutDirectoryIds() {
        add(100, GIB, 7, 0);
        add(100, GIB, 7, 0);
        add(50, 2 * GIB, 8, 0);

        assertThat(DirectoryLoads.of(directories, false))
                .isEqualTo(
                        Map.of(
                                DirectoryId.MIGRATING,
                                new DirectoryLoad("/d0,/d2", 150 * GIB, 3 * GIB, 0)));
    }

    @Test
    void reportsNothingIfOneCapacityIsUnknown() {
        add(100, GIB, 7, 0);
        directories.add(new DirectoryLoads.Measured(new Uuid(1, 1), "/d1", DiskVolume.UNKNOWN, 0));

        assertThat(loads()).isEmpty();
    }
}
