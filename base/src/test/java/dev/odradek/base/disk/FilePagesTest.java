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
    private static final int STRETCH = 128 * 1024;
    private static final Path TMPFS = Path.of("/dev/shm");

    @TempDir Path directory;

    @Test
    void whatWasReadOrIsWrittenFromNowOnCountsAsLoaded() {
        var loaded = new LoadedRanges(10L * STRETCH);
        assertThat(loaded.contains(0, 1)).isFalse();

        loaded.add(STRETCH, STRETCH + 1);

        assertThat(loaded.contains(STRETCH, 2 * STRETCH)).isTrue();
        assertThat(loaded.contains(STRETCH - 1, 2)).isFalse();
        assertThat(loaded.contains(2 * STRETCH, STRETCH + 1)).isFalse();
        assertThat(loaded.contains(10L * STRETCH - 1, 2)).isFalse();
        assertThat(loaded.contains(10L * STRETCH, 1)).isTrue();
    }

    /// Covers tmpfs before Linux 6.5.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileSystemThatCannotTellDoesNotSayNo() throws IOException {
        assumeThat(Files.isWritable(TMPFS) && Files.getFileStore(TMPFS).type().equals("tmpfs"))
                .as("a tmpfs at " + TMPFS)
                .isTrue();
        LinuxPages pages = Objects.requireNonNull(LinuxPages.find(false));
        Path file = Files.createTempFile(TMPFS, "odradek", null);
        try {
            Files.write(file, new byte[3 * STRETCH]);
            int descriptor = pages.open(file);
            assertThat(pages.residency(descriptor, 0, 3 * STRETCH)).isEqualTo(Residency.UNKNOWN);
            pages.close(descriptor);
        } finally {
            Files.delete(file);
        }
    }

    /// Without a separate descriptor, residency comes from the mapping. The error number must not
    /// be taken for a residency state.
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileThatHasLostItsNameIsStillThere() throws IOException {
        assertThat(LinuxPages.get()).isNotNull();
        Path path = directory.resolve("f");
        try (DiskFile file = new RealDisk().open(path, Disk.Access.CREATE)) {
            file.write(ByteBuffer.wrap(new byte[STRETCH]), 0);
            Files.delete(path);

            assertThat(file.isResident(0, STRETCH)).isTrue();
            assertThat(file.isResident(0, STRETCH + 1)).isFalse();
        }
    }

    /// Covers file systems that bypass the page cache.
    @Test
    void whatWasLoadedIsNotColdForEver() throws IOException {
        LinuxPages.get();
        Path path = directory.resolve("f");
        Files.write(path, new byte[4 * STRETCH]);
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            var pages = new FilePages(path, new UnmappableChannel(channel));
            Files.delete(path);

            assertThat(pages.areResident(0, STRETCH)).isFalse();
            pages.load(0, 2 * STRETCH);

            assertThat(pages.areResident(0, 2 * STRETCH)).isTrue();
            assertThat(pages.areResident(0, 3 * STRETCH)).isFalse();
            assertThat(pages.areResident(4 * STRETCH, 1)).isFalse();
        }
    }
}
