package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.odradek.base.disk.LinuxPages.Residency;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FilePagesTest {
    private static final int RANGE_BYTES = 128 * 1024;
    private static final Path TMPFS = Path.of("/dev/shm");

    @TempDir Path directory;

    @Test
    void loadedRangesIncludeReadAndAppendedBytes() {
        var loaded = new LoadedRanges(10L * RANGE_BYTES);
        assertThat(loaded.contains(0, 1)).isFalse();

        loaded.add(RANGE_BYTES, RANGE_BYTES + 1);

        assertThat(loaded.contains(RANGE_BYTES, 2 * RANGE_BYTES)).isTrue();
        assertThat(loaded.contains(RANGE_BYTES - 1, 2)).isFalse();
        assertThat(loaded.contains(2 * RANGE_BYTES, RANGE_BYTES + 1)).isFalse();
        assertThat(loaded.contains(10L * RANGE_BYTES - 1, 2)).isFalse();
        assertThat(loaded.contains(10L * RANGE_BYTES, 1)).isTrue();
    }

    /// Covers tmpfs before Linux 6.5.
    @Test
    @EnabledOnOs(OS.LINUX)
    void reportsUnknownResidencyIfFileSystemCannotTell() throws IOException {
        assumeThat(Files.isWritable(TMPFS) && Files.getFileStore(TMPFS).type().equals("tmpfs"))
                .as("a tmpfs at " + TMPFS)
                .isTrue();
        LinuxPages pages = Objects.requireNonNull(LinuxPages.find(false));
        Path file = Files.createTempFile(TMPFS, "odradek", null);
        try {
            Files.write(file, new byte[3 * RANGE_BYTES]);
            int descriptor = pages.open(file);
            assertThat(pages.residency(descriptor, 0, 3 * RANGE_BYTES))
                    .isEqualTo(Residency.UNKNOWN);
            pages.close(descriptor);
        } finally {
            Files.delete(file);
        }
    }

    /// Without a separate descriptor, residency comes from the mapping. The error number must not
    /// be taken for a residency state.
    @Test
    @EnabledOnOs(OS.LINUX)
    void reportsResidencyOfUnlinkedFile() throws IOException {
        assertThat(LinuxPages.get()).isNotNull();
        Path path = directory.resolve("f");
        try (DiskFile file = new RealDisk().open(path, Disk.Access.CREATE)) {
            file.write(ByteBuffer.wrap(new byte[RANGE_BYTES]), 0);
            Files.delete(path);

            assertThat(file.isResident(0, RANGE_BYTES)).isTrue();
            assertThat(file.isResident(0, RANGE_BYTES + 1)).isFalse();
        }
    }

    /// Covers file systems that bypass the page cache.
    @Test
    void treatsLoadedRangeAsResidentWithoutMapping() throws IOException {
        LinuxPages.get();
        Path path = directory.resolve("f");
        Files.write(path, new byte[4 * RANGE_BYTES]);
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            var pages = new FilePages(path, new UnmappableChannel(channel));
            Files.delete(path);

            assertThat(pages.areResident(0, RANGE_BYTES)).isFalse();
            pages.load(0, 2 * RANGE_BYTES);

            assertThat(pages.areResident(0, 2 * RANGE_BYTES)).isTrue();
            assertThat(pages.areResident(0, 3 * RANGE_BYTES)).isFalse();
            assertThat(pages.areResident(4 * RANGE_BYTES, 1)).isFalse();
        }
    }
}
