package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Checks the reported residency against the operating system's page cache.
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // open() sets them
class ResidencyTest {
    private static final int BYTES = 8 * 1024 * 1024;

    private Path path;
    private DiskFile file;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        LinuxPages.get();
        path = folder(directory).resolve("f");
        file = new RealDisk().open(path, Disk.Access.WRITE);
        file.write(ByteBuffer.wrap(new byte[BYTES]), 0);
        file.force(true);
    }

    /// Returns the directory in which to create the file.
    ///
    /// @param directory an empty directory that belongs to this test
    Path folder(Path directory) throws Exception {
        return directory;
    }

    @AfterEach
    void close() throws IOException {
        // The file is null if the test was skipped.
        if (file != null) {
            file.close();
        }
    }

    @Test
    void writtenBytesAreResidentUntilEvicted() throws Exception {
        assertThat(file.isResident(0, BYTES)).isTrue();
        assertThat(file.isResident(12_345, 1)).isTrue();

        evictPages();

        assertThat(file.isResident(0, BYTES)).isFalse();
        assertThat(file.isResident(BYTES - 1, 1)).isFalse();
    }

    @Test
    void loadedRangeIsResident() throws Exception {
        evictPages();

        file.load(1_000_000, 3_000_000);

        assertThat(file.isResident(1_000_000, 3_000_000)).isTrue();
        assertThat(file.isResident(0, BYTES)).isFalse();
        file.load(BYTES - 5, 1_000_000);
        assertThat(file.isResident(BYTES - 5, 5)).isTrue();
    }

    @Test
    void rangePastEndIsNotResident() {
        assertThat(file.isResident(BYTES, 1)).isFalse();
        assertThat(file.isResident(BYTES - 1, 2)).isFalse();
    }

    @Test
    void attemptAbortsAtBlockingRead() throws Exception {
        assertThat(ResidentReads.attempt(this::readAByte)).isTrue();

        evictPages();

        assertThat(ResidentReads.attempt(this::readAByte)).isFalse();
        readAByte();
        assertThat(ResidentReads.attempt(this::readAByte)).isTrue();
    }

    /// Compaction replaces a file that is still being read.
    @Test
    void readsOriginalFileAfterItIsReplaced() throws Exception {
        Path other = path.resolveSibling("other");
        Files.write(other, new byte[] {7, 7, 7, 7});
        file.invalidatePath();
        Files.move(other, path, StandardCopyOption.REPLACE_EXISTING);
        ByteBuffer target = ByteBuffer.allocateDirect(4);

        file.isResident(0, 4); // Makes the next read skip the residency check.
        file.readResident(target, 0);

        assertThat(target.flip()).isIn(ByteBuffer.allocate(4), ByteBuffer.allocate(0));
    }

    @Test
    void readsResidentBytesWithoutBlocking() throws Exception {
        file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 5_000_000);
        file.force(true);
        ByteBuffer target = ByteBuffer.allocateDirect(5).position(1).limit(4);
        // The first read checks residency, and the later reads assume it.
        for (int i = 0; i < 3; i++) {
            assertThat(file.readResident(target.position(1), 5_000_000)).isTrue();
            assertThat(target.flip().position(1)).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
        }

        evictPages();

        // The read may succeed on a fast device, because the check itself starts to load the page.
        boolean isRead = file.readResident(target, 5_000_000);
        assertThat(target.remaining()).isEqualTo(isRead ? 0 : 3);
        file.load(5_000_000, 3);
        target.position(1);
        assertThat(file.readResident(target, 5_000_000)).isTrue();
    }

    @Test
    void residentReadFailsAtEndOfFile() throws Exception {
        ByteBuffer target = ByteBuffer.allocateDirect(2);
        assertThat(file.readResident(target, BYTES - 2)).isTrue();

        assertThat(file.readResident(target.clear(), BYTES - 1)).isFalse();
        assertThat(target.remaining()).isEqualTo(2);
    }

    @Test
    void attemptDoesNotOpenFiles() throws Exception {
        try (var handles = new HandleCache(new RealDisk(), 4)) {
            assertThat(ResidentReads.attempt(() -> lease(handles))).isFalse();
            lease(handles);
            assertThat(ResidentReads.attempt(() -> lease(handles))).isTrue();
        }
    }

    private void lease(HandleCache handles) {
        try {
            handles.lease(path).release();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void readAByte() {
        try {
            assertThat(file.read(ByteBuffer.allocate(1), 5_000_000)).isEqualTo(1);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /// Asks the kernel to evict the file's pages, all of which have been flushed.
    private void evictPages() throws Exception {
        assertThat(Files.size(path)).isEqualTo(BYTES);
        int status =
                new ProcessBuilder("dd", "if=" + path, "iflag=nocache", "count=0", "status=none")
                        .inheritIO()
                        .start()
                        .waitFor();
        assertThat(status).isZero();
    }
}
